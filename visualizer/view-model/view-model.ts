/**
 * The view model of the web UI: a district's journal, the selection, and the playback frame (the
 * district state at the displayed time). Components read district data only from that frame, so
 * they all show the same point in time, whether live or past.
 *
 * A new playback frame is created at most once per animation frame, and only if something has
 * changed.
 */
import { computed, type ReadonlySignal, type Signal, signal } from '@preact/signals';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Stop } from '../../protocol/district/log/route.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import { type DistrictView, hasLostAllNodes, type Streets } from '../model/district-view.ts';
import type { Episode } from '../model/episode-view.ts';
import type { GuidedAction } from '../model/guide/guided-actions.ts';
import { OutcomeTracker } from '../model/guide/outcome-tracker.ts';
import { History, RETENTION_MS } from '../model/history.ts';
import type { ListedOutcome } from '../model/operations.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import type { ConnectionState, Currency, Source, SourceListener } from '../sources/source.ts';
import { setTimeZone } from './format.ts';
import { OperatorModel } from './operator-model.ts';
import { ReplayPlayer } from './replay-player.ts';

/** A point in time in the journal, with the district state at that time. */
export interface PlaybackFrame {
  readonly t: number;
  readonly district: DistrictView;
  readonly history: History;
  /** True if playback follows the current time. False if it is paused or replaying the past. */
  readonly isLive: boolean;
}

/**
 * The playback mode: either paused at `atMs` (`still`), or playing from `atMs` until playback
 * reaches the current time (`replay`). `isAtEnd` is set if it was paused at the latest time, which
 * a step of a simulation that is under way may still exceed.
 */
export type PlaybackMode =
  | { readonly kind: 'live' }
  | { readonly kind: 'still' | 'replay'; readonly atMs: number; readonly isAtEnd?: boolean };

export interface Selection {
  readonly node?: string | undefined;
  readonly intersection?: string | undefined;
}

export interface ViewOptions {
  readonly pausedAtMs?: number | undefined;
  readonly selection?: Selection;
}

export interface Notice {
  readonly text: string;
  readonly isError: boolean;
}

/** A guided action, which is followed in the journal unless it has failed. */
export interface Attempt {
  readonly tracker: OutcomeTracker;
  readonly error?: string;
}

/** Update interval for tables and text. Faster updates would be unreadable. */
const THROTTLE_INTERVAL_MS = 200;
/**
 * If the journal has no later event, the step button advances a paused simulation by this much
 * virtual time.
 */
const STEP_MS = 100;

export class ViewModel implements SourceListener {
  readonly source: Source;
  readonly connection: Signal<ConnectionState> = signal<ConnectionState>({ state: 'connecting' });
  readonly mode: Signal<PlaybackMode> = signal<PlaybackMode>({ kind: 'live' });
  readonly speed: Signal<number> = signal(1);
  readonly selection: Signal<Selection> = signal<Selection>({});
  /** The preemption route that the user is building. It belongs to the journal's district. */
  readonly route: Signal<readonly Stop[]> = signal<readonly Stop[]>([]);
  readonly notice: Signal<Notice | undefined> = signal<Notice | undefined>(undefined);
  readonly attempt: Signal<Attempt | undefined> = signal<Attempt | undefined>(undefined);
  /** The id of a view that the panes should open. The panes clear it. */
  readonly requestedView: Signal<string | undefined> = signal<string | undefined>(undefined);
  /** True if the source has data only for the Statecharts view. */
  readonly isMachinesOnly: Signal<boolean> = signal(false);
  /** While a replay is open, the displayed frame is its current step. */
  readonly replay: ReplayPlayer = new ReplayPlayer((atMs) => this.#showStep(atMs));
  readonly currency: ReadonlySignal<Currency> = computed(() => this.#findCurrency());
  /** True if the server still answers, as under `greenwave up`, although none of its nodes does. */
  readonly isDeserted: ReadonlySignal<boolean> = computed(() => {
    const frame = this.#throttledFrame.value;
    const hasService = this.source.service?.isAvailable === true && !this.source.logged;
    return frame?.isLive === true && hasService && hasLostAllNodes(frame.district);
  });
  readonly operator: OperatorModel = new OperatorModel(this);
  readonly #playbackFrame = signal<PlaybackFrame | undefined>(undefined);
  readonly #throttledFrame = signal<PlaybackFrame | undefined>(undefined);
  #history: History | undefined;
  #reachedMs = 0;
  #isStale = true;
  #throttledAtMs = 0;
  #lastAnimationFrameMs = 0;
  #isClosed = false;

  constructor(source: Source, { pausedAtMs, selection = {} }: ViewOptions = {}) {
    this.source = source;
    this.selection.value = selection;
    if (pausedAtMs !== undefined)
      this.mode.value = { kind: 'still', atMs: pausedAtMs, isAtEnd: true };
    this.source.clock?.setSpeed(pausedAtMs === undefined ? 1 : 0);
    source.open(this);
    requestAnimationFrame(this.#onAnimationFrame);
  }

  /**
   * The district state at the displayed time. It is updated on every animation frame in which
   * something has changed.
   */
  get frame(): ReadonlySignal<PlaybackFrame | undefined> {
    return this.#playbackFrame;
  }

  /**
   * The district state at the displayed time, throttled to a few updates per second for tables and
   * text.
   */
  get throttledFrame(): ReadonlySignal<PlaybackFrame | undefined> {
    return this.#throttledFrame;
  }

  close(): void {
    this.#isClosed = true;
    this.source.close();
  }

  onSnapshot(snapshot: JournalSnapshot): void {
    const { startMs } = this.source;
    if (!this.#history && startMs !== undefined) this.mode.value = { kind: 'still', atMs: startMs };
    const isEndless = this.source.kind === 'live' || this.source.kind === 'city';
    this.#history = new History(snapshot, isEndless ? { retentionMs: RETENTION_MS } : {});
    this.#reachedMs = this.#history.lastMs;
    setTimeZone(snapshot.streets.timeZone);
    this.isMachinesOnly.value = snapshot.picture?.isMachinesOnly === true;
    this.route.value = [];
    this.attempt.value = undefined;
    // An address may name an intersection without its node.
    const { intersection, node } = this.selection.peek();
    if (intersection !== undefined && node === undefined)
      this.#select(intersection, snapshot.streets);
    if (this.replay.position.value) this.goLive();
    this.#isStale = true;
  }

  onLines(lines: readonly JournalLine[]): void {
    this.#history?.append(lines);
    this.#isStale = true;
  }

  onOutcome(outcome: ListedOutcome): void {
    this.operator.list(outcome);
  }

  onTimeAdvanced(atMs: number): void {
    this.#reachedMs = atMs;
    this.#isStale = true;
  }

  /** Latest time for which data is available. */
  get endMs(): number {
    return Math.max(this.#reachedMs, this.#history?.lastMs ?? 0);
  }

  /** Selects an intersection, together with its node if it has only one. */
  selectIntersection(intersection: string): void {
    if (this.selection.peek().intersection === intersection) return;
    this.#select(intersection, this.#playbackFrame.peek()?.district.streets);
  }

  /** Opens the intersection view, by default for the selected intersection. */
  openIntersection(intersection?: string): void {
    if (intersection !== undefined) this.selectIntersection(intersection);
    this.requestedView.value = 'intersection';
  }

  goLive(): void {
    this.#setMode({ kind: 'live' });
  }

  /** Pauses playback, by default at the displayed time. */
  pause(requestedMs?: number): void {
    const atMs = requestedMs ?? this.#playbackFrame.value?.t ?? this.endMs;
    const isAtEnd =
      requestedMs === undefined ? this.currency.value === 'present' : atMs >= this.endMs;
    const first = this.#history?.firstMs ?? 0;
    this.#setMode({ kind: 'still', atMs: Math.min(Math.max(atMs, first), this.endMs), isAtEnd });
  }

  /** Replays an episode step by step in the Cluster view. The nodes keep running meanwhile. */
  startReplay(episode: Episode): void {
    if (!this.#history) return;
    this.requestedView.value = 'cluster';
    this.replay.open(this.#history, episode);
  }

  /** Resumes playback from the displayed time. */
  play(): void {
    const { value: mode } = this.mode;
    if (mode.kind !== 'still') return;
    if (mode.atMs >= this.endMs) this.goLive();
    else this.#setMode({ kind: 'replay', atMs: mode.atMs });
  }

  toggle(): void {
    if (this.replay.position.value) this.replay.toggle();
    else if (this.mode.value.kind === 'still') this.play();
    else this.pause();
  }

  /** Steps to the next event, or to the previous one if `isBackward` is set. */
  step(isBackward: boolean): void {
    const position = this.replay.position.value;
    if (position) {
      this.replay.seek(position.index + (isBackward ? -1 : 1));
      return;
    }
    const atMs = this.#playbackFrame.value?.t ?? this.endMs;
    this.pause();
    const next = this.#history?.findTime(isStepTarget, atMs, isBackward);
    if (next !== undefined) this.pause(next);
    else if (!isBackward && this.source.clock) {
      this.source.clock.step(STEP_MS);
      this.mode.value = { kind: 'still', atMs: atMs + STEP_MS, isAtEnd: true };
    }
  }

  setSpeed(speed: number): void {
    this.speed.value = speed;
    if (!this.replay.position.value) this.#setMode(this.mode.value);
  }

  /** True if the source takes such actions now. A component that asks is updated when that changes. */
  can(kind: ActionKind): boolean {
    if (kind === 'preempt' && this.isDeserted.value) return false;
    const isOpen = this.connection.value.state === 'open';
    return isOpen && this.currency.value === 'present' && this.source.can(kind);
  }

  /** Performs an action and displays its result as a notice. */
  async act(action: Action, successText: string): Promise<void> {
    try {
      await (action.kind === 'preempt' ? this.perform(action) : this.source.act(action));
      this.notice.value = { text: successText, isError: false };
    } catch (error) {
      this.notice.value = { text: `Action failed: ${messageOf(error)}`, isError: true };
    }
  }

  /** Performs an action, and follows its outcome in `attempt`. Rejects if the action fails. */
  async perform(action: GuidedAction): Promise<void> {
    if (!this.#history) return;
    const tracker = new OutcomeTracker(action, this.#history);
    this.attempt.value = { tracker };
    try {
      await this.source.act(action);
    } catch (error) {
      if (this.attempt.peek()?.tracker === tracker)
        this.attempt.value = { tracker, error: `Action failed: ${messageOf(error)}` };
      throw error;
    }
  }

  onConnectionState(connection: ConnectionState): void {
    this.connection.value = connection;
  }

  #findCurrency(): Currency {
    if (this.connection.value.state === 'lost') return 'disconnected';
    const { value: mode } = this.mode;
    if (mode.kind === 'live') return 'present';
    // A paused simulation waits for the page, but a live district goes on.
    return this.source.clock && mode.isAtEnd ? 'present' : 'past';
  }

  #select(intersection: string, streets: Streets | undefined): void {
    const { node } = streets?.intersections.find(({ id }) => id === intersection) ?? {};
    this.selection.value = { intersection, node };
  }

  #showStep(atMs: number): void {
    this.mode.value = { kind: 'still', atMs };
    this.#updateFrame();
    this.#throttledFrame.value = this.#playbackFrame.value;
  }

  #setMode(mode: PlaybackMode): void {
    this.replay.close();
    this.mode.value = mode;
    // An in-browser simulation is paused while the user views the past.
    this.source.clock?.setSpeed(mode.kind === 'live' ? this.speed.value : 0);
    this.#isStale = true;
  }

  #onAnimationFrame = (nowMs: number): void => {
    if (this.#isClosed) return;
    requestAnimationFrame(this.#onAnimationFrame);
    const elapsedMs = Math.min(250, nowMs - this.#lastAnimationFrameMs);
    this.#lastAnimationFrameMs = nowMs;
    this.replay.advance(elapsedMs);
    const { value: mode } = this.mode;
    if (mode.kind === 'replay') {
      const atMs = mode.atMs + elapsedMs * this.speed.value;
      if (atMs >= this.endMs) this.goLive();
      else this.#setMode({ kind: 'replay', atMs });
    }
    if (this.#isStale) this.#updateFrame();
    const isDue =
      nowMs - this.#throttledAtMs >= THROTTLE_INTERVAL_MS || this.mode.value.kind === 'still';
    if (isDue && this.#throttledFrame.value !== this.#playbackFrame.value) {
      this.#throttledAtMs = nowMs;
      this.#throttledFrame.value = this.#playbackFrame.value;
    }
  };

  #updateFrame(): void {
    const history = this.#history;
    if (!history) return;
    this.#isStale = false;
    const { value: mode } = this.mode;
    const step = this.replay.step;
    if (step) {
      const { atMs: t, district } = step;
      if (this.#playbackFrame.value?.district !== district)
        this.#playbackFrame.value = { t, district, history, isLive: false };
      return;
    }
    const isLive = mode.kind === 'live';
    // A simulation needs some time to reach the position of a shared link.
    const t = isLive ? this.endMs : Math.min(mode.atMs, this.endMs);
    this.#playbackFrame.value = { t, district: history.at(t), history, isLive };
  }
}

/**
 * True if the step button stops at this journal line. Routine lines about messages, detectors,
 * traffic, arrivals, clock synchronisation and leases are skipped.
 */
const isStepTarget = (line: JournalLine): boolean => {
  if (/^(said|heard|log|activity|roads|traffic|timeBase)$/.test(line.kind)) return false;
  return line.kind !== 'fact' || !/^(timekeeper|lease|arrivals)\./.test(line.event.type);
};

export interface PaneProps {
  readonly model: ViewModel;
}
