/**
 * Estimates a baseline demand: the traffic that a district's green times can serve without growing
 * queues. Green times come from the plan, from imported programs or, failing those, from stages of
 * equal length. Every district can therefore show flowing traffic, although district files specify
 * no demand.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { Direction, Lane, Road, Roads } from './roads.ts';
import { SATURATION_PER_H } from './vehicle.ts';

/** Relative frequency of each turn direction where a vehicle has a choice. */
export const SHARES: Record<Direction, number> = { s: 0.7, r: 0.15, l: 0.15, t: 0.01 };
/** Target volume-to-capacity ratio of the busiest lane. */
const BUSIEST_LOAD = 0.55;
/** Lost time per stage, due to amber, red clearance and start-up. */
const LOST_S = 4;
/** Fraction of a permissive green that is usable after yielding to priority traffic. */
const YIELDING = 0.4;
/**
 * Number of iterations for propagating flow from road to road. The flow that remains in the
 * district afterwards is negligible.
 */
const ROUNDS = 60;

export interface OrdinaryDemand {
  /** Number of vehicles per hour that enter the district. */
  readonly perHour: number;
  /** Each entry road's share of the demand, in proportion to its capacity. */
  readonly shares: readonly number[];
}

export const ordinaryDemand = (roads: Roads, plan: Plan | undefined): OrdinaryDemand => {
  const capacities = new Map(
    roads.lanes.map((lane): [Lane, number] => [lane, capacityOf(lane, roads, plan)]),
  );
  const entering = roads.entries.map((road) => {
    const loads = [...spread(road)].map(([lane, share]) => (capacities.get(lane) ?? 0) / share);
    return Math.min(...loads);
  });
  const total = entering.reduce((sum, one) => sum + one, 0) || 1;
  const shares = entering.map((one) => one / total);
  const flows = flowsOf(roads, shares);
  const busiest = roads.lanes.map((lane) => {
    const capacity = capacities.get(lane) ?? 0;
    const load = (flows.get(lane.road) ?? 0) * (spread(lane.road).get(lane) ?? 0);
    return capacity > 0 ? load / capacity : 0;
  });
  const load = Math.max(...busiest);
  const perHour = load > 0 ? BUSIEST_LOAD / load : 0;
  return { perHour: Math.round(perHour / 10) * 10, shares };
};

/** Returns each lane's share of a road's traffic. */
const spread = ({ choices }: Road): Map<Lane, number> => {
  const total = choices.reduce((sum, { direction }) => sum + SHARES[direction], 0);
  const found = new Map<Lane, number>();
  for (const { direction, turns } of choices) {
    const each = SHARES[direction] / total / turns.length;
    for (const { lane } of turns) found.set(lane, (found.get(lane) ?? 0) + each);
  }
  return found;
};

/**
 * Computes the flow on each road for a total inflow of 1, divided among the entry roads by
 * `shares`.
 */
const flowsOf = ({ entries }: Roads, shares: readonly number[]): Map<Road, number> => {
  const flows = new Map<Road, number>();
  let moving = new Map(entries.map((road, k) => [road, shares[k] ?? 0]));
  for (let round = 0; round < ROUNDS; round += 1) {
    const next = new Map<Road, number>();
    for (const [road, flow] of moving) {
      flows.set(road, (flows.get(road) ?? 0) + flow);
      const total = road.choices.reduce((sum, { direction }) => sum + SHARES[direction], 0);
      for (const { direction, turns } of road.choices) {
        const to = turns[0]?.to;
        if (to) next.set(to, (next.get(to) ?? 0) + (flow * SHARES[direction]) / total);
      }
    }
    moving = next;
  }
  return flows;
};

/** Returns the capacity of a lane in vehicles per hour, given its green time. */
const capacityOf = (lane: Lane, roads: Roads, plan: Plan | undefined): number => {
  const intersection = roads.intersections.find(({ id }) => id === lane.road.to);
  if (!intersection || lane.turns.length === 0) return 0;
  const greens = lane.turns.map(({ group }) => greenOf(group, intersection, plan));
  return SATURATION_PER_H * Math.max(...greens);
};

/**
 * Returns the effective green ratio of a signal group: its usable green time divided by the cycle
 * length.
 */
const greenOf = (group: string, intersection: Intersection, plan: Plan | undefined): number => {
  const { stages, programs } = intersection;
  const own = plan?.intersections.find(({ id }) => id === intersection.id)?.splits;
  const program = programs?.[0]?.steps.map(({ stage, greenS }) => ({
    stage,
    splitS: greenS + LOST_S,
  }));
  const turns = own ?? program ?? stages.map(({ id }) => ({ stage: id, splitS: 5 * LOST_S }));
  const cycleS = turns.reduce((sum, { splitS }) => sum + splitS, 0);
  const greenS = turns.reduce((sum, { stage: id, splitS }) => {
    const stage = stages.find((one) => one.id === id);
    const part = stage?.green.includes(group)
      ? 1
      : stage?.permissive?.includes(group)
        ? YIELDING
        : 0;
    return sum + part * Math.max(0, splitS - LOST_S);
  }, 0);
  return greenS / (cycleS || 1);
};
