/**
 * Runs a node without an intersection for an application: as a member of the application's own
 * cluster, or as an observer of a district. It has no lamps, sensors or local sockets.
 */

import { type AnyActorRef, type InspectionEvent, type Observer, toObserver } from 'xstate';
import { realClock } from '../../actors/bus/clock.ts';
import type { OpenLamps } from '../../actors/district/io/lamps.ts';
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import type { Store, StoreOrigin } from '../../actors/io/storage.ts';
import { createMember } from '../../actors/node/member.ts';
import { replayLog } from '../../machines/district/replicated-state/log-replay.ts';
import { ConfigError } from '../../protocol/assert.ts';
import {
  type Discovery,
  discoveryDefault,
  discoverySchema,
  lan,
} from '../../protocol/cluster/timing.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { Type } from '../../protocol/schema.ts';
import { type SchemaCheck, schemaCheck } from '../../protocol/schema-check.ts';
import { findSchemaProblems } from '../../protocol/schema-problems.ts';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import { depart } from '../departure/depart.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  type CreateNode,
  type HostSystem,
  openHost,
  type RunningNode,
  startNode,
} from '../host/node-host.ts';
import type { RunNodeOptions } from '../host/run-node-options.ts';
import type { KeyOptions } from '../keys/keyring.ts';
import { openStoreOrigin } from '../store/store-origin.ts';
import { FaultWatch } from './fault-watch.ts';
import { createMemberEvents } from './member-events.ts';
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

/** These options often come from the environment, where each is text and may be empty. */
const hostValidator = schemaCheck(
  Type.Object({
    data: Type.Optional(Type.String({ minLength: 1 })),
    interface: Type.Optional(Type.String()),
    peers: Type.Optional(Type.Array(Type.String())),
    keyFile: Type.Optional(Type.String()),
    insecure: Type.Optional(Type.Boolean()),
    discovery: Type.Optional(Type.Object({})),
  }),
);

const assertValid = (options: object, validator: SchemaCheck): void => {
  const { problems } = findSchemaProblems(options, validator);
  if (problems.length > 0) throw new ConfigError(problems);
};

/** Options for {@link joinCluster}. */
export interface JoinClusterOptions
  extends KeyOptions,
    Pick<RunNodeOptions, 'interface' | 'peers'> {
  /**
   * The directory of the member's store. If omitted, the member loses its state when the process
   * exits, and rejoins as a new voter.
   */
  readonly data?: string;
  /** The name of the application's own cluster, or a district to observe without voting. */
  readonly cluster: string | District;
  /** An id that is unique in the cluster. */
  readonly id: string;
  /** The multicast address and the ports of the application's own cluster. */
  readonly discovery?: Partial<Discovery>;
  /**
   * Receives the node's local events, such as `membership.joined` and `election.elected`. The
   * latter is followed by `election.lost`, also if this member stops, restarts or fails.
   */
  readonly onEvent?: (event: Fact) => void;
  /**
   * Receives warnings, such as a fault of the network that has lasted for 30 s, and the reason if the
   * node fails. An ordinary failover causes none. Defaults to `console.error`.
   */
  readonly onError?: (message: string) => void;
  /** XState's option `inspect`, for the machines of the node. */
  readonly inspect?: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
}

interface MemberOptions extends JoinClusterOptions {
  /** Set for the member of a replicated actor, whose cluster never merges or starts afresh. */
  readonly replication?: { readonly founders: number };
  /** Called before each incarnation starts. */
  readonly onCreated?: (node: GreenwaveNode) => void;
}

const KEY_ADVICE =
  'give all members the same `keyFile` (`greenwave key cluster.key --no-operator` creates one), ' +
  'or set `insecure: true`';

const noLamps: OpenLamps = () => ({ show: () => {}, leave: () => {}, close: () => {} });

const createApplicationMember: CreateNode = (options) =>
  createMember({ ...options, transport: withoutEchoes(options.transport) });

/** An observer of a district runs all machines of a node, which a member never loads. */
const loadNode = async (): Promise<CreateNode> =>
  (await import('../district/create-node.ts')).createNode;

const toDistrict = ({ cluster, discovery = {}, replication }: MemberOptions): District => {
  const empty = { intersections: [], links: [], plans: [] };
  if (cluster && typeof cluster === 'object') return { ...cluster, ...empty };
  const given = Object.entries(discovery).filter(([, value]) => value !== undefined);
  const own = { cluster, discovery: { ...discoveryDefault, ...Object.fromEntries(given) } };
  assertValid(own, applicationValidator);
  const name = `${replication ? REPLICATED_PREFIX : NAME_PREFIX}${cluster}`;
  const expected = replication && { expect: replication.founders };
  return { name, ...empty, ...expected, timing: lan(), discovery: own.discovery };
};

/** Returns the voter that the store belongs to, if that is another one. Its vote is then missing. */
const findOtherOwner = ({ id: store, recovered }: Store, id: string): string | undefined => {
  const { voters } = replayLog(recovered.log, recovered.group?.voters).state;
  return voters.find((voter) => voter.store === store && voter.node !== id)?.node;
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
export const joinCluster = (options: JoinClusterOptions): Promise<RunningNode> =>
  startMember(options, options.onError ?? console.error);

/** Like `joinCluster`, but calls `onFailed` instead of `onError` when the member stops for good. */
export const startMember = async (
  options: MemberOptions,
  onFailed: (reason: string) => void,
  system: HostSystem = {},
): Promise<RunningNode> => {
  const { id, data, replication, onError = console.error } = options;
  const { clock = realClock } = system;
  assertValid(options, hostValidator);
  const isObserver = typeof options.cluster !== 'string';
  const create = isObserver ? await loadNode() : createApplicationMember;
  const events = createMemberEvents({ id, onEvent: options.onEvent, onError });
  const inspector = options.inspect && toObserver(options.inspect);
  const fail = (reason: string) => {
    events.loseLeader();
    // Deferred until the bus is idle. The store and the sockets are then free for another attempt.
    queueMicrotask(async () => {
      const { currentNode, stop } = await started;
      currentNode.kill();
      await stop();
    });
    onFailed(reason);
  };
  const host = await openHost({
    ...options,
    ...system,
    district: toDistrict(options),
    isObserver,
    // An observer follows its district's keys, and a simulated member has no sockets.
    isPrivate: !isObserver && !system.createNode,
    keyAdvice: isObserver ? undefined : KEY_ADVICE,
    warn: (message) => onError(message),
    ended: ({ reason }) => fail(reason),
  });
  if (!replication && replayLog(host.firstStore.recovered.log).state.actor) {
    host.stores.close();
    await host.firstStore.close();
    throw new OperatorError(`${data} holds a replicated actor; give this member another directory`);
  }
  const owner = findOtherOwner(host.firstStore, id);
  if (owner !== undefined)
    onError(`${data} holds the vote of ${owner}, not of ${id}; give each id its own directory`);
  let left: Promise<void> | undefined;
  const isLeaving = () => left !== undefined;
  const faults = new FaultWatch(clock, (message) => isLeaving() || onError(message));
  let supervisor: AnyActorRef;
  let origin: StoreOrigin | undefined;
  const attachOrigin = (store: Store): Store => {
    const hasOrigin = replication && data !== undefined && !store.isSubstitute;
    origin = hasOrigin ? (system.openOrigin ?? openStoreOrigin)(data, store.id) : undefined;
    return origin ? withOrigin(store, origin) : store;
  };
  const started: Promise<RunningNode> = startNode(host, {
    create,
    configure: ({ store }) => ({
      store: attachOrigin(store),
      lamps: noLamps,
      ...(replication && { founders: replication.founders }),
      // With a vote in memory, a restart would form a new cluster, which `data` is meant to prevent.
      ...(store.isSubstitute && store.isVolatile && { isObserver: true }),
      onSupervisorCreated: (created) => {
        supervisor = created;
        created.subscribe({ complete: events.loseLeader, error: events.loseLeader });
      },
      ...(inspector?.next && { inspect: inspector.next }),
    }),
    onCreated: (node, io) => {
      events.forgetPeers();
      if (origin) keepOrigin(node, { store: io.store, origin, supervisor });
      options.onCreated?.(node);
      node.watch(events.forward);
      if (!isObserver)
        applyMemberRules(node, {
          ...io,
          supervisor,
          clock,
          faults,
          isLeaving,
          isReplicated: replication !== undefined,
          warn: onError,
          fail,
        });
    },
  });
  const running = await started;
  const getNode = () => running.currentNode;
  const leave = async () => {
    // Without a store, the vote never returns, and the others must not depend on it.
    if (!isObserver && data === undefined)
      await new Promise((resolve) => depart(getNode, clock, resolve));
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
