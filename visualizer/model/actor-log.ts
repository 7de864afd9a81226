/**
 * The recent history of the actors that users' programs send to `greenwave inspect`. The server and
 * each page hold a log and apply the same changes to it, so a page that opens late can step back as
 * far as any other.
 *
 * A step is one event. When the oldest step is evicted, it is applied to the baseline of its actor,
 * so the state at any retained step can be computed. Actors and steps are immutable, so a page
 * pauses by keeping a copy of the two lists.
 */

/** URL path of the WebSocket endpoint, which sends `ActorBatch`es and accepts nothing. */
export const ACTORS_PATH = '/actors';
export const STEPS_MAX = 2_000;
const STEP_CHARS_MAX = 8_000_000;

export interface ActorEvent {
  readonly type: string;
  /** The other fields as JSON, if there are any. */
  readonly payload?: string;
  readonly senderId?: string;
}

export type ActorStatus = 'active' | 'done' | 'error' | 'stopped' | 'disconnected';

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
  /** The child whose failure the event reports, and its error as JSON. */
  readonly failure?: { readonly actorId: string; readonly error: string };
}

export interface ActorState extends ActorSnapshot {
  /** True once the actor is known to have failed. XState may still send an active snapshot. */
  readonly hasFailed?: boolean;
  readonly lastEvent?: ActorEvent & { readonly atMs: number; readonly hasSnapshot: boolean };
  /** The last change of the state value. */
  readonly lastChange?: { readonly from: unknown; readonly eventType: string };
}

export interface Actor {
  readonly id: string;
  readonly parentId?: string;
  readonly program: string;
  readonly name?: string;
  /** The machine's config as JSON. Absent if it has not arrived, or was refused. */
  readonly definition?: string;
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
    if (change.kind === 'actor') this.#actors.set(change.actor.id, change.actor);
    else if (change.kind === 'step') this.#storeStep(change.step);
    else for (const id of change.ids) this.#actors.delete(id);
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
    }
  }
}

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

export const statusOf = ({ state }: Actor): ActorStatus =>
  state.hasFailed ? 'error' : state.status;

const applyStep = (actors: Map<string, Actor>, step: Step): void => {
  const { atMs, program, delivery, snapshot, failure } = step;
  const update = (id: string, change: (state: ActorState) => Partial<ActorState>) => {
    const actor = actors.get(id);
    if (actor) actors.set(id, { ...actor, state: { ...actor.state, ...change(actor.state) } });
  };
  if (!delivery) {
    for (const actor of actors.values())
      if (actor.program === program && statusOf(actor) === 'active')
        update(actor.id, () => ({ status: 'disconnected' }));
    return;
  }
  const { actorId, event } = delivery;
  update(actorId, ({ value, data, hasFailed }) => ({
    ...snapshot,
    ...(hasFailed && { data: { ...data, ...snapshot?.data } }),
    lastEvent: { ...event, atMs, hasSnapshot: snapshot !== undefined },
    ...(snapshot &&
      JSON.stringify(snapshot.value) !== JSON.stringify(value) && {
        lastChange: { from: value, eventType: event.type },
      }),
  }));
  if (failure)
    update(failure.actorId, ({ data }) => ({
      hasFailed: true,
      data: { ...data, error: failure.error },
    }));
};
