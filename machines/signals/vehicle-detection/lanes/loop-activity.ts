/**
 * Averages the counts of loop detectors, to find the lanes whose loops do not work. Pure helper
 * functions for `unseen-demand.ts`.
 */
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import { freeSpeedOf, lanesByIdOf } from '../../intersection-model/lane-index.ts';
import {
  CONCURRENT_FACTOR,
  COUNT_DECAY_S,
  EXPECTED_MIN,
  FLOW_MARGIN,
  OBSERVED_S_MIN,
  SILENT_COUNT,
  UNDERCOUNT_SHARE,
} from '../../intersection-model/tuning.ts';
import type { SensedStream } from '../flows/presumed-flows.ts';
import { groupCapacityOf } from '../flows/program-capacity.ts';
import type { Diagnosis } from '../readings/sensor-diagnostics.ts';
import { detectsArrivals, zoneLengthOf } from '../readings/sensor-range.ts';
import { groupByLane } from './lane-track.ts';

/** The observed time, and the vehicles that each loop counted in it. Both decay exponentially. */
export interface LoopActivity {
  readonly observedS: number;
  readonly counts: readonly { readonly loop: string; readonly count: number }[];
}

export const initialLoopActivity: LoopActivity = { observedS: 0, counts: [] };

export interface LoopUpdate {
  /** The frame with its inferred departures, including the readings of failed sensors. */
  readonly frame: SensorFrame;
  readonly diagnosis: Pick<Diagnosis, 'sensors' | 'forced'>;
}

/** One lane with its loops and their counts. */
export interface LoopLane {
  readonly lane: string;
  readonly groups: readonly string[];
  readonly approach: string;
  /** Undefined if the loop has failed or is silent. */
  readonly stopLine: LoopReading | undefined;
  /** Undefined if the lane has none, or if it has failed, is silent or is `near`. */
  readonly advance: LoopReading | undefined;
  /** A working second loop that lies too near the stop line to count arrivals. */
  readonly near: LoopReading | undefined;
  /** Travel time to the stop line from the far end of a long zone, or from the `near` loop. */
  readonly coveredS: number;
  readonly departuresPerS: number;
  /** The lane's share of the count of its advance loop. */
  readonly arrivalsPerS: number;
  /** Departures from all lanes that the advance loop feeds, per lane. */
  readonly fedDeparturesPerS: number;
}

/** Returns the counts after one sensor update. */
export const updateLoopActivity = (
  previous: LoopActivity,
  { frame, diagnosis }: LoopUpdate,
): LoopActivity => {
  const loops = frame.readings.filter((reading) => reading.kind === 'loop');
  if (loops.length === 0) return initialLoopActivity;
  const decay = Math.exp(-frame.stepS / COUNT_DECAY_S);
  const before = new Map(previous.counts.map(({ loop, count }) => [loop, count]));
  const faulty = new Set(diagnosis.sensors.flatMap((one) => (one.fault ? one.sensor : [])));
  const counts = loops.map(({ loop, passed, occupancy }) => {
    // A vehicle that is still on the loop shows that the loop works.
    const count = Math.max((before.get(loop) ?? 0) * decay + passed, occupancy > 0 ? 1 : 0);
    return { loop, count: faulty.has(loop) ? 0 : count };
  });
  return { observedS: previous.observedS * decay + frame.stepS, counts };
};

const toPerS = (count: number, { observedS }: LoopActivity): number =>
  count / Math.max(observedS, OBSERVED_S_MIN);

/** Lists the lanes that have a stop-line loop, except those that an operator has overridden. */
export const listLoopLanes = (
  intersection: Intersection,
  activity: LoopActivity,
  { frame, diagnosis }: LoopUpdate,
): LoopLane[] => {
  if (activity.counts.length === 0) return [];
  const loops = frame.readings.filter((reading) => reading.kind === 'loop');
  const counts = new Map(activity.counts.map(({ loop, count }) => [loop, count]));
  const countOf = ({ loop }: LoopReading) => counts.get(loop) ?? 0;
  const byLane = groupByLane(loops);
  const loopsOf = (lane: string) => byLane.get(lane) ?? [];
  const perLane = (place: LoopReading['place'], lane: string) =>
    sum(loopsOf(lane), (one) =>
      one.place === place ? toPerS(countOf(one), activity) / one.lanes.length : 0,
    );
  const findWorking = (place: LoopReading['place'], lane: string) =>
    loopsOf(lane).find((one) => one.place === place && countOf(one) > SILENT_COUNT);
  const stopLines = loops.filter(({ place }) => place === 'stopLine');
  const failed = (frame.failed ?? []).filter((one) => !one.lanes.includes(one.sensor));
  const excluded = new Set([
    ...diagnosis.forced.flatMap(({ lanes }) => lanes),
    ...frame.readings.flatMap((one) => (one.kind === 'lane' ? one.lanes : [])),
  ]);
  const groupsByLane = new Map(
    [...failed, ...stopLines].flatMap(({ lanes, groups }) =>
      lanes.flatMap((lane) => (excluded.has(lane) ? [] : [[lane, groups] as const])),
    ),
  );
  return [...groupsByLane].map(([lane, groups]) => {
    const fed = loopsOf(lane).find((one) => one.place === 'advance')?.lanes;
    const [stopLine, second] = [findWorking('stopLine', lane), findWorking('advance', lane)];
    const near = second && !detectsArrivals(intersection, second) ? second : undefined;
    const coveredM = Math.max(near?.distanceM ?? 0, stopLine ? zoneLengthOf(frame, stopLine) : 0);
    return {
      lane,
      groups,
      approach: lanesByIdOf(intersection).get(lane)?.approach ?? lane,
      stopLine,
      advance: near ? undefined : second,
      near,
      coveredS: coveredM / freeSpeedOf(intersection, lane),
      departuresPerS: perLane('stopLine', lane),
      arrivalsPerS: perLane('advance', lane),
      fedDeparturesPerS: sum(fed ?? [lane], (one) => perLane('stopLine', one)) / (fed?.length ?? 1),
    };
  });
};

const sum = <T>(items: readonly T[], numberOf: (item: T) => number): number =>
  items.reduce((total, item) => total + numberOf(item), 0);

const sameApproach = (lane: LoopLane, lanes: readonly LoopLane[]): LoopLane[] =>
  lanes.filter(({ approach }) => approach === lane.approach);

/** True if the advance loop is missing, dead or too near, or if many vehicles enter the lane after it. */
export const lacksAdvanceLoop = ({ near, arrivalsPerS, fedDeparturesPerS }: LoopLane): boolean =>
  near !== undefined || arrivalsPerS < UNDERCOUNT_SHARE * fedDeparturesPerS;

/**
 * Returns one stream for each lane. If only the stop-line loop is silent, the lane has the traffic
 * that enters its approach but leaves over no other lane.
 */
export const listLoopStreams = (
  intersection: Intersection,
  activity: LoopActivity,
  lanes: readonly LoopLane[],
): SensedStream[] =>
  lanes.map((one) => {
    const { lane, groups, approach, stopLine } = one;
    const capacityPerS = computeCapacityPerS(intersection, one);
    const saturationMax = stopLine ? undefined : limitSaturation(intersection, one, lanes);
    const isCounted = !stopLine && one.arrivalsPerS > toPerS(SILENT_COUNT, activity);
    return {
      id: `lane ${lane}`,
      groups,
      lanes: [lane],
      approach,
      sensor: stopLine ? 'working' : 'silent',
      capacityPerS,
      saturation: capacityPerS > 0 ? (FLOW_MARGIN * one.departuresPerS) / capacityPerS : 0,
      ...(saturationMax !== undefined && { saturationMax }),
      suspectPerS: FLOW_MARGIN * toPerS(EXPECTED_MIN, activity),
      ...(isCounted && {
        upstreamPerS: FLOW_MARGIN * computeSurplusPerS(sameApproach(one, lanes)),
      }),
    };
  });

const computeCapacityPerS = (intersection: Intersection, { groups }: LoopLane): number => {
  const shares = groups.flatMap(
    (group) => groupCapacityOf(intersection, group)?.displayedShare ?? [],
  );
  return shares.length > 0 ? Math.min(...shares) / HEADWAY_S : 0;
};

/**
 * A silent lane is presumed quiet if the working lanes of its approach and its stages are, because an
 * empty lane is more likely than a failure. Their counts are pooled, since each may have only a few.
 */
const limitSaturation = (
  intersection: Intersection,
  silent: LoopLane,
  lanes: readonly LoopLane[],
) => {
  const concurrent = intersection.stages
    .map(greenGroupsOf)
    .flatMap((lit) => (silent.groups.some((group) => lit.includes(group)) ? lit : []));
  const related = lanes.filter(
    ({ stopLine, approach, groups }) =>
      stopLine && (approach === silent.approach || groups.some((id) => concurrent.includes(id))),
  );
  const capacityPerS = sum(related, (one) => computeCapacityPerS(intersection, one));
  if (capacityPerS === 0) return undefined;
  return (CONCURRENT_FACTOR * sum(related, (one) => one.departuresPerS)) / capacityPerS;
};

const computeSurplusPerS = (approach: readonly LoopLane[]): number =>
  sum(approach, (one) => one.arrivalsPerS - one.departuresPerS) /
  approach.filter(({ stopLine }) => !stopLine).length;
