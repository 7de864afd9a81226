/** Runs a member of an application's own cluster. */

import { realClock } from '../../actors/bus/clock.ts';
import type { Store, StoreOrigin } from '../../actors/io/storage.ts';
import type { ClusterSettings } from '../../actors/node/cluster-node.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { createMember } from '../../actors/node/member.ts';
import type { MemberHost } from '../../actors/node/member-host.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import type { Fact } from '../../protocol/cluster/event.ts';
import { facts, INTERNAL_FACTS } from '../../protocol/cluster/local-events.ts';
import {
  type Discovery,
  discoveryDefault,
  discoverySchema,
  lan,
} from '../../protocol/cluster/timing.ts';
import { Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import { depart } from '../departure/depart.ts';
import type { NodeHandle } from '../host/node-host.ts';
import { openStoreOrigin } from '../store/store-origin.ts';
import type { ApplicationOptions } from './application-host.ts';
import { assertValid, hostInApplication } from './application-host.ts';
import { FaultWatch } from './fault-watch.ts';
import { applyMemberRules } from './member-rules.ts';
import { keepOrigin, withOrigin } from './origin-keeper.ts';

/** Keeps an application from becoming a voter of a district that has the same name. */
const NAME_PREFIX = 'application-';
/** Keeps a member that does not run a replicated actor from leading its cluster. */
const REPLICATED_PREFIX = 'replicated-';
/** The longest name of a district. */
const NAME_LENGTH_MAX = 64;

const applicationValidator = schemaCheck(
  Type.Object({
    cluster: Type.String({ minLength: 1, maxLength: NAME_LENGTH_MAX - NAME_PREFIX.length }),
    discovery: discoverySchema,
  }),
);

/** Options for {@link joinCluster}. */
export interface JoinClusterOptions extends ApplicationOptions {
  /** The name of the application's own cluster. */
  readonly cluster: string;
  /** The multicast address and the ports of the application's own cluster. */
  readonly discovery?: Partial<Discovery>;
  /**
   * Receives the node's local events, such as `membership.joined` and `election.elected`. The
   * latter is followed by `election.lost`, also if this member stops, restarts or fails.
   */
  readonly onEvent?: (event: Fact) => void;
}

interface MemberOptions extends JoinClusterOptions {
  /** Set for the member of a replicated actor, whose cluster never merges or starts afresh. */
  readonly replication?: { readonly founders: number };
  /** Called before each incarnation starts. */
  readonly onCreated?: (node: MemberNode) => void;
}

const KEY_ADVICE =
  'give all members the same `keyFile` (`greenwave key cluster.key --no-operator` creates one), ' +
  'or set `insecure: true`';

const toSettings = ({ cluster, discovery = {}, replication }: MemberOptions): ClusterSettings => {
  const given = Object.entries(discovery).filter(([, value]) => value !== undefined);
  const own = { cluster, discovery: { ...discoveryDefault, ...Object.fromEntries(given) } };
  assertValid(own, applicationValidator);
  const name = `${replication ? REPLICATED_PREFIX : NAME_PREFIX}${cluster}`;
  return { name, timing: lan(), discovery: own.discovery };
};

/**
 * Joins a cluster for its membership, failure detection and leader election.
 *
 * @param options The cluster, this process's id in it, and the listener for its events.
 * @returns A handle for reading the node's machines and for leaving the cluster.
 * @throws `ConfigError` if an option is malformed, such as an empty `data` or an invalid id.
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 * @example
 * ```ts
 * const member = await joinCluster({ cluster: 'workers', id: 'w1', onEvent: actor.send });
 * const isLeader = member.currentNode.getSnapshot('election')?.matches('leader');
 * ```
 */
export const joinCluster = (options: JoinClusterOptions): Promise<NodeHandle<MemberNode>> =>
  startMember(options, options.onError ?? console.error);

/** Like `joinCluster`, but calls `onFailed` instead of `onError` when the member stops for good. */
export const startMember = async (
  options: MemberOptions,
  onFailed: (reason: string) => void,
  system: Partial<MemberHost> = {},
): Promise<NodeHandle<MemberNode>> => {
  const { data, replication, onError = console.error } = options;
  const { clock = realClock, createNode = createMember } = system;
  assertValid(options);
  let left: Promise<void> | undefined;
  const isLeaving = () => left !== undefined;
  const isReplicated = replication !== undefined;
  const faults = new FaultWatch(clock, (message) => isLeaving() || onError(message));
  let origin: StoreOrigin | undefined;
  const attachOrigin = (store: Store): Store => {
    const hasOrigin = replication && data !== undefined && !store.isSubstitute;
    origin = hasOrigin ? (system.openOrigin ?? openStoreOrigin)(data, store.id) : undefined;
    return origin ? withOrigin(store, origin) : store;
  };
  const running = await hostInApplication(
    {
      ...options,
      ...system,
      district: toSettings(options),
      // A simulated member has no sockets.
      isPrivate: !system.createNode,
      keyAdvice: KEY_ADVICE,
      isReported: (type) => Object.hasOwn(facts, type) && !INTERNAL_FACTS.has(type),
      isReplicated,
      onFailed,
    },
    {
      create: ({ store, transport, ...shared }) =>
        createNode({
          ...shared,
          store: attachOrigin(store),
          transport: withoutEchoes(transport),
          ...(replication && { founders: replication.founders }),
          // With a vote in memory, a restart would form a new cluster, which `data` is meant to prevent.
          ...(store.isSubstitute && store.isVolatile && { isObserver: true }),
        }),
      onCreated: (node, { store, supervisor }) => {
        if (origin) keepOrigin(node, { store, origin, supervisor });
        options.onCreated?.(node);
      },
      onWatched: (node, controls) =>
        applyMemberRules(node, {
          ...controls,
          clock,
          faults,
          isLeaving,
          isReplicated,
          warn: onError,
        }),
    },
  );
  const getNode = () => running.currentNode;
  const leave = async () => {
    // Without a store, the vote never returns, and the others must not depend on it.
    if (data === undefined)
      await new Promise((resolve) => depart(memberStateMachine, getNode, clock, resolve));
    await running.stop();
  };
  return {
    get currentNode() {
      return getNode();
    },
    stop: () => {
      left ??= leave();
      return left;
    },
  };
};
