/**
 * Forecasts the signals of an intersection that follows a plan or a program. The current state
 * determines the future signals apart from three uncertainties: cluster time, the end of a
 * preemption, and vehicles still inside the intersection. The forecast runs several rollouts with
 * different assumptions about these. The bounds are the earliest and latest times over all
 * rollouts.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import { type Call, standingPreemption } from '../signal-control/preemption-calls.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/sensor-control.ts';
import { splitsOf } from '../signal-control/splits.ts';
import { litSpans, type NextGreen, nextGreens } from './lit-spans.ts';
import { type Assumptions, plannedCourse } from './planned-course.ts';
import type { Change, Changes, Situation } from './situation.ts';

/** Assumed maximum change in the estimate of cluster time, in milliseconds. */
const OFFSET_MS = 50;
/** Assumed duration of a preemption without an end time: one day, in milliseconds. */
const ENDLESS_MS = 86_400_000;
/**
 * Typical and maximum time by which a preemption green outlasts its call, in multiples of
 * `sequenceLeadMs`.
 */
const HELD_LEADS = { likely: 2, max: 3 };
/**
 * Probability, in percent, that the likely time of a change is correct during a preemption. The
 * value is an assumption, because callers may cancel a call early.
 */
const PREEMPTED_CONFIDENCE = 50;
/**
 * Probability, in percent, that the likely time of a change is correct when vehicles inside the
 * intersection can delay greens. In SUMO it was 82 in the congested cologne1 scenario, 97 in
 * ingolstadt7 and 100 in cologne8.
 */
const DELAYED_CONFIDENCE = 90;
/** A forecast range up to this length is treated as an exact time. In milliseconds. */
const SAME_MS = 2000;

export const plannedChanges = (
  situation: Situation,
  at: number,
): ((group: Intersection['groups'][number]) => Changes) => {
  const { intersection, own, offsetMs, calls, expected, timing } = situation;
  // Simulate two cycles: each signal group turns green within the first, and that green ends within
  // the second.
  const count = 2 * (own ? own.steps.length : splitsOf(situation).length) + 2;
  const play = (assumptions: Partial<Assumptions>, shiftMs = 0) => {
    const shifted = { ...situation, offsetMs: offsetMs === null ? null : offsetMs + shiftMs };
    const usual = {
      atMs: at,
      heldUntilMs: afterCall(HELD_LEADS.likely),
      length: 'planned',
      delayMs: 0,
    } as const;
    return nextGreens(
      litSpans(intersection, plannedCourse(shifted, { ...usual, ...assumptions }, count)),
      at,
    );
  };
  const afterCall =
    (leads: number) =>
    ({ untilMs }: Call) =>
      (untilMs ?? at + ENDLESS_MS) + leads * timing.sequenceLeadMs;
  const isCalled = standingPreemption(calls, at) !== undefined;
  // A program that runs exactly as timed never delays a green for vehicles inside the intersection.
  const delayMs = expected && !own ? GREEN_DELAY_MS_MAX : 0;
  const likely = play({});
  const plays = [
    likely,
    ...(isCalled
      ? [
          play({ length: 'min', heldUntilMs: () => 0 }),
          play({ length: 'max', heldUntilMs: afterCall(HELD_LEADS.max), delayMs }),
        ]
      : [play({}, OFFSET_MS), play({}, -OFFSET_MS)]),
    ...(delayMs > 0 ? [play({ delayMs })] : []),
  ];
  const confidence = isCalled ? PREEMPTED_CONFIDENCE : delayMs > 0 ? DELAYED_CONFIDENCE : 100;
  return ({ id }) => {
    const among = (what: keyof NextGreen): Change | null => {
      const likelyMs = likely.get(id)?.[what];
      if (likelyMs === undefined) return null;
      const instants = plays.map((one) => one.get(id)?.[what]);
      const known = instants.filter((instant) => instant !== undefined);
      const latestMs = Math.max(...known);
      const earliestMs = Math.min(...known);
      const isEndless = latestMs >= at + ENDLESS_MS || known.length < instants.length;
      return {
        earliestMs,
        latestMs: isEndless ? null : latestMs,
        likelyMs: likelyMs >= at + ENDLESS_MS ? null : likelyMs,
        confidence: !isEndless && latestMs - earliestMs <= SAME_MS ? 100 : confidence,
      };
    };
    return { start: among('fromMs'), end: among('untilMs') };
  };
};
