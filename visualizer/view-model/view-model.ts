/**
 * The view model of the web UI: a district's journal, the displayed playback frame and the
 * selection. Views read district data only from that frame, so they all show the same point in
 * time, whether live or past.
 *
 * A new playback frame is created at most once per animation frame, and only if something has
 * changed.
 */
import { type ReadonlySignal, type Signal, signal } from '@preact/signals';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Action } from '../model/actions.ts';
import type { DistrictView } from '../model/district-view.ts';
import { History } from '../model/history.ts';
import type { Opening } from '../model/snapshot.ts';
import type { Link, Source, SourceListener } from '../sources/source.ts';

/** A point in time in the journal, with the district view at that time. */
export interface Moment {
  readonly t: number;
  readonly district: DistrictView;
  readonly history: History;
  /** True if the frame follows the current time, rather than being paused or replayed. */
  readonly isLive: boolean;
}

/**
 * The playback mode. `still` is paused at `atMs`. `replay` plays from `atMs` until it catches up
 * with the current time.
 */
export type Mode =
  | { readonly kind: 'live' }
  | { readonly kind: 'still' | 'replay'; readonly atMs: number };

export interface Selection {
  readonly node?: string;
  readonly intersection?: string;
}

export interface Notice {
  readonly text: string;
  readonly isBad: boolean;
}

/** Update interval for tables and text. Faster updates would be unreadable. */
const SLOW_MS = 200;
/**
 * Virtual time by which a step advances a paused simulation that has no later event in its journal.
 */
const STEP_MS = 100;

export class ViewModel implements SourceListener {
  readonly source: Source;
  readonly linked: Signal<Link> = signal<Link>({ state: 'connecting' });
  readonly mode: Signal<Mode> = signal<Mode>({ kind: 'live' });
  readonly speed: Signal<number> = signal(1);
  readonly selection: Signal<Selection> = signal<Selection>({});
  readonly notice: Signal<Notice | undefined> = signal<Notice | undefined>(undefined);
  readonly #moment = signal<Moment | undefined>(undefined);
  readonly #slow = signal<Moment | undefined>(undefined);
  #history: History | undefined;
  #reachedMs = 0;
  #isStale = true;
  #slowAtMs = 0;
  #frameMs = 0;
  #isClosed = false;

  constructor(source: Source, { stillMs }: { stillMs?: number | undefined } = {}) {
    this.source = source;
    if (stillMs !== undefined) this.mode.value = { kind: 'still', atMs: stillMs };
    this.source.pump?.setSpeed(stillMs === undefined ? 1 : 0);
    source.open(this);
    requestAnimationFrame(this.#frame);
  }

  /**
   * The displayed playback frame. Updated on every animation frame in which something has changed.
   */
  get moment(): ReadonlySignal<Moment | undefined> {
    return this.#moment;
  }

  /** The displayed playback frame, throttled to a few updates per second for tables and text. */
  get slow(): ReadonlySignal<Moment | undefined> {
    return this.#slow;
  }

  close(): void {
    this.#isClosed = true;
    this.source.close();
  }

  began(opening: Opening): void {
    this.#history = new History(opening);
    this.#reachedMs = this.#history.lastMs;
    this.#isStale = true;
  }

  lines(lines: readonly JournalLine[]): void {
    this.#history?.append(lines);
    this.#isStale = true;
  }

  reached(atMs: number): void {
    this.#reachedMs = atMs;
    this.#isStale = true;
  }

  /** Latest time for which data is available. */
  get endMs(): number {
    return Math.max(this.#reachedMs, this.#history?.lastMs ?? 0);
  }

  live(): void {
    this.#go({ kind: 'live' });
  }

  /** Pauses playback at `atMs`, which defaults to the displayed time. */
  pause(atMs: number = this.#moment.value?.t ?? this.endMs): void {
    const first = this.#history?.firstMs ?? 0;
    this.#go({ kind: 'still', atMs: Math.min(Math.max(atMs, first), this.endMs) });
  }

  /** Resumes playback from the displayed time. */
  play(): void {
    const { value: mode } = this.mode;
    if (mode.kind !== 'still') return;
    if (mode.atMs >= this.endMs) this.live();
    else this.#go({ kind: 'replay', atMs: mode.atMs });
  }

  toggle(): void {
    if (this.mode.value.kind === 'still') this.play();
    else this.pause();
  }

  /** Steps to the next event, or to the previous one if `isBackward` is set. */
  step(isBack: boolean): void {
    const atMs = this.#moment.value?.t ?? this.endMs;
    this.pause(atMs);
    const next = this.#history?.timeOf(isStep, atMs, isBack);
    if (next !== undefined) this.pause(next);
    else if (!isBack && this.source.pump) {
      this.source.pump.step(STEP_MS);
      this.mode.value = { kind: 'still', atMs: atMs + STEP_MS };
    }
  }

  setSpeed(times: number): void {
    this.speed.value = times;
    this.#go(this.mode.value);
  }

  /** Performs an action and displays its result as a notice. */
  async act(action: Action, done: string): Promise<void> {
    try {
      await this.source.act(action);
      this.notice.value = { text: done, isBad: false };
    } catch (error) {
      this.notice.value = { text: `Action failed: ${(error as Error).message}`, isBad: true };
    }
  }

  link(link: Link): void {
    this.linked.value = link;
  }

  #go(mode: Mode): void {
    this.mode.value = mode;
    // An in-browser simulation is paused while the user views the past.
    this.source.pump?.setSpeed(mode.kind === 'live' ? this.speed.value : 0);
    this.#isStale = true;
  }

  #frame = (nowMs: number): void => {
    if (this.#isClosed) return;
    requestAnimationFrame(this.#frame);
    const passedMs = Math.min(250, nowMs - this.#frameMs);
    this.#frameMs = nowMs;
    const { value: mode } = this.mode;
    if (mode.kind === 'replay') {
      const atMs = mode.atMs + passedMs * this.speed.value;
      if (atMs >= this.endMs) this.live();
      else this.#go({ kind: 'replay', atMs });
    }
    if (this.#isStale) this.#look();
    const isDue = nowMs - this.#slowAtMs >= SLOW_MS || this.mode.value.kind === 'still';
    if (isDue && this.#slow.value !== this.#moment.value) {
      this.#slowAtMs = nowMs;
      this.#slow.value = this.#moment.value;
    }
  };

  #look(): void {
    const history = this.#history;
    if (!history) return;
    this.#isStale = false;
    const { value: mode } = this.mode;
    const isLive = mode.kind === 'live';
    const t = isLive ? this.endMs : mode.atMs;
    this.#moment.value = { t, district: history.at(t), history, isLive };
  }
}

/**
 * True if stepping stops at this line. Stepping skips routine lines: messages, traffic, clock
 * synchronisation and leases.
 */
const isStep = (line: JournalLine): boolean => {
  if (/^(said|heard|roads|traffic)$/.test(line.kind)) return false;
  return line.kind !== 'fact' || !/^(timekeeper|lease)\./.test(line.event.type);
};

export interface PaneProps {
  readonly model: ViewModel;
}
