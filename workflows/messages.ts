/** Typed definitions of our signals, updates and queries, for a user's own workflows and clients. */
import type { SignalDefinition, UpdateDefinition } from '@temporalio/common';
import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type { CompareStatus } from './contract/comparing/compare-tables.ts';
import { type MessageBodies, type MessageName, MESSAGES } from './contract/migration/messages.ts';
import type { MigrationStatus } from './contract/migration/status.ts';
import type { OperationStatus } from './contract/operation-status.ts';
import { STATUS_QUERY } from './contract/workflow-types.ts';

function defineEach<Definitions>(define: (name: string) => unknown): Definitions {
  return Object.fromEntries(Object.values(MESSAGES).map((name) => [name, define(name)])) as Definitions;
}

/**
 * The signals of a migration or a replication. A refused signal becomes a notice in the status. Backups, restores and copies
 * take `pause` and `resume`.
 */
export const hbaseSignals =
  defineEach<{ [Name in MessageName]: SignalDefinition<[MessageBodies[Name]]> }>(defineSignal);

/** The same messages as updates. An update answers what it has done, or is rejected with the reason. */
export const hbaseUpdates =
  defineEach<{ [Name in MessageName]: UpdateDefinition<string, [MessageBodies[Name]]> }>(defineUpdate);

/** The query `status`, with the answer of each kind of run. */
export const hbaseQueries = {
  migrationStatus: defineQuery<MigrationStatus>(STATUS_QUERY),
  operationStatus: defineQuery<OperationStatus>(STATUS_QUERY),
  compareStatus: defineQuery<CompareStatus>(STATUS_QUERY),
};
