/**
 * The entry point `greenwave/cluster`: discovery, failure detection, leader election and a replicated
 * actor for an application's own processes. It imports nothing of districts, signals or cabinets.
 */

/// <reference types="node" preserve="true" />

export { ConfigError } from '../protocol/assert.ts';
export type { ClusterEvent, ClusterRequest } from '../protocol/cluster/application-events.ts';
export type { Fact } from '../protocol/cluster/event.ts';
export type { ClusterMemberInput } from '../runtime/cluster-member/cluster-member.ts';
export { clusterMember } from '../runtime/cluster-member/cluster-member.ts';
export type { JoinClusterOptions } from '../runtime/cluster-member/join-cluster.ts';
export { joinCluster } from '../runtime/cluster-member/join-cluster.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
export type { FencingToken } from '../runtime/replicated-actor/fencing-token.ts';
export { getFencingToken } from '../runtime/replicated-actor/fencing-token.ts';
export type { Migrate, StoredState } from '../runtime/replicated-actor/migration.ts';
export { CommitError } from '../runtime/replicated-actor/outbox.ts';
export type {
  CommitOptions,
  ReplicatedInput,
  ReplicatedLogic,
  ReplicatedSnapshot,
  ReplicateOptions,
} from '../runtime/replicated-actor/replicate.ts';
export { commit, readCurrent, replicate } from '../runtime/replicated-actor/replicate.ts';
