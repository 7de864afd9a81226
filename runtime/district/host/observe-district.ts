/** The `joinCluster` of the entry point `greenwave`, which can also follow a district as an observer. */

import type { OpenLamps } from '../../../actors/district/io/lamps.ts';
import { toDistrictStore } from '../../../actors/district/io/store.ts';
import { DISTRICT_SUCCESSION } from '../../../actors/district/node/unstored-orders.ts';
import type { MemberNode } from '../../../actors/node/member.ts';
import type { Fact as ClusterFact } from '../../../protocol/cluster/event.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import { facts, UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { assertValid, hostInApplication } from '../../cluster-member/application-host.ts';
import * as own from '../../cluster-member/join-cluster.ts';
import type { NodeHandle } from '../../host/node-host.ts';
import { createNode } from '../create-node.ts';
import { findUnknown } from '../store/district-store.ts';
import type { RunningNode } from './run-node-options.ts';

/** Options for {@link joinCluster}. */
export interface JoinClusterOptions extends Omit<own.JoinClusterOptions, 'cluster' | 'onEvent'> {
  /** The name of the application's own cluster, or a district to observe without voting. */
  readonly cluster: string | District;
  /**
   * Receives the node's local events, such as `membership.joined` and `election.elected`. The
   * latter is followed by `election.lost`, also if this member stops, restarts or fails.
   */
  readonly onEvent?: (event: Fact) => void;
}

const noLamps: OpenLamps = () => ({ show: () => {}, leave: () => {}, close: () => {} });

/**
 * Joins a cluster for its membership, failure detection and leader election, or follows a district
 * as an observer, which neither votes nor controls lamps.
 *
 * @param options The cluster or the district, this process's id in it, and the listener for its events.
 * @returns A handle for reading the node's machines and for leaving the cluster.
 * @throws `ConfigError` if an option is malformed, such as an empty `data` or an invalid id.
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 * @example
 * ```ts
 * const observer = await joinCluster({ cluster: readDistrict('district.json'), id: 'dashboard' });
 * observer.currentNode.survey(60_000);
 * ```
 */
export function joinCluster(
  options: JoinClusterOptions & { readonly cluster: District },
): Promise<RunningNode>;
export function joinCluster(options: JoinClusterOptions): Promise<NodeHandle<MemberNode>>;
export async function joinCluster({ cluster, onEvent, ...rest }: JoinClusterOptions) {
  // The cluster's events are among a district's. Their commands are typed as a district's here.
  const options = { ...rest, ...(onEvent && { onEvent: onEvent as (event: ClusterFact) => void }) };
  if (!cluster || typeof cluster !== 'object') return own.joinCluster({ ...options, cluster });
  assertValid(options);
  const district = { ...cluster, intersections: [], links: [], plans: [] };
  return hostInApplication(
    {
      ...options,
      district,
      isObserver: true,
      findUnknown,
      isReported: (type) => Object.hasOwn(facts, type) && !UNJOURNALED_FACTS.has(type),
      onFailed: options.onError ?? console.error,
    },
    {
      succession: DISTRICT_SUCCESSION,
      create: (shared) =>
        createNode({ ...shared, district, store: toDistrictStore(shared.store), lamps: noLamps }),
    },
  );
}
