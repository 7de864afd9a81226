/** The state of the Actors view: the log that the inspector streams, and the displayed step. */
import { batch, computed, signal } from '@preact/signals';
import {
  ACTORS_PATH,
  type Actor,
  type ActorBatch,
  type ActorHistory,
  ActorLog,
  computeActors,
  type Step,
  statusOf,
} from '../../model/actor-log.ts';
import { findRestartedActor, type Selection } from './restarted-actor.ts';

const RECONNECT_DELAY_MS = 1_000;

export class ActorsModel {
  readonly acceptsActors = signal(false);
  readonly refusedCount = signal(0);
  /** True to list and step through only the events of the selected actor. */
  readonly isFiltered = signal(false);
  readonly #latest = signal<ActorHistory>({ actors: [], steps: [] });
  /** A pause keeps its own history, from which new events evict nothing. */
  readonly #pause = signal<{ history: ActorHistory; sequence: number } | undefined>(undefined);
  readonly #selection = signal<Selection | undefined>(undefined);
  /** Undefined until the user chooses between the actors and the nodes. */
  readonly #isChosen = signal<boolean | undefined>(undefined);
  #socket: WebSocket | undefined;

  readonly isShown = computed(() => this.#isChosen.value ?? this.#latest.value.actors.length > 0);
  readonly isPaused = computed(() => this.#pause.value !== undefined);
  readonly #history = computed(() => this.#pause.value?.history ?? this.#latest.value);
  /** Includes the actors that are created after the displayed step. */
  readonly allActors = computed(
    () => new Map(this.#history.value.actors.map((one) => [one.id, one])),
  );
  /** The actors at the displayed step. */
  readonly actors = computed(() => computeActors(this.#history.value, this.#pause.value?.sequence));

  /** The actor that the user has selected, or else a root actor, preferably a running one. */
  readonly selected = computed((): Actor | undefined => {
    const actors = this.actors.value;
    const roots = [...actors.values()].filter(({ parentId }) => !actors.has(parentId ?? ''));
    const running = roots.find((root) => statusOf(root) === 'active');
    return actors.get(this.#selection.value?.id ?? '') ?? running ?? roots.at(-1);
  });

  /** The steps that are listed, oldest first. */
  readonly steps = computed((): readonly Step[] => {
    const { steps } = this.#history.value;
    if (!this.isFiltered.value) return steps;
    const id = this.#selection.value?.id;
    return steps.filter(({ delivery }) => delivery?.actorId === id);
  });

  /** The position of the displayed step in `steps`, or -1 if there is none. */
  readonly index = computed(() => {
    const last = this.#pause.value?.sequence ?? Number.POSITIVE_INFINITY;
    return this.steps.value.findLastIndex(({ sequence }) => sequence <= last);
  });

  /** Connects to the inspector, and reconnects until `close` is called. */
  open(host: string): void {
    const socket = new WebSocket(`ws://${host}${ACTORS_PATH}`);
    this.#socket = socket;
    const log = new ActorLog();
    let frame = 0;
    socket.addEventListener('message', ({ data }) => {
      const { acceptsActors, refusedCount, changes }: ActorBatch = JSON.parse(String(data));
      for (const change of changes) log.apply(change);
      // A slow or hidden page skips the batches between two frames, so it never falls behind.
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(() =>
        batch(() => {
          this.acceptsActors.value = acceptsActors;
          this.refusedCount.value = refusedCount;
          this.#latest.value = log.toHistory();
          this.#followRestart();
        }),
      );
    });
    socket.addEventListener('close', () =>
      setTimeout(() => this.#socket === socket && this.open(host), RECONNECT_DELAY_MS),
    );
  }

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  choose({ showsActors }: { readonly showsActors: boolean }): void {
    this.#isChosen.value = showsActors;
  }

  select(id: string | undefined): void {
    const programs = new Set(this.#history.value.actors.map(({ program }) => program));
    this.#selection.value = id === undefined ? undefined : { id, programs };
  }

  filter({ isFiltered }: { readonly isFiltered: boolean }): void {
    this.#keepSelection();
    this.isFiltered.value = isFiltered;
  }

  /** Pauses at a position in `steps`, or at the nearest one. */
  pauseAt(index: number): void {
    const steps = this.steps.value;
    const step = steps[Math.max(0, Math.min(index, steps.length - 1))];
    if (step) this.#pauseAfter(step.sequence);
  }

  step(count: number): void {
    this.pauseAt(this.index.value + count);
  }

  toggle(): void {
    if (this.isPaused.value) this.goLive();
    else this.#pauseAfter(this.#latest.value.steps.at(-1)?.sequence ?? -1);
  }

  goLive(): void {
    this.#pause.value = undefined;
    this.#followRestart();
  }

  #followRestart(): void {
    const selection = this.#selection.value;
    const id = selection && findRestartedActor(this.#history.value, selection);
    if (id !== undefined) this.select(id);
  }

  #pauseAfter(sequence: number): void {
    this.#keepSelection();
    this.#pause.value = { history: this.#history.value, sequence };
  }

  /** The default selection depends on the time, and must not change while the user steps. */
  #keepSelection(): void {
    if (!this.#selection.value) this.select(this.selected.value?.id);
  }
}
