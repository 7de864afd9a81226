/**
 * A journal source that simulates a district in the browser. The nodes run in a worker, and each
 * animation frame advances their virtual time by the time elapsed since the previous frame. The
 * next step is requested only after the previous one has completed. As a result, a hidden tab
 * pauses the simulation, and a slow computer slows it down without building up a backlog.
 *
 * Rejected alternative: timers in the worker, which would make runs non-reproducible.
 */

import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';
import type { Action } from '../model/actions.ts';
import { type DistrictName, titleOf } from './districts.ts';
import { formatSimulationQuery } from './simulation-link.ts';
import type {
  PastAction,
  SimulationSpec,
  WorkerRequest,
  WorkerResponse,
} from './simulation-messages.ts';
import type { SimulationClock, Source, SourceListener } from './source.ts';

/**
 * Maximum elapsed real time that is simulated per animation frame. If frames take longer, the
 * simulation runs slower than the selected speed.
 */
const FRAME_MS_MAX = 100;

/** Real time after which a step ends early, so that a large district shows its progress. */
const STEP_BUDGET_MS = 250;

export class SimulationSource implements Source {
  readonly kind = 'city';
  readonly title: string;
  readonly clock: SimulationClock;
  /** Absent for the user's own file, which a link cannot contain. */
  readonly linkTo?: (atMs: number) => string;
  readonly #spec: SimulationSpec;
  readonly #worker = new Worker(new URL('./simulation-worker.ts', import.meta.url), {
    type: 'module',
  });
  readonly #pendingActions = new Map<number, (response: ActionResponse) => void>();
  readonly #pendingQueries = new Map<number, (context: unknown) => void>();
  readonly #pastActions: PastAction[];
  #listener: SourceListener | undefined;
  #speed = 1;
  #lastTicket = 0;
  #isReady = false;
  #isClosed = false;
  #hasStopped = false;
  #lastFrameMs: number | undefined;

  constructor(spec: SimulationSpec) {
    this.#spec = spec;
    this.#pastActions = [...spec.done];
    this.title = `${titleOf(spec.district)}, seed ${spec.seed}`;
    const { district } = spec;
    if (typeof district === 'string') this.linkTo = (atMs) => this.#formatLink(district, atMs);
    this.clock = {
      setSpeed: (speed) => {
        this.#speed = speed;
      },
      step: (ms) => this.#send({ kind: 'run', ms }),
    };
  }

  get readOnly(): string | undefined {
    return this.#hasStopped ? 'the simulation has stopped' : undefined;
  }

  open(listener: SourceListener): void {
    this.#listener = listener;
    listener.onConnectionState({ state: 'connecting' });
    this.#worker.addEventListener('message', ({ data }: MessageEvent<WorkerResponse>) =>
      this.#onMessage(data),
    );
    this.#worker.addEventListener('error', ({ message = 'the worker could not be loaded' }) => {
      listener.onConnectionState({ state: 'lost', reason: `The simulation failed: ${message}` });
    });
    this.#send({ kind: 'begin', plan: this.#spec });
    requestAnimationFrame(this.#onAnimationFrame);
  }

  close(): void {
    this.#isClosed = true;
    this.#worker.terminate();
  }

  can(): boolean {
    return !this.#hasStopped;
  }

  act(action: Action): Promise<void> {
    const ticket = ++this.#lastTicket;
    this.#send({ kind: 'act', ticket, action });
    return new Promise((resolve, reject) => {
      this.#pendingActions.set(ticket, ({ atMs, problem }) => {
        if (problem !== undefined) return reject(new Error(problem));
        this.#pastActions.push({ atMs, deed: action });
        resolve();
      });
    });
  }

  contextOf(node: string, machine: string): Promise<unknown> {
    const ticket = ++this.#lastTicket;
    this.#send({ kind: 'look', ticket, node, machine });
    return new Promise((resolve) => this.#pendingQueries.set(ticket, resolve));
  }

  forecastOf(node: string): Promise<readonly GroupForecast[] | null> {
    const ticket = ++this.#lastTicket;
    this.#send({ kind: 'forecast', ticket, node });
    return new Promise((resolve) =>
      this.#pendingQueries.set(ticket, (result) => resolve(result as GroupForecast[] | null)),
    );
  }

  contentsOf(key: string): Promise<object | undefined> {
    const ticket = ++this.#lastTicket;
    this.#send({ kind: 'read', ticket, key });
    return new Promise((resolve) =>
      this.#pendingQueries.set(ticket, (result) => resolve(result as object | undefined)),
    );
  }

  allContents(): Promise<ReadonlyMap<string, object>> {
    const ticket = ++this.#lastTicket;
    this.#send({ kind: 'readAll', ticket });
    return new Promise((resolve) =>
      this.#pendingQueries.set(ticket, (result) => resolve(new Map(result as [string, object][]))),
    );
  }

  #formatLink(district: DistrictName, atMs: number): string {
    const url = new URL(location.href);
    const done = this.#pastActions.filter((action) => action.atMs <= atMs);
    const query = formatSimulationQuery({ ...this.#spec, district, untilMs: atMs, done });
    // The link keeps the selection and the open views.
    url.searchParams.delete('done');
    for (const [name, value] of new URLSearchParams(query)) url.searchParams.set(name, value);
    return url.href;
  }

  #send(message: WorkerRequest): void {
    this.#worker.postMessage(message);
  }

  #onMessage(message: WorkerResponse): void {
    const listener = this.#listener;
    if (!listener) return;
    if (message.kind === 'began') {
      listener.onSnapshot(message.opening);
      listener.onConnectionState({ state: 'open' });
    } else if (message.kind === 'ran') {
      this.#isReady = true;
      listener.onLines(message.lines);
      listener.onTimeAdvanced(message.nowMs);
      if (!message.hasStopped) return;
      // The worker stays, because it has the contexts and the contents of the messages.
      this.#hasStopped = true;
      listener.onConnectionState({ state: 'ended' });
    } else if (message.kind === 'queryResult') {
      this.#pendingQueries.get(message.ticket)?.(message.context);
      this.#pendingQueries.delete(message.ticket);
    } else {
      this.#pendingActions.get(message.ticket)?.(message);
      this.#pendingActions.delete(message.ticket);
    }
  }

  /**
   * Advances the simulation by the time elapsed since the previous frame, once the previous step
   * has completed.
   */
  #onAnimationFrame = (atMs: number): void => {
    if (this.#isClosed || this.#hasStopped) return;
    requestAnimationFrame(this.#onAnimationFrame);
    const elapsedMs = Math.min(FRAME_MS_MAX, atMs - (this.#lastFrameMs ?? atMs));
    if (!this.#isReady && this.#lastFrameMs !== undefined) return;
    this.#lastFrameMs = atMs;
    if (!this.#isReady || this.#speed === 0 || elapsedMs <= 0) return;
    this.#isReady = false;
    this.#send({ kind: 'run', ms: elapsedMs * this.#speed, budgetMs: STEP_BUDGET_MS });
  };
}

type ActionResponse = Extract<WorkerResponse, { kind: 'acted' }>;
