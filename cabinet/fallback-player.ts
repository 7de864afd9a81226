/**
 * Holds the fallback cycle of a lamp driver, and decides when it plays. The cycle is kept in memory
 * only, so a driver that starts without a node flashes. It supplies target states and nothing else:
 * the signal heads and the safety checker apply to them as to a node's sequences.
 *
 * A running node replaces its sequence before the last green ends. A sequence without any green left
 * therefore means that the node has crashed, hangs or was stopped. The player then runs the bridge
 * that came with the sequence, if any, and joins the cycle as soon as the rules allow.
 *
 * The cycle only continues a node's sequences. It never supplies the first green after a start-up or
 * a flash, because the driver does not know which stage must get it (MUTCD 4G.04).
 */
import type {
  Bridge,
  FallbackCycle,
  LampsFallback,
  LampsSequence,
  Timeline,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import {
  buildCycleTimelines,
  type Cycle,
  checkJoin,
  computeRedEnds,
  type Join,
  validateCycle,
} from './cycle-timelines.ts';
import type { SignalHeads } from './heads.ts';
import { validateSchedules } from './rules/check-sequence.ts';
import { hasOnlyRedLeft } from './rules/timeline.ts';

/** How long the lamps stay red for the first sequence of a node that starts from all-red. */
const TAKEOVER_RED_MS = 5_000;
/** Interval between attempts to join the cycle while an intergreen or a minimum red forbids it. */
const JOIN_RETRY_MS = 250;

interface Armed {
  readonly intersection: Intersection;
  readonly incarnation: number;
  readonly cycle: Cycle;
}

/** The lamps and the timelines of a driver in normal operation. */
interface Situation {
  /** True if the driver has accepted a sequence since its last start-up all-red interval began. */
  readonly hasSequence: boolean;
  readonly heads: SignalHeads;
  readonly timelines: ReadonlyMap<string, Timeline>;
  readonly nowMs: number;
  /** True if the timelines and all clearances are over. */
  readonly isIdle: boolean;
}

const serialise = ({ cycleMs, timelines }: FallbackCycle) => JSON.stringify([cycleMs, timelines]);
const isSameCycle = (before: FallbackCycle | undefined, cycle: FallbackCycle): boolean =>
  before !== undefined && serialise(before) === serialise(cycle);

export class FallbackPlayer {
  readonly #report: (message: string) => void;
  #armed: Armed | undefined;
  #bridge: Bridge | undefined;
  /** What the lamps follow instead of a node. A newly armed cycle does not change it. */
  #playing: 'bridge' | (Armed & { readonly join: Join }) | undefined;
  /** Set while a node starts from all-red. Its deadline starts when all greens have cleared. */
  #takeover: { untilMs?: number } | undefined;
  #retryMs: number | undefined;
  /** True once the node has missed a deadline, so that it no longer knows what the lamps show. */
  #isNodeBehind = false;

  constructor(report: (message: string) => void) {
    this.#report = report;
  }

  get state(): 'armed' | 'playing' | undefined {
    return this.#armed && (this.#playing ? 'playing' : 'armed');
  }

  /** True if lamps without a sequence must stay red instead of flashing. */
  holdsRed({ hasSequence }: Pick<Situation, 'hasSequence'>): boolean {
    return (this.#armed !== undefined && hasSequence) || this.#takeover !== undefined;
  }

  get deadlineMs(): number | undefined {
    return this.#takeover?.untilMs ?? this.#retryMs;
  }

  /**
   * Replaces or withdraws the cycle. Returns the reason for a rejection, which also withdraws it.
   * Playing ends, unless the node sends a valid cycle and `continues` from the running stage.
   */
  replace(
    intersection: Intersection,
    { incarnation, cycle, continues }: Pick<LampsFallback, 'incarnation' | 'cycle' | 'continues'>,
  ): string | undefined {
    const before = this.#armed;
    const refused = cycle && this.#validate(intersection, cycle);
    const originMs = cycle?.originMs ?? before?.cycle.originMs ?? 0;
    const armed = cycle && { intersection, incarnation, cycle: { ...cycle, originMs } };
    this.#armed = refused === undefined ? armed : undefined;
    if (this.#armed && continues) {
      this.#takeover = undefined;
      // The bridge must not shift a cycle that it was not planned for.
      if (this.#bridge && !isSameCycle(before?.cycle, this.#armed.cycle))
        this.#bridge = this.#bridge.timelines && { timelines: this.#bridge.timelines };
      return undefined;
    }
    const isNewNode = (before ?? cycle) !== undefined && before?.incarnation !== incarnation;
    if (isNewNode || this.#isNodeBehind) this.#takeover = {};
    this.#stop();
    return refused;
  }

  #validate(intersection: Intersection, cycle: FallbackCycle): string | undefined {
    if (isShared(intersection)) return 'a shared intersection cannot have a fallback cycle';
    return isSameCycle(this.#armed?.cycle, cycle) ? undefined : validateCycle(intersection, cycle);
  }

  #stop(): void {
    this.#playing = undefined;
    this.#isNodeBehind = false;
    this.#bridge = undefined;
    this.#retryMs = undefined;
  }

  disarm(): void {
    this.#armed = undefined;
    this.#takeover = undefined;
    this.#stop();
  }

  /** Returns why a sequence is outdated: a node that has hung builds on greens that were never shown. */
  checkSequence({ incarnation, resumes }: Pick<LampsSequence, 'incarnation' | 'resumes'>) {
    const isOutdated = this.#isNodeBehind && this.#armed?.incarnation === incarnation && !resumes;
    return isOutdated ? 'the node has missed a deadline: the fallback cycle takes over' : undefined;
  }

  onLateSequence(incarnation: number): void {
    if (this.#armed?.incarnation === incarnation) this.#isNodeBehind = true;
  }

  /** Another incarnation may not know of the cycle, and would then never withdraw it. */
  onSequence({ incarnation, bridge }: Pick<LampsSequence, 'incarnation' | 'bridge'>): void {
    const before = this.#armed;
    this.disarm();
    if (before?.incarnation === incarnation) this.#armed = before;
    this.#bridge = bridge;
  }

  onDisconnect(incarnation: number): void {
    if (this.#armed?.incarnation === incarnation) this.#takeover = undefined;
  }

  /** Returns the timelines of the bridge or the cycle, if it starts now. */
  advance(situation: Situation): Map<string, Timeline> | undefined {
    const { heads, timelines, nowMs, isIdle, hasSequence } = situation;
    this.#retryMs = undefined;
    if (this.#takeover) {
      if (isIdle) this.#takeover.untilMs ??= nowMs + TAKEOVER_RED_MS;
      if (nowMs < (this.#takeover.untilMs ?? Number.POSITIVE_INFINITY)) return undefined;
      this.#takeover = undefined;
    }
    const armed = this.#armed;
    if (!armed || !hasSequence || typeof this.#playing === 'object') return undefined;
    const remaining = [...timelines.values()];
    const hasGreenLeft = remaining.some((steps) =>
      steps.some(({ lamp, untilMs }) => untilMs > nowMs && lamp !== 'red' && lamp !== 'amber'),
    );
    if (hasGreenLeft) return undefined;
    this.#isNodeBehind = true;
    const bridge = this.#playing ? undefined : this.#startBridge(situation);
    if (bridge) return bridge;
    const isAllRed =
      remaining.every((steps) => hasOnlyRedLeft(steps, nowMs)) &&
      Object.values(heads.lamps()).every((lamp) => lamp === 'red');
    return isAllRed ? this.#join(armed, situation) : undefined;
  }

  /** Checks the bridge like any sequence. Without a valid one, the lamps join the cycle directly. */
  #startBridge({ heads, nowMs }: Situation): Map<string, Timeline> | undefined {
    const timelines = this.#bridge?.timelines;
    if (!timelines) return undefined;
    const schedules = heads.buildSchedules(timelines, new Map(), nowMs);
    const refused = schedules.every(({ isCommanded }) => isCommanded)
      ? validateSchedules(heads, schedules, heads.startTiming(nowMs))
      : 'a signal group is missing';
    if (refused === undefined) {
      this.#playing = 'bridge';
      return new Map(schedules.map(({ group, timeline = [] }) => [group.id, timeline]));
    }
    this.#report(`skipped the bridge to the fallback cycle: ${refused}`);
    this.#bridge = undefined;
    return undefined;
  }

  #join(armed: Armed, { heads, nowMs }: Situation): Map<string, Timeline> | undefined {
    const cycle = { ...armed.cycle, originMs: this.#bridge?.originMs ?? armed.cycle.originMs };
    const result = checkJoin(armed.intersection, heads, cycle, nowMs);
    if ('refused' in result) {
      this.#retryMs = nowMs + JOIN_RETRY_MS;
      const redEnds = computeRedEnds(armed.intersection, heads, nowMs);
      if (!heads.isSettled(nowMs) || redEnds.some(({ atMs }) => atMs > nowMs)) return undefined;
      this.#report(`the fallback cycle cannot start: ${result.refused}`);
      this.disarm();
      return undefined;
    }
    this.#bridge = undefined;
    this.#playing = { ...armed, cycle, join: result.join };
    return this.buildTimelines(nowMs);
  }

  /** Returns the timelines to execute, or undefined if the cycle is not playing. */
  buildTimelines(nowMs: number): Map<string, Timeline> | undefined {
    if (typeof this.#playing !== 'object') return undefined;
    const { intersection, cycle, join } = this.#playing;
    return new Map(Object.entries(buildCycleTimelines(intersection.groups, cycle, join, nowMs)));
  }
}
