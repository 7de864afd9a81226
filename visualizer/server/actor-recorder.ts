/**
 * Turns the messages of `greenwave/inspect` and `@statelyai/inspect` into the changes of an `ActorLog`.
 * Any local program can send them, so every field is validated and limited in size.
 *
 * XState reports an event when it is sent, and the snapshot when it has been processed. The two
 * become one step. If a transition throws, `@statelyai/inspect` sends no snapshot, and only the
 * parent's error event reports the failure.
 */
import { randomUUID } from 'node:crypto';
import {
  boundValue,
  LABEL,
  truncateText,
} from '../../xstate-tools/inspector-client/bounded-value.ts';
import { DATA_FIELDS, DROPPED_EVENT } from '../../xstate-tools/inspector-client/messages.ts';
import type { TransitionAddress } from '../../xstate-tools/inspector-client/microstep.ts';
import {
  type Actor,
  type ActorChange,
  type ActorEvent,
  ActorLog,
  type ActorSnapshot,
  computeActors,
  hasEnded,
  type Step,
  statusOf,
} from '../model/actor-log.ts';
import { type Fields, toFields, toList, toText } from '../views/statecharts/definition-values.ts';

export const ACTORS_MAX = 1_000;
export const DEFINITION_CHARS_MAX = 1_000_000;
const ALL_DEFINITIONS_CHARS_MAX = 16_000_000;
/** A longer context or event is reduced, and a longer state value is dropped. */
export const DATA_CHARS_MAX = 100_000;
const NAME_CHARS_MAX = 500;
/** The maximum number of an actor's events that wait for their snapshots. */
const PENDING_MAX = 100;
/** Eviction computes the states of all actors, so it makes room for several at once. */
const EVICTION_BATCH = 50;

export class ActorRecorder {
  readonly log = new ActorLog();
  /** The number of actors that were refused, because too many were running. */
  refusedCount = 0;
  readonly #onChange: (change: ActorChange) => void;
  /** The numbers of the steps that have no snapshot yet, by actor. */
  readonly #pending = new Map<string, number[]>();
  /** With a program's name, it identifies the process of a client that sends no `processId`. */
  readonly #runId = randomUUID().slice(0, 8);
  #definitionChars = 0;

  constructor(onChange: (change: ActorChange) => void) {
    this.#onChange = onChange;
  }

  /** Records a message whose actor ids are unique across programs. */
  record(program: string, message: Fields, atMs: number): void {
    const id = readName(message['sessionId']);
    if (id === undefined) return;
    const process = readName(message['processId']) ?? `${this.#runId}-${program}`;
    const identity = { id, program, process, firstSequence: this.log.nextSequence };
    if (message['type'] === '@xstate.actor') {
      this.#announce(readActor(message, identity));
      return;
    }
    if (toFields(message['event'])['type'] === DROPPED_EVENT) {
      this.#remove([this.log.actors.get(id) ?? []].flat());
      return;
    }
    // A program drops its oldest messages while it is not connected, including announcements.
    if (!this.log.actors.has(id)) {
      if (this.log.actors.size >= ACTORS_MAX) return;
      this.#announce(readActor({ isStarted: true }, identity));
    }
    const delivery = { actorId: id, event: readEvent(message) };
    const step = { sequence: this.log.nextSequence, atMs, program, delivery };
    if (message['type'] === '@xstate.event') {
      const failure = this.#findFailure(id, message);
      const early = delivery.event.type === 'xstate.init' ? this.#withdrawPending(id) : [];
      for (const one of [{ ...step, ...(failure && { failure }) }, ...early])
        this.#appendPending(id, { ...one, atMs, sequence: this.log.nextSequence });
      return;
    }
    const pending = this.#pending.get(id) ?? [];
    const sequence = pending.find(
      (one) => this.log.stepOf(one)?.delivery?.event.type === delivery.event.type,
    );
    const sent = (sequence !== undefined && this.log.stepOf(sequence)) || step;
    this.#pending.set(
      id,
      pending.filter((one) => one > sent.sequence),
    );
    const input = readInput(toFields(message['event']));
    const snapshot = readSnapshot({ input, ...toFields(message['snapshot']) });
    // The logic of `fromTransition` stays active when it is stopped.
    const isStopped = delivery.event.type === 'xstate.stop' && snapshot.status === 'active';
    const status = isStopped ? 'stopped' : snapshot.status;
    const transitions = readTransitions(message['transitions']);
    const failedTransitions = readTransitions(message['failedTransitions']);
    this.#commit({
      kind: 'step',
      step: {
        ...sent,
        snapshot: { ...snapshot, status },
        ...(transitions && { transitions }),
        ...(failedTransitions && { failedTransitions }),
      },
    });
  }

  recordDisconnection(program: string, atMs: number): void {
    this.#commit({ kind: 'step', step: { sequence: this.log.nextSequence, atMs, program } });
  }

  #appendPending(id: string, step: Step): void {
    this.#pending.set(id, [...(this.#pending.get(id) ?? []), step.sequence].slice(-PENDING_MAX));
    this.#commit({ kind: 'step', step });
  }

  /** Events that are sent before `start()` are processed after it, so their steps move there. */
  #withdrawPending(id: string): Step[] {
    const steps = (this.#pending.get(id) ?? []).flatMap((one) => this.log.stepOf(one) ?? []);
    this.#pending.delete(id);
    for (const { sequence } of steps) this.#commit({ kind: 'withdrawn', sequence });
    return steps;
  }

  #commit(change: ActorChange): void {
    this.log.apply(change);
    this.#onChange(change);
  }

  /** An actor may forward the error event of its own child, so the id in the event must fit too. */
  #findFailure(parentId: string, message: Fields): Step['failure'] {
    const child = this.log.actors.get(readName(message['sourceId']) ?? '');
    if (child?.parentId !== parentId) return undefined;
    const { type, error } = toFields(message['event']);
    // An actor without an id of its own uses its session id.
    const ids = [child.name, child.id.slice(child.program.length + 1)];
    if (!ids.some((id) => type === `xstate.error.actor.${id}`)) return undefined;
    return { actorId: child.id, error: serialise(error ?? null) };
  }

  #announce(actor: Actor): void {
    const previous = this.log.actors.get(actor.id);
    const addedChars = measureDefinition(actor) - measureDefinition(previous);
    const fits = () =>
      (previous !== undefined || this.log.actors.size < ACTORS_MAX) &&
      this.#definitionChars + addedChars <= ALL_DEFINITIONS_CHARS_MAX;
    while (!fits()) {
      if (this.#evict(actor.id)) continue;
      this.refusedCount += 1;
      return;
    }
    this.#definitionChars += addedChars;
    this.#commit({ kind: 'actor', actor });
  }

  /** Evicts the oldest ended actors without children, failed ones last. False if there is none. */
  #evict(keptId: string): boolean {
    const actors = [...computeActors(this.log.toHistory()).values()];
    const keptIds = new Set([keptId, ...actors.map(({ parentId }) => parentId)]);
    const ended = actors.filter((one) => hasEnded(one) && !keptIds.has(one.id));
    const orderly = ended.filter((one) => statusOf(one) !== 'error');
    const evicted = (orderly.length > 0 ? orderly : ended).slice(0, EVICTION_BATCH);
    this.#remove(evicted);
    return evicted.length > 0;
  }

  #remove(evicted: readonly Actor[]): void {
    if (evicted.length === 0) return;
    for (const actor of evicted) {
      this.#definitionChars -= measureDefinition(actor);
      this.#pending.delete(actor.id);
    }
    this.#commit({ kind: 'evicted', ids: evicted.map(({ id }) => id) });
  }
}

const measureDefinition = (actor: Actor | undefined): number => actor?.definition?.length ?? 0;

/** The result is a copy, because a slice of a string keeps the whole string in memory. */
const readName = (value: unknown): string | undefined =>
  typeof value === 'string' ? structuredClone(truncateText(value, NAME_CHARS_MAX)) : undefined;

const serialise = (value: unknown): string => {
  const text = JSON.stringify(value);
  return text.length <= DATA_CHARS_MAX ? text : JSON.stringify(boundValue(value));
};

const readTransitions = (received: unknown): TransitionAddress[] | undefined => {
  if (!Array.isArray(received) || JSON.stringify(received).length > DATA_CHARS_MAX)
    return undefined;
  return received.map(toFields).map(({ source, eventType, index }) => ({
    source: toList(source).map((key) => toText(key) ?? ''),
    eventType: toText(eventType) ?? '',
    index: typeof index === 'number' ? index : -1,
  }));
};

const readActor = (
  message: Fields,
  identity: Pick<Actor, 'id' | 'program' | 'process' | 'firstSequence'>,
): Actor => {
  const [name, parentId] = [message['name'], message['parentId']].map(readName);
  const definition = toText(message['definition']);
  const isTooLong = definition !== undefined && definition.length > DEFINITION_CHARS_MAX;
  const { revision, isStarted, isUnreadable } = message;
  // `@statelyai/inspect` sends only the announcement of an XState 6 actor, whose snapshot has `timers`.
  const snapshot: ActorSnapshot =
    isUnreadable === true || 'timers' in toFields(message['snapshot'])
      ? { status: 'unreadable', data: {} }
      : readSnapshot(message['snapshot']);
  const hasStarted = isStarted === true || snapshot.status !== 'active';
  // `@statelyai/inspect` announces one tick late, with the snapshot of that time. For a root that
  // has thrown by then, no other message reports the failure.
  const hasFailed = parentId === undefined && snapshot.status === 'error';
  return {
    ...identity,
    ...(name !== undefined && { name }),
    ...(parentId !== undefined && { parentId }),
    ...(definition !== undefined && !isTooLong && { definition }),
    ...(typeof revision === 'number' && { revision }),
    ...(isTooLong && {
      refusal: `Its definition has ${definition.length} characters, and the limit is ${DEFINITION_CHARS_MAX}.`,
    }),
    state: { ...snapshot, hasFailed, ...(hasStarted && { startSequence: identity.firstSequence }) },
  };
};

const readEvent = (message: Fields): ActorEvent => {
  const { type, ...fields } = toFields(message['event']);
  const senderId = readName(message['sourceId']);
  return {
    type: readName(type) ?? '',
    ...(Object.keys(fields).length > 0 && { payload: serialise(fields) }),
    ...(senderId !== undefined && { senderId }),
  };
};

/** Only the event that starts a machine has its input. */
const readInput = ({ type, input }: Fields): unknown =>
  type === 'xstate.init' && toFields(input)[LABEL] !== 'undefined' ? input : undefined;

const readSnapshot = (received: unknown): ActorSnapshot => {
  const snapshot = toFields(received);
  const { status, value } = snapshot;
  const present = DATA_FIELDS.filter((field) => snapshot[field] !== undefined);
  return {
    status: status === 'done' || status === 'error' || status === 'stopped' ? status : 'active',
    ...(value !== undefined && JSON.stringify(value).length <= DATA_CHARS_MAX && { value }),
    data: Object.fromEntries(present.map((field) => [field, serialise(snapshot[field])])),
  };
};
