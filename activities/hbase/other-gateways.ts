import { Failure } from '../../workflows/contract/failure.ts';
import type { Gateway } from '../ssh/gateway.ts';
import { AgentClient, type AgentClientOptions } from './agent-client.ts';
import type { WalReader } from './backup-verbs.ts';
import type { OtherCopier } from './copier-verbs.ts';
import { createGatewayCopier } from './gateway-copier.ts';
import { getRequestScope } from './request-scope.ts';
import type { Call } from './verbs.ts';

/** A gateway that has failed is skipped for this long, since each attempt may wait for a timeout. */
const REST_MS = 600_000;

type OtherGateway = WalReader & OtherCopier;

/** Agents on a cluster's spare gateways. They read WALs and copy files, and each starts when it gets its first request. */
export class OtherGateways {
  readonly #gateway: Gateway;
  readonly #options: AgentClientOptions;
  readonly #toCall: (agent: AgentClient) => Call;
  readonly #opened = new Map<string, { agent: AgentClient; verbs: OtherGateway }>();
  readonly #restsUntilMs = new Map<string, number>();

  constructor(gateway: Gateway, options: AgentClientOptions, toCall: (agent: AgentClient) => Call) {
    this.#gateway = gateway;
    this.#options = options;
    this.#toCall = toCall;
  }

  list(): OtherGateway[] {
    const { hosts, hostInUse } = this.#gateway;
    const { isUrgent } = getRequestScope();
    return hosts
      .filter((host) => host !== hostInUse && (this.#restsUntilMs.get(host) ?? 0) <= performance.now())
      .map((host) => this.#opened.getOrInsertComputed(host, () => this.#open(host)))
      .filter(({ agent }) => !isUrgent || agent.isRunning)
      .map(({ verbs }) => verbs);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#opened.values()].map(({ agent }) => agent.close()));
  }

  #open(host: string): { agent: AgentClient; verbs: OtherGateway } {
    const agent = new AgentClient(this.#gateway, { ...this.#options, host });
    const callAgent = this.#toCall(agent);
    const call: Call = async (verb, args, options) => {
      try {
        return await callAgent(verb, args, options);
      } catch (error) {
        if (error instanceof Failure) this.#restsUntilMs.set(host, performance.now() + REST_MS);
        throw error;
      }
    };
    return {
      agent,
      verbs: { host, readWalRows: (page) => call('readWalRows', page), runCopier: createGatewayCopier(call) },
    };
  }
}
