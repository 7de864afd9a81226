/**
 * The recent history of the actors that users' programs send to `greenwave inspect`. The server and
 * each page hold a log and apply the same changes to it, so a page that opens late can step back as
 * far as any other.
 *
 * A step is one event. When the oldest step is evicted, it is applied to the baseline of its actor,
 * so the state at any retained step can be computed. Actors and steps are immutable, so a page
 * pauses by keeping a copy of the two lists.
 */
import { boundValue, LABEL } from '../../xstate-tools/inspector-client/bounded-value.ts';
import type { TransitionAddress } from '../../xstate-tools/inspector-client/microstep.ts';

/** URL path of the WebSocket endpoint, which sends `ActorBatch`es and accepts nothing. */
export const ACTORS_PATH = '/actors';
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
  | 'unreadable';

export interface ActorSnapshot {
  readonly status: ActorStatus;
  /** The state value. Only a machine has one. */
  readonly value?: unknown;
  /** The context, input, output and error as JSON, as far as the snapshot has them. */
  readonly data: Readonly<Record<string, string>>;
}

export interface Step {
  /** Consecutive steps have consecutive numbers. */
  readonly sequence: number;
  readonly atMs: number;
  readonly program: string;
  /** Absent if the step is the disconnection of the program. */
  readonly delivery?: { readonly actorId: string; readonly event: ActorEvent };
  /** The actor's snapshot after the event. Absent until it arrives, which it may never do. */
  readonly snapshot?: ActorSnapshot;
  /** The transitions that the event has caused, in order. Only `greenwave/inspect` sends them. */
  readonly transitions?: readonly TransitionAddress[];
  /** The child whose failure the event reports, and its error as JSON. */
  readonly failure?: { readonly actorId: string; readonly error: string };
}

export interface LastEvent extends ActorEvent, Pick<Step, 'atMs' | 'transitions'> {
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
  readonly name?: string;
  /** The machine's config as JSON. Absent if it has not arrived, or was refused. */
  readonly definition?: string;
  /** Differs between two machines of a program, even if their definitions are equal. */
  readonly revision?: number;
  /** Why the definition was refused. */
  readonly refusal?: string;
  /** The first step at which the actor exists. */
  readonly firstSequence: number;
  /** In a log, the state before the oldest retained step. */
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
  | { readonly kind: 'evicted'; readonly ids: readonly string[] };

export interface ActorBatch {
  /** False if the inspector runs without `--accept-actors`. */
  readonly acceptsActors: boolean;
  /** The number of actors that were refused, because too many were running. */
  readonly refusedCount: number;
  readonly changes: readonly ActorChange[];
}

export class ActorLog {
  readonly #actors = new Map<string, Actor>();
  readonly #steps: Step[] = [];
  #stepChars = 0;
  readonly #charsById = new Map<string, number>();
  #baselineChars = 0;

  get actors(): ReadonlyMap<string, Actor> {
    return this.#actors;
  }

  get nextSequence(): number {
    return (this.#steps.at(-1)?.sequence ?? -1) + 1;
  }

  /** Returns undefined if the step has been evicted. */
  stepOf(sequence: number): Step | undefined {
    return this.#steps[this.#indexOf(sequence)];
  }

  apply(change: ActorChange): void {
    if (change.kind === 'step') this.#storeStep(change.step);
    else if (change.kind === 'actor') {
      this.#actors.set(change.actor.id, change.actor);
      this.#limitBaseline(change.actor.id);
    } else {
      for (const id of change.ids) {
        this.#actors.delete(id);
        this.#limitBaseline(id);
      }
    }
  }

  toHistory(): ActorHistory {
    return { actors: [...this.#actors.values()], steps: [...this.#steps] };
  }

  /** Returns the changes that turn an empty log into this one. */
  listChanges(): ActorChange[] {
    return [
      ...[...this.#actors.values()].map((actor): ActorChange => ({ kind: 'actor', actor })),
      ...this.#steps.map((step): ActorChange => ({ kind: 'step', step })),
    ];
  }

  #indexOf(sequence: number): number {
    return sequence - (this.#steps[0]?.sequence ?? sequence);
  }

  #storeStep(step: Step): void {
    this.#stepChars += measureStep(step) - measureStep(this.stepOf(step.sequence));
    this.#steps[this.#indexOf(step.sequence)] = step;
    while (this.#steps.length > STEPS_MAX || this.#stepChars > STEP_CHARS_MAX) {
      const oldest = this.#steps.shift();
      this.#stepChars -= measureStep(oldest);
      if (oldest) applyStep(this.#actors, oldest);
      for (const part of [oldest?.delivery, oldest?.failure])
        if (part) this.#limitBaseline(part.actorId);
    }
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
    JSON.stringify([value, lastEvent?.before?.value, lastEvent?.transitions]),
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
  const result = new Map(existing.map((actor) => [actor.id, actor]));
  for (const step of steps) if (step.sequence <= sequence) applyStep(result, step);
  return result;
};

export const statusOf = ({ state }: Actor): ActorStatus => {
  if (state.hasFailed) return 'error';
  const isUnstarted = state.startSequence === undefined && state.status !== 'unreadable';
  return isUnstarted ? 'created' : state.status;
};

/** True if the actor will send nothing more. An actor that is not started may still start. */
export const hasEnded = ({ state }: Actor): boolean =>
  state.hasFailed === true || state.status !== 'active';

const applyStep = (actors: Map<string, Actor>, step: Step): void => {
  const { sequence, atMs, program, delivery, snapshot, transitions, failure } = step;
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
  update(actorId, ({ value, data, hasFailed, startSequence }) => ({
    ...snapshot,
    ...(hasFailed && { data: { ...data, ...snapshot?.data } }),
    ...((isStart || (snapshot && startSequence === undefined)) && { startSequence: sequence }),
    lastEvent: {
      ...event,
      atMs,
      hasSnapshot: snapshot !== undefined,
      ...(transitions && { transitions }),
      ...(snapshot && !isStart && { before: { value, context: data['context'] } }),
    },
  }));
  if (failure)
    update(failure.actorId, ({ data }) => ({
      hasFailed: true,
      data: { ...data, error: failure.error },
    }));
};
