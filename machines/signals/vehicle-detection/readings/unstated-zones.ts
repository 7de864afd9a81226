/**
 * Finds the stop-line loops that behave like long zones, although they state no length, and gives
 * them a presumed one. Pure helper functions for `arrivals.ts`.
 *
 * When a queue gets green, a short loop counts its first vehicles one by one. A long zone stays
 * occupied until the queue has gained speed or has left. A short loop before a blocked exit looks the
 * same, so the earlier greens of the loop decide. Without any, it is taken for a zone: that mistake
 * wastes at most a maximum green, whereas the opposite one cuts off a moving queue in every cycle.
 */
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';

export interface QueueStart {
  readonly loop: string;
  /** Time for which the lane has had a protected green, including the amber after it. */
  readonly greenS: number;
  /** Vehicles counted in this green, or null if it began without a queue or has been judged. */
  readonly counted: number | null;
  /** True if a turn of the lane has had to yield in this green, which may have stopped the queue. */
  readonly hasYielded?: boolean;
  /** The greens that looked like those of a long zone, less those that looked like a short loop's. */
  readonly evidence: number;
  readonly isReported?: true;
}

/** In this time, a short loop counts this many vehicles of a queue. */
const SHORT_LOOP = { withinS: 7, vehicles: 3 };
/** In this time of green, a short loop counts the first vehicle. It is less than `STUCK_AFTER_S`. */
const FIRST_COUNT_S = 4;
/** The evidence stays within this range, and a loop is reported at its upper end. */
const EVIDENCE = { min: -3, max: 5 };
/** The usual length of a stop-line zone: 50 ft. */
const PRESUMED_LENGTH_M = 15;

const REASON =
  'the loop stays occupied under a moving queue, so it is taken for a long zone that undercounts; state its length with lengthM in the wiring, or with --detector-length for greenwave ntcip';

/** Returns the state after one sensor update. `read` has the readings of the working sensors. */
export const trackQueueStarts = (
  previous: readonly QueueStart[],
  read: SensorFrame,
  lamps: Lamps,
): QueueStart[] => {
  const before = new Map(previous.map((one) => [one.loop, one]));
  const stated = new Set(read.lengths?.map(({ loop }) => loop));
  const working = read.readings.flatMap((one) => {
    if (one.kind !== 'loop' || one.place !== 'stopLine' || stated.has(one.loop)) return [];
    const start = before.get(one.loop) ?? { loop: one.loop, greenS: 0, counted: null, evidence: 0 };
    return trackStart(start, one, { lamps, stepS: read.stepS });
  });
  // A loop keeps its evidence while it is faulty, as a zone is under a long queue.
  const absent = previous
    .filter(({ loop }) => !stated.has(loop) && !working.some((one) => one.loop === loop))
    .map((one) => ({ ...one, greenS: 0, counted: null }));
  return [...working, ...absent];
};

const isPresumedZone = ({ evidence, counted, greenS }: QueueStart): boolean =>
  evidence > 0 || (evidence === 0 && counted === 0 && greenS >= FIRST_COUNT_S);

/** Adds a length for each loop that is taken for a long zone. */
export const addPresumedLengths = <Frame extends SensorFrame>(
  frame: Frame,
  starts: readonly QueueStart[],
): Frame => {
  const presumed = starts
    .filter(isPresumedZone)
    .map(({ loop }) => ({ loop, lengthM: PRESUMED_LENGTH_M }));
  return presumed.length > 0
    ? { ...frame, lengths: [...(frame.lengths ?? []), ...presumed] }
    : frame;
};

const trackStart = (
  start: QueueStart,
  { groups, passed, gapS }: LoopReading,
  { lamps, stepS }: { readonly lamps: Lamps; readonly stepS: number },
): QueueStart => {
  // A green that ends on a moving queue lets the zone clear only during amber.
  const mayGo = (group: string) =>
    lamps[group] === 'green' || (lamps[group] === 'amber' && start.greenS > 0);
  if (!groups.some(mayGo) || !groups.every((group) => mayGo(group) || isGreen(lamps[group])))
    return { ...start, greenS: 0, counted: gapS === 0 ? 0 : null, hasYielded: false };
  if (start.counted === null) return start;
  const [greenS, counted] = [start.greenS + stepS, start.counted + passed];
  const hasYielded = start.hasYielded || !groups.every(mayGo);
  if (greenS <= SHORT_LOOP.withinS || counted === 0)
    return { ...start, greenS, counted, hasYielded };
  const change =
    start.counted === 0 ? Number(!hasYielded) : counted >= SHORT_LOOP.vehicles ? -1 : 0;
  const evidence = Math.min(EVIDENCE.max, Math.max(EVIDENCE.min, start.evidence + change));
  return {
    ...start,
    greenS,
    counted: null,
    evidence,
    ...(evidence === EVIDENCE.max && { isReported: true }),
  };
};

/** Returns an event for each loop that has just reached the evidence for a report. */
export const listUndercountEvents = (
  before: readonly QueueStart[],
  now: readonly QueueStart[],
): Emitted[] =>
  now
    .filter(
      ({ loop, isReported }) =>
        isReported && !before.some((one) => one.loop === loop && one.isReported),
    )
    .map(({ loop }) => ({ type: 'sensors.undercounting', sensor: loop, reason: REASON }));
