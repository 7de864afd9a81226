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
import { createSelection, findSuccessor, type Selection } from './selection.ts';

const RECONNECT_DELAY_MS = 1_000;

/** A restarted inspector uses the same ids for other actors, so a history names its connection. */
type History = ActorHistory & { readonly connection: number };
type Choice = Selection & { readonly connection: number; readonly isByUser: boolean };

const hasStarted = (actor: Actor | undefined): boolean => actor?.state.startSequence !== undefined;

export class ActorsModel {
  readonly acceptsActors = signal(false);
  readonly refusedCount = signal(0);
  /** True to list and step through only the events of the selected actor. */
  readonly isFiltered = signal(false);
  readonly #latest = signal<History>({ actors: [], steps: [], connection: 0 });
  /** A pause keeps its own history, from which new events evict nothing. */
  readonly #pause = signal<{ history: History; sequence: number } | undefined>(undefined);
  readonly #selection = signal<Choice | undefined>(undefined);
  /** Undefined until the user chooses between the actors and the nodes. */
  readonly #isChosen = signal<boolean | undefined>(undefined);
  #socket: WebSocket | undefined;

  readonly isShown = computed(() => this.#isChosen.value ?? this.#selection.value !== undefined);
  readonly isPaused = computed(() => this.#pause.value !== undefined);
  readonly #history = computed(() => this.#pause.value?.history ?? this.#latest.value);
  /** Includes the actors that are created after the displayed step. */
  readonly allActors = computed(
    () => new Map(this.#history.value.actors.map((one) => [one.id, one])),
  );
  /** The actors at the displayed step. */
  readonly actors = computed(() => computeActors(this.#history.value, this.#pause.value?.sequence));

  readonly #selectedId = computed(() => {
    const selection = this.#selection.value;
    return selection?.connection === this.#history.value.connection ? selection.id : undefined;
  });

  /** The actor that the user has selected, or else a root actor, preferably a running one. */
  readonly selected = computed((): Actor | undefined => {
    const actors = this.actors.value;
    const chosen = actors.get(this.#selectedId.value ?? '');
    if (chosen && (this.#selection.value?.isByUser || statusOf(chosen) === 'active')) return chosen;
    const roots = [...actors.values()].filter(({ parentId }) => !actors.has(parentId ?? ''));
    const started = roots.filter((root) => statusOf(root) !== 'created');
    return roots.find((root) => statusOf(root) === 'active') ?? started.at(-1) ?? roots.at(-1);
  });

  /** The steps that are listed, oldest first. */
  readonly steps = computed((): readonly Step[] => {
    const { steps } = this.#history.value;
    if (!this.isFiltered.value) return steps;
    const id = this.#selectedId.value;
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
    const connection = this.#latest.value.connection + 1;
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
          this.#latest.value = { ...log.toHistory(), connection };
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

  select(id: string | undefined, { isByUser = true } = {}): void {
    if (id === undefined) return;
    const history = this.#history.value;
    const selection = createSelection(computeActors(history), id);
    this.#selection.value = { ...selection, connection: history.connection, isByUser };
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
    if (this.isPaused.value) return;
    const selection = this.#selection.value;
    const [actors, id] = [this.actors.value, this.#selectedId.value];
    if (!selection || (!selection.isByUser && id !== undefined && !hasStarted(actors.get(id)))) {
      this.select(this.selected.value?.id, { isByUser: false });
      return;
    }
    const current =
      id === undefined ? { ...selection, id, knownIds: new Set<string>() } : selection;
    this.select(findSuccessor(actors, current), selection);
  }

  #pauseAfter(sequence: number): void {
    this.#keepSelection();
    this.#pause.value = { history: this.#history.value, sequence };
  }

  /** The default selection depends on the time, and must not change while the user steps. */
  #keepSelection(): void {
    if (!this.#selection.value?.isByUser || this.#selectedId.value === undefined)
      this.select(this.selected.value?.id);
  }
}
