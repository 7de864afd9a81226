/**
 * The entry point `greenwave/cluster`: discovery, failure detection and leader election for an
 * application's own processes. It loads no simulation, study or integration.
 */

/// <reference types="node" preserve="true" />

export { ConfigError } from '../protocol/assert.ts';
export type { Fact } from '../protocol/cluster/event.ts';
export type { ClusterMemberInput } from '../runtime/cluster-member/cluster-member.ts';
export { clusterMember } from '../runtime/cluster-member/cluster-member.ts';
export type { JoinClusterOptions } from '../runtime/cluster-member/join-cluster.ts';
export { joinCluster } from '../runtime/cluster-member/join-cluster.ts';
export type { ClusterEvent } from '../runtime/cluster-member/member-role.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
