/**
 * Finds the stop-line loops that behave like long zones, although they state no length. Control never
 * acts on this suspicion, because a short loop before a blocked exit looks the same. Pure helper
 * functions for `arrivals.ts`.
 *
 * When a queue gets green, a short loop counts its first vehicles one by one. A long zone stays
 * occupied until the queue has gained speed or has left.
 */
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Emitted } from '../../../../protocol/cluster/event.ts';

export interface QueueStart {
  readonly loop: string;
  /** Time for which the lane has had a protected green, including the amber after it. */
  readonly greenS: number;
  /** Vehicles counted in this green, or null if it began without a queue or has been judged. */
  readonly counted: number | null;
  /** The greens that looked like those of a long zone, less those that looked like a short loop's. */
  readonly evidence: number;
}

/** In this time, a short loop counts this many vehicles of a queue. */
const SHORT_LOOP = { withinS: 7, vehicles: 3 };
/** The evidence at which a loop is reported. */
const EVIDENCE_MIN = 5;

const REASON =
  'the loop stays occupied under a moving queue, so it seems to be a long zone that undercounts; state its length with lengthM in the wiring, or with --detector-length for greenwave ntcip';

/** Returns the state after one sensor update. `read` has the readings of the working sensors. */
export const trackQueueStarts = (
  previous: readonly QueueStart[],
  read: SensorFrame,
  lamps: Lamps,
): QueueStart[] => {
  const before = new Map(previous.map((one) => [one.loop, one]));
  const stated = new Set(read.lengths?.map(({ loop }) => loop));
  const reported = previous.filter(isReported);
  const others = read.readings.flatMap((one) => {
    if (one.kind !== 'loop' || one.place !== 'stopLine' || stated.has(one.loop)) return [];
    const start = before.get(one.loop) ?? { loop: one.loop, greenS: 0, counted: null, evidence: 0 };
    return isReported(start) ? [] : trackStart(start, one, { lamps, stepS: read.stepS });
  });
  return [...reported, ...others];
};

const isReported = ({ evidence }: QueueStart): boolean => evidence >= EVIDENCE_MIN;

const trackStart = (
  start: QueueStart,
  { groups, passed, gapS }: LoopReading,
  { lamps, stepS }: { readonly lamps: Lamps; readonly stepS: number },
): QueueStart => {
  // A green that ends on a moving queue lets the zone clear only during amber.
  const mayGo = (group: string) =>
    lamps[group] === 'green' || (lamps[group] === 'amber' && start.greenS > 0);
  if (!groups.every(mayGo)) return { ...start, greenS: 0, counted: gapS === 0 ? 0 : null };
  if (start.counted === null) return start;
  const [greenS, counted] = [start.greenS + stepS, start.counted + passed];
  if (greenS <= SHORT_LOOP.withinS || counted === 0) return { ...start, greenS, counted };
  const change = start.counted === 0 ? 1 : counted >= SHORT_LOOP.vehicles ? -1 : 0;
  return { ...start, greenS, counted: null, evidence: Math.max(0, start.evidence + change) };
};

/** Returns an event for each loop that has just become suspect. */
export const listUndercountEvents = (
  before: readonly QueueStart[],
  now: readonly QueueStart[],
): Emitted[] =>
  now
    .filter((one) => isReported(one) && !before.includes(one))
    .map(({ loop }) => ({ type: 'sensors.undercounting', sensor: loop, reason: REASON }));
