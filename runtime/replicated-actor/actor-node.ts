/** One actor of the system that a leader runs, and its conversion to the stored form. */

import type {
  AnyActorLogic,
  AnyActorRef,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateNode,
  Snapshot,
} from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import {
  type Encoded,
  type Extension,
  encodeState,
  isStorable,
} from '../cluster-member/json-value.ts';
import {
  kindOf,
  listActiveNodes,
  type Origin,
  type StoredActor,
  type Timer,
} from './stored-machine.ts';
import { link, type StoredRef } from './stored-value.ts';
import type { Task } from './task-queue.ts';

export type ActorSnapshot = Snapshot<unknown> | AnyMachineSnapshot;

/** Everything that an event can change. It is immutable, so that a rejected event can be undone. */
export interface NodeState {
  readonly snapshot: ActorSnapshot;
  readonly phase: 'created' | 'running' | 'ended';
  /** False once the actor is no longer stored. A finished child stays until its parent stops it. */
  readonly isStored: boolean;
  /** True while `system.get` finds it by its `systemId`. */
  readonly isRegistered: boolean;
  readonly timers: readonly Timer[];
  /** The last event that it has received since the previous entry. */
  readonly cause?: AnyEventObject | undefined;
  /** Its size in the stored form. */
  readonly bytes: number;
}

export interface ActorNode {
  readonly key: number;
  /** The reference that the machines see. */
  readonly ref: AnyActorRef;
  readonly logic: AnyActorLogic;
  readonly parent: ActorNode | undefined;
  readonly origin: Origin;
  input: unknown;
  readonly children: Set<ActorNode>;
  state: NodeState;
  /** These two are empty between events. The first event of the mailbox is being processed. */
  readonly mailbox: AnyEventObject[];
  readonly deferred: Task[];
}

export const isMachineState = (snapshot: ActorSnapshot): snapshot is AnyMachineSnapshot =>
  'machine' in snapshot;

/** Completes a restored snapshot. It shares its unchanged parts with the `previous` one. */
export const linkSnapshot = (
  snapshot: ActorSnapshot,
  resolve: (ref: StoredRef) => AnyActorRef,
  children: Readonly<Record<string, AnyActorRef>>,
  previous?: ActorSnapshot,
): ActorSnapshot => {
  if (!isMachineState(snapshot)) return { ...link(snapshot, resolve, previous) };
  const before = previous && isMachineState(previous) ? previous : undefined;
  return {
    ...snapshot,
    value: link(snapshot.value, resolve, before?.value),
    context: link(snapshot.context, resolve, before?.context),
    output: link(snapshot.output, resolve),
    children,
  };
};

export const childOf = ({ state: { snapshot } }: ActorNode, id: string): AnyActorRef | undefined =>
  isMachineState(snapshot) && Object.hasOwn(snapshot.children, id)
    ? snapshot.children[id]
    : undefined;

export const isListed = ({ parent, ref }: ActorNode): boolean =>
  !parent || childOf(parent, ref.id) === ref;

export const listActiveStates = ({ state: { snapshot } }: ActorNode): AnyStateNode[] =>
  isMachineState(snapshot) && snapshot.status === 'active'
    ? listActiveNodes(snapshot.machine.root, snapshot.value)
    : [];

export const listInvokeIds = (node: ActorNode): string[] => {
  const ids: string[] = [];
  for (const { invoke } of listActiveStates(node)) for (const { id } of invoke) ids.push(id);
  return ids;
};

const toRecord = <T>(entries: [string, T][]) =>
  entries.length > 0 ? Object.fromEntries(entries) : undefined;

export const describeMachine = (node: ActorNode, snapshot: AnyMachineSnapshot): StoredActor => {
  const { machine, value, context, output, historyValue } = snapshot;
  const { timers } = node.state;
  const history = Object.entries<AnyStateNode[]>(historyValue);
  const invokes = listActiveStates(node).flatMap(({ invoke }) => invoke);
  return {
    version: machine.version,
    value,
    context,
    output,
    history: toRecord(history.map(([id, nodes]) => [id, nodes.map((one) => one.id)])),
    timers: timers.length > 0 ? timers : undefined,
    invoke: toRecord(
      invokes.map(({ id, src }) => [
        id,
        { src: String(src), ...(!childOf(node, id) && { isStopped: true }) },
      ]),
    ),
  };
};

const describeState = (node: ActorNode, extension: Extension): StoredActor => {
  const { snapshot } = node.state;
  if (isMachineState(snapshot)) return describeMachine(node, snapshot);
  if (kindOf(node.logic) === 'reducer') return { snapshot, output: snapshot.output };
  if (snapshot.status === 'active') return { input: node.input };
  // The parent has received the output, and has stored what it needs of it.
  return isStorable(snapshot.output, extension) ? { output: snapshot.output } : {};
};

/**
 * The `serial` of a timer does not count towards the limit, so that a full state of 0.11.0 still fits.
 * An entry has room for it, because escaping adds little to a timer.
 */
const SERIAL_BYTES = 20;

/** @throws An error for the user if the actor's state cannot be stored. */
export const encodeActor = (node: ActorNode, extension: Extension): Encoded => {
  const { parent, origin, ref } = node;
  const { status, error } = node.state.snapshot;
  const stored: StoredActor = {
    ...origin,
    ...describeState(node, extension),
    ...(parent && listInvokeIds(parent).includes(ref.id) && { isInvoked: true }),
    ...(!isListed(node) && { isUnlisted: true }),
    ...((status === 'done' || status === 'error') && { status }),
    ...(status === 'error' && { error: isStorable(error, extension) ? error : messageOf(error) }),
  };
  try {
    return encodeState(stored, extension, node.state.timers.length * SERIAL_BYTES);
  } catch (cause) {
    throw parent ? new Error(`in the actor ${ref.id}, ${messageOf(cause)}`, { cause }) : cause;
  }
};
