/**
 * Turns XState's inspection events into messages, and remembers the running actors for an inspector
 * that connects later.
 *
 * It never subscribes to an actor, because an observer changes which errors XState rethrows. XState
 * reports no snapshot after an action or a guard has thrown, so the reporter reads the status in a
 * microtask, which runs before the timer from which XState rethrows.
 *
 * An actor is announced with its first event, and not when it is created. React creates actors that
 * it never starts.
 */
import type {
  ActorRefLike,
  AnyActorRef,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  InspectionEvent,
} from 'xstate';
import type { DescribedLogic, InternalMark } from '../../protocol/replication-details.ts';
import { ChildWindow } from './child-window.ts';
import { readDefinition } from './definition.ts';
import { listFailedTransitions, readRaisedEvent } from './failed-transitions.ts';
import {
  convertEvent,
  convertSnapshot,
  DROPPED_EVENT,
  FORMAT_VERSION,
  type Message,
  SKIPPED_EVENT,
} from './messages.ts';
import { listTakenTransitions, type TransitionAddress } from './microstep.ts';
import { redactMessage } from './redaction.ts';

/** The inspector shows no more. An actor that was forgotten returns with its next event. */
const REMEMBERED_ACTORS_MAX = 1_000;
/** The limits of an actor's unprocessed events, and of the transitions of one event. */
const WAITING_EVENTS_MAX = 100;
const TRANSITIONS_MAX = 1_000;

export interface Outlet {
  /** False while messages would be dropped, so that they are not serialised. */
  hasRoom(): boolean;
  send(text: string): void;
}

/** The public fields of XState's class `Actor`. */
type Actor = AnyActorRef & { readonly logic?: object };

interface Tracked {
  readonly actor: Actor;
  /** Not the session id, which two copies of XState in one program would both use. */
  readonly id: string;
  readonly parent: Tracked | undefined;
  readonly machine: AnyStateMachine | undefined;
  /** Set for a replicated actor and its descendants. */
  readonly replicated: DescribedLogic | undefined;
  /** True for the machines of a cluster's member. */
  isInternal: boolean;
  isStarted: boolean;
  /** True once the failure is reported. The actor processes no later event. */
  hasFailed: boolean;
  isUnreadable: boolean;
  /** The number of the connection on which the actor was announced. */
  announcedOn: number;
  /** The events that no snapshot has followed yet. */
  waiting: AnyEventObject[];
  transitions: TransitionAddress[];
  /** The snapshot after the last microstep of the current event. */
  reached: AnyMachineSnapshot | undefined;
  /** The events that the current one has raised, and that have had no microstep yet. */
  raised: AnyEventObject[];
  history: AnyMachineSnapshot['historyValue'];
}

const isMachine = (logic: object | undefined): logic is AnyStateMachine =>
  logic !== undefined && 'root' in logic && 'config' in logic;

const isReplicated = (logic: object | undefined): logic is DescribedLogic =>
  logic !== undefined && 'describeReplication' in logic;

/** Returns the child of a replicated actor with its ancestors below that actor, and nothing for others. */
const listLineage = (tracked: Tracked): Tracked[] =>
  tracked.replicated && tracked.parent?.replicated ? [tracked, ...listLineage(tracked.parent)] : [];

/** XState's default for an id is the session id. A restored actor keeps that of its first session. */
const DEFAULT_ID = /^x:\d+$/;

const chooseName = ({ actor: { id, sessionId, src }, machine }: Tracked): string => {
  if (id !== sessionId && !DEFAULT_ID.test(id)) return id;
  return machine?.config.id ?? (typeof src === 'string' ? src : (machine?.id ?? id));
};

const findRoot = (tracked: Tracked): Tracked =>
  tracked.parent ? findRoot(tracked.parent) : tracked;

const remember = (actors: Set<Tracked>, tracked: Tracked): void => {
  actors.add(tracked);
  const [oldest] = actors;
  if (oldest && actors.size > REMEMBERED_ACTORS_MAX) actors.delete(oldest);
};

const skipOnError = (subject: string, report: () => void): void => {
  try {
    report();
  } catch (error) {
    console.warn(`greenwave/inspect has skipped ${subject}:`, error);
  }
};

export class ActorReporter {
  readonly #outlet: Outlet;
  readonly #tracked = new WeakMap<object, Tracked>();
  readonly #running = new Set<Tracked>();
  /** It holds the children of replicated actors, which `#running` does not. */
  readonly #children = new ChildWindow<Tracked>((child) => this.#drop(child));
  /** The actors whose current state the inspector lacks. */
  #outdated = new Set<Tracked>();
  /** The actors that may have failed since the last microtask. */
  readonly #unchecked = new Set<Tracked>();
  readonly #redactedNames = new Set<string>();
  /** Not from `Math.random`, whose sequence a program's tests may have fixed. */
  readonly #processId = crypto.randomUUID().slice(0, 8);
  #isCheckQueued = false;
  #connection = 0;
  #actorCount = 0;

  constructor(outlet: Outlet) {
    this.#outlet = outlet;
  }

  /** Never throws, because XState would take that for a failure of the actor. */
  report(inspection: InspectionEvent): void {
    skipOnError('an event', () => this.#handle(inspection));
  }

  /** Keeps the values of the fields with these names out of all later messages. */
  redact(names: readonly string[]): void {
    for (const name of names) this.#redactedNames.add(name.toLowerCase());
  }

  /** Call this for a new connection, whose inspector knows no actor. */
  reset(): void {
    this.#connection += 1;
    this.#outdated = this.#running.union(this.#children.shown);
  }

  /** Sends the current state of one outdated actor. Returns false if there is none, or no room. */
  catchUp(): boolean {
    const [tracked] = this.#outdated;
    if (!tracked || !this.#outlet.hasRoom()) return false;
    skipOnError('an actor', () => this.#update(tracked));
    return true;
  }

  #handle(inspection: InspectionEvent & InternalMark): void {
    const tracked = this.#track(inspection.actorRef);
    tracked.isInternal ||= inspection.greenwave$internal === true;
    switch (inspection.type) {
      case '@xstate.event':
        this.#reportEvent(tracked, inspection.event, inspection.sourceRef);
        break;
      case '@xstate.microstep':
        if (tracked.transitions.length < TRANSITIONS_MAX)
          tracked.transitions.push(
            ...listTakenTransitions(inspection._transitions, tracked.history),
          );
        tracked.reached = inspection.snapshot as AnyMachineSnapshot;
        tracked.history = tracked.reached.historyValue;
        if (tracked.raised[0] === inspection.event) tracked.raised.shift();
        break;
      case '@xstate.action': {
        const event = readRaisedEvent(inspection.action);
        if (event && tracked.raised.length < WAITING_EVENTS_MAX) tracked.raised.push(event);
        break;
      }
      case '@xstate.snapshot':
        this.#reportSnapshot(tracked, inspection.event);
        break;
      // XState 5 declares this event but never sends it. XState 6 sends it instead of the others.
      case '@xstate.transition':
        if (tracked.isStarted || tracked.isUnreadable) break;
        tracked.isUnreadable = true;
        remember(this.#running, tracked);
        this.#send(tracked, undefined);
        break;
    }
  }

  #track(reference: ActorRefLike): Tracked {
    const known = this.#tracked.get(reference);
    if (known) return known;
    const actor = reference as Actor;
    const parent = actor._parent && this.#track(actor._parent);
    const tracked: Tracked = {
      actor,
      id: `x:${this.#actorCount++}`,
      parent,
      machine: isMachine(actor.logic) ? actor.logic : undefined,
      replicated: isReplicated(actor.logic) ? actor.logic : undefined,
      isInternal: false,
      isStarted: false,
      hasFailed: false,
      isUnreadable: false,
      announcedOn: -1,
      waiting: [],
      transitions: [],
      reached: undefined,
      raised: [],
      history: {},
    };
    this.#tracked.set(reference, tracked);
    return tracked;
  }

  #reportEvent(tracked: Tracked, event: AnyEventObject, source: ActorRefLike | undefined): void {
    // `sendTo` also accepts an object that is no actor of an inspected system.
    if (typeof tracked.actor.getSnapshot !== 'function') return;
    const sourceId = source && this.#track(source).id;
    this.#send(tracked, () => ({ type: '@xstate.event', event: convertEvent(event), sourceId }));
    if (tracked.hasFailed) return;
    if (event.type === 'xstate.init') {
      tracked.isStarted = true;
      // It is processed before any event that was sent earlier.
      tracked.waiting.unshift(event);
      if (listLineage(tracked).length === 0) remember(this.#running, tracked);
    } else if (tracked.waiting.length < WAITING_EVENTS_MAX) tracked.waiting.push(event);
    this.#unchecked.add(tracked);
    if (!this.#isCheckQueued) queueMicrotask(() => this.reportFailures());
    this.#isCheckQueued = true;
  }

  /** `isInterrupted` means that a guard or an action has thrown before XState had a snapshot. */
  #reportSnapshot(tracked: Tracked, event: AnyEventObject, { isInterrupted = false } = {}): void {
    // The snapshot in the inspection event is still active if a deferred action has thrown.
    const snapshot = tracked.actor.getSnapshot();
    const { transitions, machine, reached, raised } = tracked;
    // The leader has taken the transitions of a committed event, so the inspector infers them.
    const isInferred = tracked.replicated?.isCommitted(event) === true;
    this.#send(tracked, () => ({
      type: '@xstate.snapshot',
      event: convertEvent(event),
      snapshot: convertCurrent(tracked),
      transitions: machine && !isInferred ? transitions : undefined,
      failedTransitions:
        machine && isInterrupted
          ? listFailedTransitions(snapshot, { event, reached, raised })
          : undefined,
    }));
    tracked.transitions = [];
    tracked.reached = undefined;
    tracked.raised = [];
    tracked.hasFailed = snapshot.status === 'error';
    tracked.history = snapshot.historyValue ?? {};
    if (snapshot.status !== 'active' || event.type === 'xstate.stop') {
      this.#running.delete(tracked);
      tracked.waiting = [];
    } else if (tracked.waiting[0] === event) tracked.waiting.shift();
    if (tracked.waiting.length === 0) this.#unchecked.delete(tracked);
  }

  /** Call this if the process exits, because the microtask may not run then. */
  reportFailures(): void {
    for (const tracked of this.#unchecked) {
      const [event] = tracked.waiting;
      if (!event || !tracked.isStarted || tracked.actor.getSnapshot().status !== 'error') continue;
      const isInterrupted = event.type !== 'xstate.init';
      skipOnError('an event', () => this.#reportSnapshot(tracked, event, { isInterrupted }));
    }
    this.#unchecked.clear();
    this.#isCheckQueued = false;
  }

  /** Without a message, only announces the actor. */
  #send(tracked: Tracked, createMessage: (() => Message) | undefined): void {
    if (!this.#children.touch(listLineage(tracked))) return;
    if (!this.#outlet.hasRoom()) {
      remember(this.#outdated, tracked);
      return;
    }
    this.#update(tracked);
    if (createMessage) this.#write(tracked, createMessage());
  }

  #drop(tracked: Tracked): void {
    this.#outdated.delete(tracked);
    if (tracked.announcedOn !== this.#connection) return;
    tracked.announcedOn = -1;
    const [event, snapshot] = [{ type: DROPPED_EVENT }, { status: 'stopped' }];
    this.#write(tracked, { type: '@xstate.snapshot', event, snapshot });
  }

  /** Sends what the inspector lacks of an actor: its announcement, or its current snapshot. */
  #update(tracked: Tracked): void {
    const isOutdated = this.#outdated.delete(tracked);
    if (tracked.announcedOn !== this.#connection) this.#announce(tracked);
    else if (isOutdated && !tracked.isUnreadable) {
      const [event, snapshot] = [{ type: SKIPPED_EVENT }, readSnapshot(tracked)];
      this.#write(tracked, { type: '@xstate.snapshot', event, snapshot, transitions: [] });
    }
  }

  #announce(tracked: Tracked): void {
    const { parent, machine, isStarted, isUnreadable } = tracked;
    if (parent) this.#update(parent);
    tracked.announcedOn = this.#connection;
    const name = chooseName(tracked);
    const identity = {
      type: '@xstate.actor',
      name,
      processId: this.#processId,
      parentId: parent?.id,
    } as const;
    if (isUnreadable) {
      this.#write(tracked, { ...identity, isUnreadable });
      return;
    }
    const definition = machine
      ? readDefinition(machine.config)
      : { definition: JSON.stringify({ id: name }) };
    this.#write(tracked, {
      ...identity,
      ...definition,
      snapshot: readSnapshot(tracked),
      isStarted,
    });
  }

  #write(tracked: Tracked, message: Message): void {
    const ids = { sessionId: tracked.id, rootId: findRoot(tracked).id, id: null };
    const createdAt = String(Date.now());
    const redacted = redactMessage(message, {
      names: this.#redactedNames,
      hasJsonText: tracked.isInternal,
    });
    this.#outlet.send(JSON.stringify({ ...redacted, ...ids, createdAt, _version: FORMAT_VERSION }));
  }
}

const convertCurrent = ({ actor, machine, replicated }: Tracked): object => {
  const own = actor.getSnapshot();
  const details = replicated?.describeReplication(actor);
  const snapshot = details ? { ...own, replication: { ...own.replication, ...details } } : own;
  return convertSnapshot(snapshot, { isMachine: machine !== undefined });
};

const readSnapshot = (tracked: Tracked): object => {
  try {
    return convertCurrent(tracked);
  } catch {
    // An actor has no snapshot while it computes its first one.
    return { status: 'active' };
  }
};
