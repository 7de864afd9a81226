/**
 * A journal source that simulates a district in the browser. The nodes run in a worker, and each
 * animation frame advances their virtual time by the time elapsed since the previous frame. The
 * next step is requested only after the previous one has completed. As a result, a hidden tab
 * pauses the simulation, and a slow computer slows it down without building up a backlog.
 *
 * Rejected alternative: timers in the worker, which would make runs non-reproducible.
 */

import type { GroupForecast } from '../../protocol/signal-forecast.ts';
import type { Action } from '../model/actions.ts';
import { cityQuery } from './city-link.ts';
import type { CityPlan, FromCity, PastAction, ToCity } from './city-messages.ts';
import { districts } from './districts.ts';
import type { CityClock, Source, SourceListener } from './source.ts';

/**
 * Maximum elapsed time that one animation frame accounts for. If frames take longer, the simulation
 * runs slower than the selected speed.
 */
const FRAME_MS_MAX = 100;

export class CitySource implements Source {
  readonly kind = 'city';
  readonly title: string;
  readonly readOnly = undefined;
  readonly pump: CityClock;
  readonly #plan: CityPlan;
  readonly #worker = new Worker(new URL('./city-worker.ts', import.meta.url), { type: 'module' });
  readonly #waiting = new Map<number, (answer: Acted) => void>();
  readonly #looking = new Map<number, (context: unknown) => void>();
  readonly #done: PastAction[];
  #sink: SourceListener | undefined;
  #speed = 1;
  #tickets = 0;
  #isReady = false;
  #isClosed = false;
  #frameMs: number | undefined;

  constructor(plan: CityPlan) {
    this.#plan = plan;
    this.#done = [...plan.done];
    this.title = `${districts[plan.district].title}, seed ${plan.seed}`;
    this.pump = {
      setSpeed: (times) => {
        this.#speed = times;
      },
      step: (ms) => this.#tell({ kind: 'run', ms }),
    };
  }

  open(sink: SourceListener): void {
    this.#sink = sink;
    sink.link({ state: 'connecting' });
    this.#worker.addEventListener('message', ({ data }: MessageEvent<FromCity>) =>
      this.#hear(data),
    );
    this.#worker.addEventListener('error', ({ message = 'the worker could not be loaded' }) => {
      sink.link({ state: 'lost', why: `The simulation failed: ${message}` });
    });
    this.#tell({ kind: 'begin', plan: this.#plan });
    requestAnimationFrame(this.#frame);
  }

  close(): void {
    this.#isClosed = true;
    this.#worker.terminate();
  }

  can(): boolean {
    return true;
  }

  act(action: Action): Promise<void> {
    const ticket = ++this.#tickets;
    this.#tell({ kind: 'act', ticket, action });
    return new Promise((resolve, reject) => {
      this.#waiting.set(ticket, ({ atMs, problem }) => {
        if (problem !== undefined) return reject(new Error(problem));
        this.#done.push({ atMs, deed: action });
        resolve();
      });
    });
  }

  contextOf(node: string, machine: string): Promise<unknown> {
    const ticket = ++this.#tickets;
    this.#tell({ kind: 'look', ticket, node, machine });
    return new Promise((resolve) => this.#looking.set(ticket, resolve));
  }

  forecastOf(node: string): Promise<readonly GroupForecast[] | null> {
    const ticket = ++this.#tickets;
    this.#tell({ kind: 'forecast', ticket, node });
    return new Promise((resolve) =>
      this.#looking.set(ticket, (found) => resolve(found as GroupForecast[] | null)),
    );
  }

  contentsOf(key: string): Promise<object | undefined> {
    const ticket = ++this.#tickets;
    this.#tell({ kind: 'read', ticket, key });
    return new Promise((resolve) =>
      this.#looking.set(ticket, (found) => resolve(found as object | undefined)),
    );
  }

  allContents(): Promise<ReadonlyMap<string, object>> {
    const ticket = ++this.#tickets;
    this.#tell({ kind: 'readAll', ticket });
    return new Promise((resolve) =>
      this.#looking.set(ticket, (found) => resolve(new Map(found as [string, object][]))),
    );
  }

  linkTo(atMs: number): string {
    const url = new URL(location.href);
    const done = this.#done.filter((one) => one.atMs <= atMs);
    url.search = cityQuery({ ...this.#plan, untilMs: atMs, done });
    url.hash = '';
    return url.href;
  }

  #tell(word: ToCity): void {
    this.#worker.postMessage(word);
  }

  #hear(word: FromCity): void {
    const sink = this.#sink;
    if (!sink) return;
    if (word.kind === 'began') {
      sink.began(word.opening);
      sink.link({ state: 'open' });
    } else if (word.kind === 'ran') {
      this.#isReady = true;
      sink.lines(word.lines);
      sink.reached(word.nowMs);
      if (word.violation === undefined) return;
      sink.link({
        state: 'lost',
        why: `The simulation stopped after an invariant violation: ${word.violation}`,
      });
      this.close();
    } else if (word.kind === 'looked') {
      this.#looking.get(word.ticket)?.(word.context);
      this.#looking.delete(word.ticket);
    } else {
      this.#waiting.get(word.ticket)?.(word);
      this.#waiting.delete(word.ticket);
    }
  }

  /**
   * Advances the simulation by the time elapsed since the previous frame, once the previous step
   * has completed.
   */
  #frame = (atMs: number): void => {
    if (this.#isClosed) return;
    requestAnimationFrame(this.#frame);
    const passedMs = Math.min(FRAME_MS_MAX, atMs - (this.#frameMs ?? atMs));
    if (!this.#isReady && this.#frameMs !== undefined) return;
    this.#frameMs = atMs;
    if (!this.#isReady || this.#speed === 0 || passedMs <= 0) return;
    this.#isReady = false;
    this.#tell({ kind: 'run', ms: passedMs * this.#speed });
  };
}

type Acted = Extract<FromCity, { kind: 'acted' }>;
