/**
 * Hosts a node inside an application's process, and passes on its events and its warnings. The node
 * is a member of the application's own cluster, or observes another one.
 */
import type { AnyActorRef, InspectionEvent, Observer } from 'xstate';
import type { ClusterNode } from '../../actors/node/cluster-node.ts';
import { replayStoredLog } from '../../machines/cluster/consensus/stored-log.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import { ConfigError } from '../../protocol/assert.ts';
import type { ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';
import { clusterAlarms } from '../../protocol/cluster/alarm-rules.ts';
import type { Fact } from '../../protocol/cluster/event.ts';
import { Type } from '../../protocol/schema.ts';
import { type SchemaCheck, schemaCheck } from '../../protocol/schema-check.ts';
import { findSchemaProblems } from '../../protocol/schema-problems.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  type ConnectionOptions,
  type HostOptions,
  type IncarnationIo,
  type NodeHandle,
  type NodeParts,
  openHost,
  startNode,
} from '../host/node-host.ts';
import type { KeyOptions } from '../keys/keyring.ts';
import { inspectInternal } from './internal-inspection.ts';
import { createMemberEvents } from './member-events.ts';

export interface ApplicationOptions
  extends KeyOptions,
    Pick<ConnectionOptions, 'interface' | 'peers'> {
  /**
   * The directory of the member's store. If omitted, the member loses its state when the process
   * exits, and rejoins as a new voter.
   */
  readonly data?: string;
  /** An id that is unique in the cluster. */
  readonly id: string;
  /**
   * Receives warnings, such as a fault of the network that has lasted for 30 s, and the reason if the
   * node fails. An ordinary failover causes none. Defaults to `console.error`.
   */
  readonly onError?: (message: string) => void;
  /** XState's option `inspect`, for the machines of the node. */
  readonly inspect?: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
}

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

/** @throws `ConfigError` if an option is malformed. */
export const assertValid = (options: object, validator: SchemaCheck = hostValidator): void => {
  const { problems } = findSchemaProblems(options, validator);
  if (problems.length > 0) throw new ConfigError(problems);
};

interface Hosting
  extends ApplicationOptions,
    Omit<HostOptions, keyof ApplicationOptions | 'alarmRules' | 'warn' | 'ended'> {
  readonly onEvent?: ((event: Fact) => void) | undefined;
  /** True for the types of the local events that `onEvent` receives. */
  readonly isReported: (type: string) => boolean;
  /** Called when the node stops for good. */
  readonly onFailed: (reason: string) => void;
  /** True if the store may hold a replicated actor. */
  readonly isReplicated?: boolean;
}

/** What the rules of an incarnation may use besides its node. */
export interface IncarnationControls extends IncarnationIo {
  readonly supervisor: AnyActorRef;
  /** Stops the node for good. */
  readonly fail: (reason: string) => void;
}

interface Parts<Node, Legacy> extends Pick<NodeParts<Node, Legacy>, 'create' | 'succession'> {
  /** Called before an incarnation starts, and before the application listens to it. */
  onCreated?(node: Node, controls: IncarnationControls): void;
  /** Called after that. */
  onWatched?(node: Node, controls: IncarnationControls): void;
}

export const hostInApplication = async <Node extends ClusterNode, Legacy = never>(
  options: Hosting,
  parts: Parts<Node, Legacy>,
): Promise<NodeHandle<Node>> => {
  const { id, data, onEvent, isReported, onError = console.error } = options;
  const events = createMemberEvents({ id, onEvent, onError, isReported });
  const fail = (reason: string) => {
    events.loseLeader();
    // Deferred until the bus is idle. The store and the sockets are then free for another attempt.
    queueMicrotask(async () => {
      const { currentNode, stop } = await started;
      currentNode.kill();
      await stop();
    });
    options.onFailed(reason);
  };
  const host = await openHost({
    ...options,
    alarmRules: clusterAlarms,
    warn: (message) => onError(message),
    ended: ({ reason }) => fail(reason),
  });
  const { id: store, recovered } = host.firstStore;
  const { state } = replayStoredLog(
    memberStateMachine as StateMachine,
    recovered.log,
    recovered.group?.voters,
  );
  if (!options.isReplicated && 'actor' in state) {
    host.stores.close();
    await host.firstStore.close();
    throw new OperatorError(`${data} holds a replicated actor; give this member another directory`);
  }
  // The vote of another voter's store is missing.
  const owner = state.voters.find((voter) => voter.store === store && voter.node !== id)?.node;
  if (owner !== undefined)
    onError(`${data} holds the vote of ${owner}, not of ${id}; give each id its own directory`);
  let supervisor: AnyActorRef;
  const onSupervisorCreated = (created: AnyActorRef) => {
    supervisor = created;
    created.subscribe({ complete: events.loseLeader, error: events.loseLeader });
  };
  const own = {
    onSupervisorCreated,
    ...inspectInternal(options.inspect),
  };
  const started: Promise<NodeHandle<Node>> = startNode<ClusterAlarmKind, Node, Legacy>(host, {
    ...parts,
    create: (shared, io, legacy) => parts.create({ ...shared, ...own }, io, legacy),
    onCreated: (node, io) => {
      const controls = { ...io, supervisor, fail };
      events.forgetPeers();
      parts.onCreated?.(node, controls);
      node.watch(events.forward);
      parts.onWatched?.(node, controls);
    },
  });
  return started;
};
