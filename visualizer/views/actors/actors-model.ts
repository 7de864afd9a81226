/** The state of the Actors view: the log that the inspector streams, and the displayed step. */

import { batch, computed, type ReadonlySignal, signal } from '@preact/signals';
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
import { formatStreamUrl } from '../../model/stream-messages.ts';
import { loadToken } from '../../sources/access-token.ts';
import { readQuery, writeQuery } from '../../sources/page-address.ts';
import {
  createSelection,
  findSelected,
  followSelection,
  isComplete,
  type Selection,
} from './selection.ts';

const RECONNECT_DELAY_MS = 1_000;

type Choice = Selection & { readonly isByUser: boolean };
export type Tab = 'actors' | 'nodes';

/** The address has the form `?actor=worker/job&instance=3f9a01c2/x:0/x:4`. */
const readAddressedChoice = (): Choice | undefined => {
  const names = readQuery('actor')?.split('/');
  const [process = '', ...localIds] = readQuery('instance')?.split('/') ?? [];
  return names && { names, process, localIds, isByUser: true };
};

const readAddressedTab = (): Tab | undefined => {
  const tab = readQuery('tab');
  return tab === 'actors' || tab === 'nodes' ? tab : undefined;
};

const hasStarted = (actor: Actor | undefined): boolean => actor?.state.startSequence !== undefined;

export class ActorsModel {
  readonly acceptsActors = signal(false);
  /** Undefined until the inspector has responded. */
  readonly frameHost = signal<string | undefined>(undefined);
  readonly refusedCount = signal(0);
  readonly #silentSinceMs = signal<ActorBatch['silentSinceMs']>({});
  /** True to list and step through only the events of the selected actor. */
  readonly isFiltered = signal(readQuery('events') === 'own');
  readonly #latest = signal<ActorHistory>({ actors: [], steps: [] });
  /** A pause keeps its own history, from which new events evict nothing. */
  readonly #pause = signal<{ history: ActorHistory; sequence: number } | undefined>(undefined);
  readonly #selection = signal(readAddressedChoice());
  /** Undefined until the user chooses between the actors and the nodes. */
  readonly #tab = signal(readAddressedTab());
  readonly #hasNodes: ReadonlySignal<boolean>;
  #socket: WebSocket | undefined;

  /** Unless the user has chosen a tab, the nodes are shown only if they are all that runs. */
  readonly isShown = computed(() => {
    if (!this.acceptsActors.value) return false;
    if (this.#tab.value !== undefined) return this.#tab.value === 'actors';
    return this.#selection.value !== undefined || !this.#hasNodes.value;
  });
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
    return selection && findSelected(this.allActors.value, selection)?.id;
  });

  /** The names of the actor that the user has selected, while another one is shown in its place. */
  readonly awaitedPath = computed(() => {
    const selection = this.#selection.value;
    if (!selection?.isByUser || isComplete(this.allActors.value, selection)) return undefined;
    return selection.names.join('/');
  });

  /** The actor that the user has selected, or else a root actor: a running or a failed one first. */
  readonly selected = computed((): Actor | undefined => {
    const actors = this.actors.value;
    const chosen = actors.get(this.#selectedId.value ?? '');
    if (chosen && (this.#selection.value?.isByUser || statusOf(chosen) === 'active')) return chosen;
    const roots = [...actors.values()].filter(({ parentId }) => !actors.has(parentId ?? ''));
    const started = roots.filter((root) => statusOf(root) !== 'created');
    const last = started.at(-1) ?? roots.at(-1);
    return (
      roots.find((root) => statusOf(root) === 'active') ??
      roots.findLast((root) => statusOf(root) === 'error' && root.program === last?.program) ??
      last
    );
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

  /** The time up to which the listed steps are incomplete, or undefined if none was dropped. */
  readonly incompleteUntilMs = computed(() => {
    const actors = this.allActors.value;
    const listed = this.isFiltered.value
      ? [actors.get(this.#selectedId.value ?? '')]
      : [...actors.values()];
    const dropped = listed.flatMap((one) => one?.lastDropped ?? []);
    return dropped.length > 0 ? Math.max(...dropped.map(({ atMs }) => atMs)) : undefined;
  });

  constructor({ hasNodes }: { readonly hasNodes: ReadonlySignal<boolean> }) {
    this.#hasNodes = hasNodes;
  }

  /** Connects to the inspector, and reconnects until `close` is called. */
  open(host: string): void {
    const socket = new WebSocket(formatStreamUrl(host, ACTORS_PATH, loadToken()));
    this.#socket = socket;
    const log = new ActorLog();
    let frame = 0;
    socket.addEventListener('message', ({ data }) => {
      const { acceptsActors, frameHost, refusedCount, silentSinceMs, changes }: ActorBatch =
        JSON.parse(String(data));
      for (const change of changes) log.apply(change);
      // A slow or hidden page skips the batches between two frames, so it never falls behind.
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(() =>
        batch(() => {
          this.acceptsActors.value = acceptsActors;
          this.frameHost.value = frameHost;
          this.refusedCount.value = refusedCount;
          this.#silentSinceMs.value = silentSinceMs;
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

  /** Returns the time of the last message, if the live state of a running actor is out of date. */
  silentSinceMsOf(actor: Actor): number | undefined {
    if (this.isPaused.value || statusOf(actor) !== 'active') return undefined;
    return this.#silentSinceMs.value[actor.program];
  }

  choose(tab: Tab): void {
    this.#tab.value = tab;
    writeQuery({ tab });
  }

  select(id: string | undefined, { isByUser = true } = {}): void {
    const selection = createSelection(computeActors(this.#history.value), id ?? '');
    if (selection) this.#setSelection({ ...selection, isByUser });
  }

  filter({ isFiltered }: { readonly isFiltered: boolean }): void {
    this.#keepSelection();
    this.isFiltered.value = isFiltered;
    writeQuery({ events: isFiltered ? 'own' : undefined });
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
    const next = followSelection(actors, selection);
    if (next !== selection) this.#setSelection({ ...next, isByUser: selection.isByUser });
  }

  #setSelection(choice: Choice): void {
    this.#selection.value = choice;
    const { names, process, localIds, isByUser } = choice;
    if (isByUser)
      writeQuery({ actor: names.join('/'), instance: [process, ...localIds].join('/') });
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
