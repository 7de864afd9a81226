/**
 * The recent history of the actors that users' programs send to `greenwave inspect`. The server and
 * each page hold a log and apply the same changes to it, so a page that opens late can step back as
 * far as any other.
 *
 * A step is one event. The newest steps are all kept, and `OlderSteps` keeps the last ones of each
 * actor before those. A dropped step is applied to the baseline of its actor, so an actor's state can
 * be computed from its last dropped step on. Actors and steps are immutable, so a page pauses by
 * keeping a copy of the two lists.
 */
import { boundValue, LABEL } from '../../xstate-tools/inspector-client/bounded-value.ts';
import type { TransitionAddress } from '../../xstate-tools/inspector-client/microstep.ts';
import { OlderSteps } from './older-steps.ts';

/** URL path of the WebSocket endpoint, which sends `ActorBatch`es and accepts nothing. */
export const ACTORS_PATH = '/actors';
/** The limits of the newest steps. */
export const STEPS_MAX = 2_000;
const STEP_CHARS_MAX = 8_000_000;
/** The limit of all baselines together. Beyond it, a baseline keeps only the start of its data. */
export const BASELINE_CHARS_MAX = 8_000_000;
const SHORT_DATA_CHARS = 2_000;

export interface ActorEvent {
  readonly type: string;
  /** The other fields as JSON, if there are any. */
  readonly payload?: string;
  readonly senderId?: string;
}

export type ActorStatus =
  | 'active'
  | 'done'
  | 'error'
  | 'stopped'
  | 'disconnected'
  | 'created'
  | 'unreadable'
  /** The displayed step precedes the actor's baseline. */
  | 'unknown';

export interface ActorSnapshot {
  readonly status: ActorStatus;
  /** The state value. Only a machine has one. */
  readonly value?: unknown;
  /** The snapshot's `DATA_FIELDS`, such as its context, as JSON, as far as it has them. */
  readonly data: Readonly<Record<string, string>>;
}

export interface Step {
  /** Later steps have higher numbers. */
  readonly sequence: number;
  readonly atMs: number;
  readonly program: string;
  /** Absent if the step is the disconnection of the program. */
  readonly delivery?: { readonly actorId: string; readonly event: ActorEvent };
  /** The actor's snapshot after the event. Absent until it arrives, which it may never do. */
  readonly snapshot?: ActorSnapshot;
  /** The transitions that the event has caused, in order. Only `greenwave/inspect` sends them. */
  readonly transitions?: readonly TransitionAddress[];
  /** The transitions in one of which a guard or an action has thrown. */
  readonly failedTransitions?: readonly TransitionAddress[];
  /** The child whose failure the event reports, and its error as JSON. */
  readonly failure?: { readonly actorId: string; readonly error: string };
}

export interface LastEvent
  extends ActorEvent,
    Pick<Step, 'atMs' | 'transitions' | 'failedTransitions'> {
  readonly hasSnapshot: boolean;
  /** The state value and the context that the event's snapshot has replaced. */
  readonly before?: { readonly value: unknown; readonly context: string | undefined };
}

export interface ActorState extends ActorSnapshot {
  /** True once the actor is known to have failed. XState may still send an active snapshot. */
  readonly hasFailed?: boolean;
  /** The step at which the actor was last started. Absent if it is not known to have started. */
  readonly startSequence?: number;
  /** The step at which the actor last ended. */
  readonly endSequence?: number;
  readonly lastEvent?: LastEvent;
}

export interface Actor {
  readonly id: string;
  readonly parentId?: string;
  readonly program: string;
  /** Identifies the program's process. Unlike `program`, it survives a restart of the inspector. */
  readonly process: string;
  readonly name?: string;
  /** The machine's config as JSON. Absent if it has not arrived, or was refused. */
  readonly definition?: string;
  /** Differs between two machines of a program, even if their definitions are equal. */
  readonly revision?: number;
  /** Why the definition was refused. */
  readonly refusal?: string;
  /** The first step at which the actor exists. */
  readonly firstSequence: number;
  /** The last of the actor's steps that was dropped. */
  readonly lastDropped?: Pick<Step, 'sequence' | 'atMs'>;
  /** In a log, the baseline: the state before the actor's oldest retained step. */
  readonly state: ActorState;
}

export interface ActorHistory {
  readonly actors: readonly Actor[];
  readonly steps: readonly Step[];
}

export type ActorChange =
  | { readonly kind: 'actor'; readonly actor: Actor }
  /** Appends a step, or replaces the one with the same number. */
  | { readonly kind: 'step'; readonly step: Step }
  /** Removes one of the newest steps. */
  | { readonly kind: 'withdrawn'; readonly sequence: number }
  | { readonly kind: 'evicted'; readonly ids: readonly string[] };

export interface ActorBatch {
  /** False if the inspector runs without `--accept-actors`. */
  readonly acceptsActors: boolean;
  /** The host of the Stately inspector that the page offers. */
  readonly frameHost: string;
  /** The number of actors that were refused, because too many were running. */
  readonly refusedCount: number;
  /** For each program whose heartbeats have stopped, the time of its last message. */
  readonly silentSinceMs: Readonly<Record<string, number>>;
  readonly changes: readonly ActorChange[];
}

export class ActorLog {
  readonly #actors = new Map<string, Actor>();
  /** The newest steps by their numbers, oldest first. */
  readonly #steps = new Map<number, Step>();
  readonly #older = new OlderSteps<Step>();
  /** The older disconnections, by program. Each stays as long as an actor of its program. */
  readonly #disconnections = new Map<string, Step>();
  #nextSequence = 0;
  #stepChars = 0;
  readonly #charsById = new Map<string, number>();
  #baselineChars = 0;

  get actors(): ReadonlyMap<string, Actor> {
    return this.#actors;
  }

  get nextSequence(): number {
    return this.#nextSequence;
  }

  /** Returns undefined unless the step is among the newest. */
  stepOf(sequence: number): Step | undefined {
    return this.#steps.get(sequence);
  }

  apply(change: ActorChange): void {
    switch (change.kind) {
      case 'step':
        this.#storeStep(change.step);
        break;
      case 'withdrawn':
        this.#removeStep(change.sequence);
        break;
      case 'actor':
        this.#actors.set(change.actor.id, change.actor);
        this.#limitBaseline(change.actor.id);
        break;
      case 'evicted':
        this.#removeActors(change.ids);
        break;
    }
  }

  toHistory(): ActorHistory {
    const older = [...this.#older.list(), ...this.#disconnections.values()];
    older.sort((a, b) => a.sequence - b.sequence);
    return { actors: [...this.#actors.values()], steps: [...older, ...this.#steps.values()] };
  }

  /** Returns the changes that turn an empty log into this one. */
  listChanges(): ActorChange[] {
    const { actors, steps } = this.toHistory();
    return [
      ...actors.map((actor): ActorChange => ({ kind: 'actor', actor })),
      ...steps.map((step): ActorChange => ({ kind: 'step', step })),
    ];
  }

  #storeStep(step: Step): void {
    this.#stepChars += measureStep(step) - measureStep(this.stepOf(step.sequence));
    this.#steps.set(step.sequence, step);
    this.#nextSequence = Math.max(this.#nextSequence, step.sequence + 1);
    while (this.#steps.size > STEPS_MAX || this.#stepChars > STEP_CHARS_MAX) {
      const [oldest] = this.#steps.values();
      if (!oldest) break;
      this.#removeStep(oldest.sequence);
      if (oldest.delivery) this.#storeOlderStep(oldest.delivery.actorId, oldest);
      else this.#storeOlderDisconnection(oldest);
    }
  }

  #removeStep(sequence: number): void {
    this.#stepChars -= measureStep(this.stepOf(sequence));
    this.#steps.delete(sequence);
  }

  #storeOlderStep(actorId: string, step: Step): void {
    const actor = this.#actors.get(actorId);
    if (!actor) return;
    const status = step.snapshot?.status ?? this.#older.statusOf(actorId) ?? actor.state.status;
    this.#older.add(actorId, step, { chars: measureStep(step), status });
    for (let dropped = this.#older.dropExcess(); dropped; dropped = this.#older.dropExcess())
      this.#addToBaseline(dropped);
  }

  #storeOlderDisconnection(step: Step): void {
    for (const { id, program } of this.#actors.values()) {
      if (program !== step.program) continue;
      this.#disconnections.set(program, step);
      this.#older.setStatus(id, 'disconnected');
    }
  }

  #addToBaseline(step: Step): void {
    const { sequence, atMs, delivery, failure } = step;
    applyStep(this.#actors, step);
    const actor = this.#actors.get(delivery?.actorId ?? '');
    if (actor) this.#actors.set(actor.id, { ...actor, lastDropped: { sequence, atMs } });
    for (const part of [delivery, failure]) if (part) this.#limitBaseline(part.actorId);
  }

  #removeActors(ids: readonly string[]): void {
    for (const id of ids) {
      this.#actors.delete(id);
      this.#older.deleteActor(id);
      this.#limitBaseline(id);
    }
    const programs = new Set([...this.#actors.values()].map(({ program }) => program));
    for (const program of this.#disconnections.keys())
      if (!programs.has(program)) this.#disconnections.delete(program);
  }

  /** Call this after an actor has been added, changed or removed. */
  #limitBaseline(id: string): void {
    this.#baselineChars -= this.#charsById.get(id) ?? 0;
    this.#charsById.delete(id);
    const actor = this.#actors.get(id);
    if (!actor) return;
    const fits = this.#baselineChars + measureState(actor.state) <= BASELINE_CHARS_MAX;
    const state = fits ? actor.state : shortenState(actor.state);
    const chars = measureState(state);
    this.#actors.set(id, { ...actor, state });
    this.#charsById.set(id, chars);
    this.#baselineChars += chars;
  }
}

/** Counts the long texts without copying them. */
const measureState = ({ value, data, lastEvent }: ActorState): number =>
  [
    ...Object.values(data),
    lastEvent?.payload,
    lastEvent?.before?.context,
    JSON.stringify([
      value,
      lastEvent?.before?.value,
      lastEvent?.transitions,
      lastEvent?.failedTransitions,
    ]),
  ].reduce((sum, text) => sum + (text?.length ?? 0), 0);

const shortenJson = (text: string): string => {
  if (text.length <= 2 * SHORT_DATA_CHARS) return text;
  const short = JSON.stringify(boundValue(JSON.parse(text), SHORT_DATA_CHARS));
  return short.length <= 2 * SHORT_DATA_CHARS ? short : JSON.stringify({ [LABEL]: 'not kept' });
};

const shortenState = ({ lastEvent: _dropped, data, ...rest }: ActorState): ActorState => ({
  ...rest,
  data: Object.fromEntries(Object.entries(data).map(([field, text]) => [field, shortenJson(text)])),
});

const measureStep = (step: Step | undefined): number => (step ? JSON.stringify(step).length : 0);

/** Returns the actors as they were after a step, in the order of their creation. */
export const computeActors = (
  { actors, steps }: ActorHistory,
  sequence = Number.POSITIVE_INFINITY,
): ReadonlyMap<string, Actor> => {
  // An actor that was created but not started has no step.
  const isLast = sequence >= (steps.at(-1)?.sequence ?? sequence);
  const existing = actors.filter(({ firstSequence }) => isLast || firstSequence <= sequence);
  const result = new Map(existing.map((actor) => [actor.id, rewindBaseline(actor, sequence)]));
  for (const step of steps) if (step.sequence <= sequence) applyStep(result, step);
  return result;
};

/** A baseline includes dropped steps, which may be later than the displayed one. */
const rewindBaseline = (actor: Actor, sequence: number): Actor => {
  const { lastDropped, state } = actor;
  if (lastDropped && sequence < lastDropped.sequence)
    return { ...actor, state: { status: 'unknown', data: {} } };
  // The step that reports a child's failure is its parent's, and may be dropped before its own.
  const hasFailedLater = sequence < (state.endSequence ?? sequence);
  if (!hasFailedLater) return actor;
  const { hasFailed: _failed, endSequence: _end, ...earlier } = state;
  const { error: _error, ...data } = state.data;
  return { ...actor, state: { ...earlier, data } };
};

export const statusOf = ({ state }: Actor): ActorStatus => {
  if (state.hasFailed) return 'error';
  const isUnstarted =
    state.startSequence === undefined &&
    state.status !== 'unreadable' &&
    state.status !== 'unknown';
  return isUnstarted ? 'created' : state.status;
};

/** True if the actor will send nothing more. An actor that is not started may still start. */
export const hasEnded = ({ state }: Actor): boolean =>
  state.hasFailed === true || state.status !== 'active';

const applyStep = (actors: Map<string, Actor>, step: Step): void => {
  const { sequence, atMs, program, delivery, snapshot, transitions, failedTransitions, failure } =
    step;
  const update = (id: string, change: (state: ActorState) => Partial<ActorState>) => {
    const actor = actors.get(id);
    if (!actor) return;
    const next = { ...actor, state: { ...actor.state, ...change(actor.state) } };
    const ends = hasEnded(next) && !hasEnded(actor);
    actors.set(id, ends ? { ...next, state: { ...next.state, endSequence: sequence } } : next);
  };
  if (!delivery) {
    for (const actor of actors.values())
      if (actor.program === program && !hasEnded(actor))
        update(actor.id, () => ({ status: 'disconnected' }));
    return;
  }
  const { actorId, event } = delivery;
  const isStart = event.type === 'xstate.init';
  update(actorId, ({ value, data, hasFailed, status, startSequence, lastEvent }) => {
    // An event waits behind one that has no snapshot yet, and an ended actor processes none.
    const isBlocked = status !== 'active' || lastEvent?.hasSnapshot === false;
    if (isBlocked && !snapshot && !isStart) return {};
    // XState drops the input of a promise when it settles, and a machine has it only at its start.
    const { input } = data;
    const kept = hasFailed ? data : { ...(input !== undefined && { input }) };
    return {
      ...(snapshot && { ...snapshot, data: { ...kept, ...snapshot.data } }),
      ...((isStart || (snapshot && startSequence === undefined)) && { startSequence: sequence }),
      lastEvent: {
        ...event,
        atMs,
        hasSnapshot: snapshot !== undefined,
        ...(transitions && { transitions }),
        ...(failedTransitions && { failedTransitions }),
        ...(snapshot && !isStart && { before: { value, context: data['context'] } }),
      },
    };
  });
  if (failure)
    update(failure.actorId, ({ data }) => ({
      hasFailed: true,
      data: { ...data, error: failure.error },
    }));
};
