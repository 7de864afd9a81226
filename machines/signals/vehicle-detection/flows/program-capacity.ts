/**
 * Computes the capacity that an intersection's program gives each vehicle signal group. It is the
 * engineer's statement of the expected demand, and stands in for measurements that are missing.
 */
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import { computeGreenWeights, HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import { OVERFLOW_FACTOR, STOPPED_MPS, VEHICLE_SPACE_M } from '../../intersection-model/tuning.ts';

export interface ProgramCapacity {
  readonly group: string;
  readonly approach: string;
  readonly lanes: readonly string[];
  /** Effective green in one cycle, and as a share of the cycle. */
  readonly greenS: number;
  readonly greenShare: number;
  /** Share of the cycle with any green, in which a permissive green counts fully. */
  readonly displayedShare: number;
  /** Share of the cycle with a protected green. */
  readonly protectedShare: number;
  /** Vehicles per second that the program can serve. */
  readonly perS: number;
  /** Capacity of a permissive green relative to a protected one. */
  readonly permissiveWeight: number;
  /** The other signal groups that are green whenever this one is. */
  readonly concurrent: readonly string[];
}

/** Returns the capacities of the vehicle groups that have lanes and are served without a call. */
export const programCapacitiesOf = (intersection: Intersection): readonly ProgramCapacity[] =>
  allCapacitiesOf(intersection).filter(({ lanes }) => lanes.length > 0);

/** Returns the capacity of a vehicle group that is served without a call, even if it lists no lanes. */
export const groupCapacityOf = (
  intersection: Intersection,
  id: string,
): ProgramCapacity | undefined => allCapacitiesOf(intersection).find(({ group }) => group === id);

/** Without a program, all stages get the same time. */
const allCapacitiesOf = memoise((intersection: Intersection): ProgramCapacity[] => {
  const { groups, stages, programs, lanes } = intersection;
  const steps =
    programs?.[0]?.steps ?? stages.map(({ id }) => ({ stage: id, greenS: 1, splitS: 1 }));
  const cycleS = steps.reduce((sum, { greenS, splitS = greenS }) => sum + splitS, 0);
  const computeShare = (includes: (stage: string) => boolean) =>
    steps.reduce((sum, { stage, greenS }) => sum + (includes(stage) ? greenS : 0), 0) / cycleS;
  const weights = new Map(
    groups.map(({ id }) => [id, computeGreenWeights(intersection, [id], stages)]),
  );
  return groups.flatMap(({ id: group, kind, onCall, skipWhenEmpty, movements = [] }) => {
    const own = [...new Set(movements.map(({ from }) => from))];
    const served = weights.get(group) ?? new Map<string, number>();
    const greenS = steps.reduce((sum, one) => sum + one.greenS * (served.get(one.stage) ?? 0), 0);
    const [lane = group] = own;
    if (kind !== 'vehicle' || onCall || skipWhenEmpty || greenS === 0) return [];
    return {
      group,
      approach: lanes?.find(({ id }) => id === lane)?.approach ?? lane,
      lanes: own,
      greenS,
      greenShare: greenS / cycleS,
      displayedShare: computeShare((stage) => served.has(stage)),
      protectedShare: computeShare((stage) =>
        stages.some(({ id, green }) => id === stage && green.includes(group)),
      ),
      perS: (own.length * greenS) / cycleS / HEADWAY_S,
      permissiveWeight: Math.min(...served.values()),
      concurrent: [...weights]
        .filter(([id, other]) => id !== group && [...served.keys()].every((one) => other.has(one)))
        .map(([id]) => id),
    };
  });
});

/** True if a vehicle has stopped much farther back than the program serves in one cycle. */
export const hasOverflowingQueue = (
  intersection: Intersection,
  { readings }: SensorFrame,
): boolean =>
  readings.some((one) => {
    if (one.kind !== 'vehicle' || one.speedMps >= STOPPED_MPS) return false;
    const serving = programCapacitiesOf(intersection).filter(({ lanes }) =>
      lanes.includes(one.lane),
    );
    const clearS = (one.distanceM / VEHICLE_SPACE_M) * HEADWAY_S;
    return serving.length > 0 && serving.every(({ greenS }) => clearS > OVERFLOW_FACTOR * greenS);
  });
