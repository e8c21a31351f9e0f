import { Failure } from '../../workflows/contract/failure.ts';
import type { Gateway } from '../ssh/gateway.ts';
import { AgentClient, type AgentClientOptions } from './agent-client.ts';
import type { WalReader, WalRows, WalRowsPage } from './backup-verbs.ts';
import { getRequestScope } from './request-scope.ts';
import { createCall } from './verbs.ts';

/** A gateway that has failed is skipped for this long, since each attempt may wait for a timeout. */
const REST_MS = 600_000;

/** Agents on a cluster's spare gateways. They only read WALs, and each starts when it gets its first request. */
export class OtherGateways {
  readonly #gateway: Gateway;
  readonly #options: AgentClientOptions;
  readonly #agents = new Map<string, AgentClient>();
  readonly #restsUntilMs = new Map<string, number>();

  constructor(gateway: Gateway, options: AgentClientOptions) {
    this.#gateway = gateway;
    this.#options = options;
  }

  list(): WalReader[] {
    const { hosts, hostInUse } = this.#gateway;
    const { isUrgent } = getRequestScope();
    return hosts
      .filter((host) => host !== hostInUse && (this.#restsUntilMs.get(host) ?? 0) <= performance.now())
      .filter((host) => !isUrgent || this.#agents.get(host)?.isRunning)
      .map((host) => ({ host, readWalRows: (page) => this.#read(host, page) }));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#agents.values()].map((agent) => agent.close()));
  }

  async #read(host: string, page: WalRowsPage): Promise<WalRows> {
    const agent = this.#agents.getOrInsertComputed(
      host,
      () => new AgentClient(this.#gateway, { ...this.#options, host }),
    );
    try {
      return await createCall(agent)('readWalRows', page);
    } catch (error) {
      if (error instanceof Failure) this.#restsUntilMs.set(host, performance.now() + REST_MS);
      throw error;
    }
  }
}
