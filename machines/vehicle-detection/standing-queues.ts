/**
 * Follows the queue at each stop-line loop until a gap ends it, to protect saturated lanes under
 * adaptive control. Pure helper functions for `arrivals.ts`.
 *
 * Loops count only the front of a long queue. The planner therefore expects every queue to clear
 * soon, and loses capacity to frequent stage changes. Two rules limit that loss by what the program
 * would do. A long queue that still discharges keeps its green for as long as the program would give
 * it. Where stage changes are slow, the program runs until the loops have shown spare capacity,
 * because a program near capacity never clears the queues that it takes over.
 *
 * Rejected alternatives: assuming more vehicles the longer a queue stands, which only moved the delay
 * between approaches; greens longer than the program's, which increased it; and falling back at any
 * intersection with an underserved lane, which increased delay where the program was overloaded.
 */
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { hasSlowChanges } from '../intersection-model/slow-changes.ts';
import { COVERED_OCCUPANCY } from './loop-counts.ts';
import type { EstimatorState } from './traffic-estimate.ts';

export interface StandingQueues {
  readonly queues: readonly StandingQueue[];
  /** Time without a saturated lane. Only set where adaptive control needs spare capacity. */
  readonly spareS?: number;
}

interface StandingQueue {
  readonly loop: string;
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  /** The time since the queue formed. */
  readonly ageS: number;
  /** The departures in the current green, and the time since the last of them. */
  readonly discharged: number;
  readonly stalledS: number;
}

export const initialStandingQueues: StandingQueues = { queues: [] };

/** A longer gap ends a queue. It spans one missed or slow vehicle. */
const GAP_S = 4.5;
/** A queue discharges if this many vehicles have left in this green, the last one this recently. */
const DISCHARGING = { vehicles: 2, withinS: 5 };
/** A younger queue is left to the planner. Holding every green added a tenth to moderate delays. */
const LONG_AFTER_S = 70;
/** A queue of this age has outlasted a green, because nobody waits at red for more than 180 s. */
const SATURATED_AFTER_S = 200;
/** A stage change is slow if it takes more than twice as long as advance loops see ahead. */
const SLOW_INTERGREEN_S = 10;
/** This time without a saturated lane shows spare capacity. */
const SPARE_AFTER_S = 900;

/** True until the loops have shown spare capacity. */
export const lacksSpareCapacity = ({ spareS = SPARE_AFTER_S }: StandingQueues): boolean =>
  spareS < SPARE_AFTER_S;

/** Returns the state after one sensor update. */
export const updateStandingQueues = (
  intersection: Intersection,
  previous: StandingQueues,
  {
    read: { sensing, readings, stepS, requestedStage },
    lamps,
  }: { read: SensorFrame; lamps: Lamps },
): StandingQueues => {
  const { control = 'adaptive' } = intersection;
  if (control !== 'adaptive' || requestedStage !== undefined) return initialStandingQueues;
  const queues = readings.flatMap((reading) => {
    if (reading.kind !== 'loop' || reading.place !== 'stopLine') return [];
    const queue = previous.queues.find(({ loop }) => loop === reading.loop);
    const hasGreen = reading.groups.some((group) => isGreen(lamps[group]));
    return advanceQueue(queue, reading, { hasGreen, stepS }) ?? [];
  });
  if (sensing !== 'loops' || !needsSpareCapacity(intersection)) return { queues };
  const isSaturated = queues.some(({ ageS }) => ageS >= SATURATED_AFTER_S);
  const spareS = isSaturated ? 0 : (previous.spareS ?? 0) + stepS;
  return { queues, spareS: Math.min(spareS, SPARE_AFTER_S) };
};

/** True if an intersection has a fixed-time program and slow stage changes. */
const needsSpareCapacity = (intersection: Intersection): boolean => {
  const [program] = intersection.programs ?? [];
  if (!program?.timetable || program.actuated) return false;
  return hasSlowChanges(intersection, SLOW_INTERGREEN_S);
};

/** A queue forms when a vehicle stops on the loop at red. Returns undefined without a queue. */
const advanceQueue = (
  queue: StandingQueue | undefined,
  { loop, lanes, groups, occupancy, passed, gapS }: LoopReading,
  { hasGreen, stepS }: { hasGreen: boolean; stepS: number },
): StandingQueue | undefined => {
  if (!queue) {
    if (hasGreen || occupancy < COVERED_OCCUPANCY) return undefined;
    return { loop, lanes, groups, ageS: 0, discharged: 0, stalledS: 0 };
  }
  if (occupancy === 0 && gapS > GAP_S) return undefined;
  const aged = { ...queue, ageS: queue.ageS + stepS };
  if (!hasGreen) return { ...aged, discharged: 0, stalledS: 0 };
  return {
    ...aged,
    discharged: queue.discharged + passed,
    stalledS: passed > 0 ? 0 : queue.stalledS + stepS,
  };
};

/** Returns the green signal groups that are discharging a long queue. */
export const findDischargingGroups = (
  { queues }: StandingQueues,
  { groups: states }: EstimatorState,
): EstimatorState['groups'] => {
  const discharging = queues.flatMap(({ groups, ageS, discharged, stalledS }) =>
    ageS >= LONG_AFTER_S && discharged >= DISCHARGING.vehicles && stalledS < DISCHARGING.withinS
      ? groups
      : [],
  );
  return states.filter(({ group, greenS }) => greenS > 0 && discharging.includes(group));
};
