/**
 * Converts the changes between two polls into log events. Their parameters are the controller's own
 * phase, overlap and detector numbers, whatever the district file calls them.
 */
import * as codes from '../../../formats/event-log/event-codes.ts';
import type { GapMarker } from '../../../formats/event-log/log-gaps.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import type { Configuration, Overlap, Phase } from '../controller/configuration.ts';
import { PREEMPT_STATE } from '../controller/objects.ts';
import type { Numbers, Status } from '../controller/status.ts';

/** Further codes of the Indiana enumerations, which only a NEMA controller produces. */
const [HOLD_ON, HOLD_OFF, OMIT_ON, OMIT_OFF] = [41, 42, 46, 47];
const OVERLAP_GREEN = 61;
const OVERLAP_YELLOW = 63;
const OVERLAP_RED_CLEARANCE = 64;
const OVERLAP_OFF = 65;
const DETECTOR_OTHER_FAULT = 84;
const PREEMPT_TRACK_CLEARANCE = 106;
const PREEMPT_MAX_PRESENCE = 110;

/** After a longer gap between two polls, changes cannot be timed and are not logged. */
export const GAP_MS_MAX = 2_000;

/** The termination events by their bit in `ringStatus`. */
const TERMINATIONS = [
  [1 << 3, codes.GAP_OUT],
  [1 << 4, codes.MAX_OUT],
  [1 << 5, codes.FORCE_OFF],
] as const;

const PREEMPT_EVENTS = new Map<number | undefined, number>([
  [PREEMPT_STATE.entryStarted, codes.PREEMPT_ENTRY],
  [PREEMPT_STATE.trackService, PREEMPT_TRACK_CLEARANCE],
  [PREEMPT_STATE.dwell, codes.PREEMPT_DWELL],
  [PREEMPT_STATE.exitStarted, codes.PREEMPT_EXIT],
  [PREEMPT_STATE.maxPresence, PREEMPT_MAX_PRESENCE],
]);

/** The intervals of a phase in their order, and the events with which each begins. */
const [OFF, GREEN, YELLOW, RED_CLEARANCE] = [0, 1, 2, 3];
const INTERVAL_EVENTS = [
  [codes.RED_CLEARANCE_END, codes.PHASE_OFF],
  [codes.PHASE_ON, codes.GREEN],
  [codes.GREEN_END, codes.YELLOW],
  [codes.YELLOW_END, codes.RED],
];

type Change = readonly [code: number, parameter: number];

export class StatusEvents {
  readonly #phases: readonly Phase[];
  readonly #intervals = new Map<number, { interval: number; sinceMs: number }>();
  readonly #overlaps: readonly Overlap[];
  /** The overlaps that are timing their red clearance. */
  readonly #clearing = new Set<number>();
  readonly #gaps: GapMarker;
  #previous: Status | undefined;

  constructor({ phases, overlaps }: Configuration, gaps: GapMarker) {
    this.#gaps = gaps;
    this.#overlaps = overlaps;
    this.#phases = phases;
  }

  /** Returns the events since the previous status, timed on the clock of the status. */
  update(status: Status): CabinetEvent[] {
    const previous = this.#previous;
    if (!previous || status.atMs - previous.atMs > GAP_MS_MAX) {
      const marker = this.interrupt();
      this.#previous = status;
      this.#intervals.clear();
      this.#clearing.clear();
      for (const phase of this.#phases) this.#advance(phase, status);
      return marker;
    }
    this.#previous = status;
    const changes = [
      ...this.#phases.flatMap((phase) => this.#advance(phase, status)),
      ...this.#overlaps.flatMap((overlap) => this.#clearOverlap(overlap, previous, status)),
      ...findMaskChanges(previous, status),
      ...findPreemptChanges(previous, status),
      ...findValueChange(codes.FLASH_CHANGE, previous.flashStatus, status.flashStatus),
      ...findValueChange(codes.PATTERN_CHANGE, previous.pattern, status.pattern),
    ];
    const at = (previous.atMs + status.atMs) / 2;
    return [
      ...this.#gaps.end(previous.atMs),
      ...changes.map(([code, parameter]) => ({ at, code, parameter })),
    ];
  }

  /** Marks the start of a gap at the last status. */
  interrupt(): CabinetEvent[] {
    const previous = this.#previous;
    this.#previous = undefined;
    return previous ? this.#gaps.start(previous.atMs) : [];
  }

  /** The MIB has no status for an overlap's red clearance, which lasts as long as its phase's. */
  #clearOverlap({ number, included }: Overlap, previous: Status, status: Status): Change[] {
    const changes: Change[] = [];
    if (previous.overlapYellows.includes(number) && !status.overlapYellows.includes(number)) {
      changes.push([OVERLAP_RED_CLEARANCE, number]);
      this.#clearing.add(number);
    }
    const isClearing = (phase: number) => this.#intervals.get(phase)?.interval === RED_CLEARANCE;
    if (!this.#clearing.has(number) || included.some(isClearing)) return changes;
    this.#clearing.delete(number);
    return [...changes, [OVERLAP_OFF, number]];
  }

  #advance(phase: Phase, status: Status): Change[] {
    const { number } = phase;
    const before = this.#intervals.get(number);
    const interval = findInterval(phase, status, before);
    if (interval === before?.interval) return [];
    this.#intervals.set(number, { interval, sinceMs: status.atMs });
    if (!before) return [];
    const ringState = status.ringStates[phase.ring - 1] ?? 0;
    const events = TERMINATIONS.flatMap(([bit, code]): number[] =>
      before.interval === GREEN && interval === YELLOW && ringState & bit ? [code] : [],
    );
    // An interval may be too short for a poll to see it, as a red clearance of 0 s is. A green that
    // ends without yellow, as in a fault, logs only its end.
    for (let k = before.interval; k !== interval;) {
      k = (k + 1) % INTERVAL_EVENTS.length;
      if (k === YELLOW && interval !== YELLOW) {
        return [
          [codes.GREEN_END, number],
          [codes.PHASE_OFF, number],
        ];
      }
      events.push(...(INTERVAL_EVENTS[k] ?? []));
    }
    return events.map((code) => [code, number]);
  }
}

const findInterval = (
  { number, redClearS }: Phase,
  { greens, yellows, active, atMs, missing }: Status,
  before: { interval: number; sinceMs: number } | undefined,
): number => {
  if (yellows.includes(number)) return YELLOW;
  if (greens.includes(number)) return GREEN;
  if (before?.interval !== YELLOW && before?.interval !== RED_CLEARANCE) return OFF;
  if (!missing.includes('phaseStatusGroupPhaseOns')) {
    return active.includes(number) ? RED_CLEARANCE : OFF;
  }
  const sinceMs = before.interval === YELLOW ? atMs : before.sinceMs;
  return atMs - sinceMs < (redClearS ?? 0) * 1000 ? RED_CLEARANCE : OFF;
};

const findMaskChanges = (previous: Status, status: Status): Change[] => {
  const added = (code: number, select: (one: Status) => Numbers, [from, to] = [previous, status]) =>
    select(to).flatMap((n): Change[] => (select(from).includes(n) ? [] : [[code, n]]));
  const removed = (code: number, select: (one: Status) => Numbers) =>
    added(code, select, [status, previous]);
  // A walk may start so soon after the press of a button that no poll sees the call.
  const isPressed = status.buttons.some((button) => !previous.buttons.includes(button));
  const unseenCalls = isPressed ? added(codes.PEDESTRIAN_CALL, (one) => one.walks) : [];
  return [
    ...unseenCalls.filter(([, phase]) => !previous.pedCalls.includes(phase)),
    // A recycled walk may follow its clearance before any poll sees don't walk.
    ...added(codes.DONT_WALK, (one) => one.walks).filter(([, n]) => previous.pedClears.includes(n)),
    ...added(codes.WALK, (one) => one.walks),
    ...added(codes.PEDESTRIAN_CLEARANCE, (one) => one.pedClears),
    ...removed(codes.DONT_WALK, (one) => [...new Set([...one.walks, ...one.pedClears])]),
    ...added(codes.PHASE_CALL, (one) => one.vehicleCalls),
    ...removed(codes.PHASE_CALL_END, (one) => one.vehicleCalls),
    ...added(codes.PEDESTRIAN_CALL, (one) => one.pedCalls),
    ...added(OVERLAP_GREEN, (one) => one.overlapGreens),
    ...added(OVERLAP_YELLOW, (one) => one.overlapYellows),
    ...added(HOLD_ON, (one) => one.controls.hold),
    ...removed(HOLD_OFF, (one) => one.controls.hold),
    ...added(OMIT_ON, (one) => one.controls.omit),
    ...removed(OMIT_OFF, (one) => one.controls.omit),
    ...added(codes.DETECTOR_ON, (one) => one.detectors),
    ...removed(codes.DETECTOR_OFF, (one) => one.detectors),
    ...added(DETECTOR_OTHER_FAULT, (one) => one.failedDetectors),
    ...removed(codes.DETECTOR_RESTORED, (one) => one.failedDetectors),
    ...added(codes.PEDESTRIAN_DETECTOR_ON, (one) => one.buttons),
    ...removed(codes.PEDESTRIAN_DETECTOR_OFF, (one) => one.buttons),
  ];
};

const isCalled = (state: number): boolean =>
  state !== PREEMPT_STATE.notActive && state !== PREEMPT_STATE.exitStarted;

const findPreemptChanges = (previous: Status, { preemptStates }: Status): Change[] =>
  preemptStates.flatMap((state, k) => {
    const before = previous.preemptStates[k];
    if (state === before || state === undefined || before === undefined) return [];
    const input = isCalled(state) ? codes.PREEMPT_CALL : codes.PREEMPT_END;
    return [isCalled(state) === isCalled(before) ? undefined : input, PREEMPT_EVENTS.get(state)]
      .filter((code) => code !== undefined)
      .map((code): Change => [code, k + 1]);
  });

const findValueChange = (code: number, before?: number, value?: number): Change[] =>
  value === before || value === undefined || value < 0 || value > 255 ? [] : [[code, value]];
