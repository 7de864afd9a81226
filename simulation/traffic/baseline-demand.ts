/**
 * Estimates a baseline demand: the traffic that a district's green times can serve without growing
 * queues. Green times come from the plan, from imported signal programs or, if there are neither,
 * from stages of equal length. Any district can therefore be simulated with uncongested traffic,
 * although district files specify no demand.
 */
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { Lane, Road, RoadNetwork, TurnDirection } from './road-network.ts';
import { SATURATION_PER_H } from './vehicle.ts';

/** Relative frequency of each turn direction where a vehicle has a choice. */
export const TURN_SHARES: Record<TurnDirection, number> = { s: 0.7, r: 0.15, l: 0.15, t: 0.01 };
/** Target volume-to-capacity ratio of the busiest lane. */
const TARGET_SATURATION = 0.55;
/** Lost time per stage, due to amber, red clearance and start-up. */
const LOST_TIME_S = 4;
/** Fraction of a permissive green that is usable after yielding to priority traffic. */
const PERMISSIVE_FACTOR = 0.4;
/**
 * Number of iterations used to propagate flow from road to road. After this many iterations, almost
 * all of the flow has left the district.
 */
const PROPAGATION_ROUNDS = 60;

export interface BaselineDemand {
  /** Number of vehicles per hour that enter the district. */
  readonly perHour: number;
  /** Each entry road's share of the demand, in proportion to its capacity. */
  readonly shares: readonly number[];
}

export const estimateBaselineDemand = (
  roads: RoadNetwork,
  plan: Plan | undefined,
): BaselineDemand => {
  const capacities = new Map(
    roads.lanes.map((lane): [Lane, number] => [lane, computeCapacity(lane, roads, plan)]),
  );
  const entryCapacities = roads.entries.map((road) => {
    const loads = [...computeLaneShares(road)].map(
      ([lane, share]) => (capacities.get(lane) ?? 0) / share,
    );
    return Math.min(...loads);
  });
  const total = sumOf(entryCapacities) || 1;
  const shares = entryCapacities.map((capacity) => capacity / total);
  const flows = propagateFlows(roads, shares);
  const laneLoads = roads.lanes.map((lane) => {
    const capacity = capacities.get(lane) ?? 0;
    const load = (flows.get(lane.road) ?? 0) * (computeLaneShares(lane.road).get(lane) ?? 0);
    return capacity > 0 ? load / capacity : 0;
  });
  const load = Math.max(...laneLoads);
  const perHour = load > 0 ? TARGET_SATURATION / load : 0;
  return { perHour: Math.round(perHour / 10) * 10, shares };
};

/** Returns each lane's share of a road's traffic. */
const computeLaneShares = ({ choices }: Road): Map<Lane, number> => {
  const total = choices.reduce((sum, { direction }) => sum + TURN_SHARES[direction], 0);
  const shares = new Map<Lane, number>();
  for (const { direction, turns } of choices) {
    const sharePerLane = TURN_SHARES[direction] / total / turns.length;
    for (const { lane } of turns) shares.set(lane, (shares.get(lane) ?? 0) + sharePerLane);
  }
  return shares;
};

/**
 * Computes the flow on each road as a fraction of the district's total inflow. `shares` holds the
 * fraction that enters on each entry road.
 */
const propagateFlows = ({ entries }: RoadNetwork, shares: readonly number[]): Map<Road, number> => {
  const flows = new Map<Road, number>();
  let moving = new Map(entries.map((road, k) => [road, shares[k] ?? 0]));
  for (let round = 0; round < PROPAGATION_ROUNDS; round += 1) {
    const next = new Map<Road, number>();
    for (const [road, flow] of moving) {
      flows.set(road, (flows.get(road) ?? 0) + flow);
      const total = road.choices.reduce((sum, { direction }) => sum + TURN_SHARES[direction], 0);
      for (const { direction, turns } of road.choices) {
        const to = turns[0]?.to;
        if (to) next.set(to, (next.get(to) ?? 0) + (flow * TURN_SHARES[direction]) / total);
      }
    }
    moving = next;
  }
  return flows;
};

/** Returns the capacity of a lane in vehicles per hour, given its green time. */
const computeCapacity = (lane: Lane, roads: RoadNetwork, plan: Plan | undefined): number => {
  const intersection = roads.intersections.find(({ id }) => id === lane.road.to);
  if (!intersection || lane.turns.length === 0) return 0;
  const greens = lane.turns.map(({ group }) => computeGreenRatio(group, intersection, plan));
  return SATURATION_PER_H * Math.max(...greens);
};

/**
 * Returns the effective green ratio of a signal group: its usable green time divided by the cycle
 * length.
 */
const computeGreenRatio = (
  group: string,
  intersection: Intersection,
  plan: Plan | undefined,
): number => {
  const { stages, programs } = intersection;
  const plannedSplits = plan?.intersections.find(({ id }) => id === intersection.id)?.splits;
  const program = programs?.[0]?.steps.map(({ stage, greenS }) => ({
    stage,
    splitS: greenS + LOST_TIME_S,
  }));
  const splits =
    plannedSplits ?? program ?? stages.map(({ id }) => ({ stage: id, splitS: 5 * LOST_TIME_S }));
  const cycleS = splits.reduce((sum, { splitS }) => sum + splitS, 0);
  const greenS = splits.reduce((sum, { stage: id, splitS }) => {
    const stage = stages.find((candidate) => candidate.id === id);
    const factor = stage?.green.includes(group)
      ? 1
      : stage?.permissive?.includes(group)
        ? PERMISSIVE_FACTOR
        : 0;
    return sum + factor * Math.max(0, splitS - LOST_TIME_S);
  }, 0);
  return greenS / (cycleS || 1);
};
