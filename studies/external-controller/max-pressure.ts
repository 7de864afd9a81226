/**
 * Max-pressure control (Varaiya 2013, "Max pressure control of a network of signalized
 * intersections"), as a baseline for traffic studies. `examples/controllers` has the same algorithm
 * as stand-alone programs.
 *
 * The weight of a movement is its queue minus the queues that its vehicles join at the next signal,
 * averaged by turning share. The pressure of a stage is the sum of the weights that it serves, each
 * multiplied by its saturation flow. After each period of green, the highest pressure wins.
 *
 * Departures from the paper: a movement is a lane and a signal group, and its queue is every
 * vehicle within sensor range; a negative weight counts as 0, because a stage cannot leave out one
 * movement; turning shares are estimated from the queues seen so far.
 */
import type { ControllerLayout, ControllerStep, CreateController } from './controller-protocol.ts';

/** Of 5, 10 and 15 s, this period gave the least delay. */
const PERIOD_S = 10;
/** Saturation flow of a movement that must yield, relative to a protected one. */
const PERMISSIVE_FLOW = 0.5;

type LaidOutIntersection = ControllerLayout['intersections'][number];

export const createMaxPressure: CreateController = ({ intersections, links }) => {
  const decisions = new Map<string, { stage: string | null; wanted: string; atS: number }>();
  /** Vehicle counts summed over all steps, by intersection and then by signal group and lane. */
  const totals = new Map(
    intersections.map(({ id }) => [id, new Map<string, { group: string; total: number }>()]),
  );

  const addToTotals = (step: ControllerStep): void => {
    for (const [id, sums] of totals) {
      for (const { lane, group, vehicles } of step.intersections[id]?.queues ?? []) {
        const key = `${group} ${lane}`;
        sums.set(key, { group, total: (sums.get(key)?.total ?? 0) + vehicles });
      }
    }
  };

  /** Returns the mean queue that the vehicles of a signal group join at the next signal. */
  const computeDownstreamQueue = (step: ControllerStep, id: string, group: string): number => {
    let [weighted, all] = [0, 0];
    for (const { from, to, fromGroups = [], toGroups = [] } of links) {
      if (from !== id || !fromGroups.includes(group)) continue;
      const sums = totals.get(to);
      for (const sum of sums?.values() ?? []) if (toGroups.includes(sum.group)) all += sum.total;
      for (const queue of step.intersections[to]?.queues ?? []) {
        if (!toGroups.includes(queue.group)) continue;
        weighted += queue.vehicles * (sums?.get(`${queue.group} ${queue.lane}`)?.total ?? 0);
      }
    }
    return all > 0 ? weighted / all : 0;
  };

  /** Returns the stage with the highest pressure. The current stage wins a tie. */
  const chooseStage = (step: ControllerStep, { id, stages }: LaidOutIntersection): string => {
    const { stage: current, queues = [] } = step.intersections[id] ?? {};
    const weights = queues.map(({ group, vehicles }) => ({
      group,
      weight: Math.max(0, vehicles - computeDownstreamQueue(step, id, group)),
    }));
    let best = { id: '', pressure: -1 };
    for (const { id: stage, green, permissive } of stages) {
      let pressure = 0;
      for (const { group, weight } of weights) {
        if (green.includes(group)) pressure += weight;
        else if (permissive.includes(group)) pressure += weight * PERMISSIVE_FLOW;
      }
      if (pressure > best.pressure || (pressure === best.pressure && stage === current)) {
        best = { id: stage, pressure };
      }
    }
    return best.id;
  };

  const decide = (step: ControllerStep, intersection: LaidOutIntersection): string => {
    const { stage = null, greenS = 0 } = step.intersections[intersection.id] ?? {};
    const last = decisions.get(intersection.id);
    // A new stage runs for a period, also if Greenwave has chosen it.
    if (stage !== null && greenS + 0.5 < PERIOD_S) return stage;
    if (last?.stage === stage && step.timeS - last.atS < PERIOD_S) return last.wanted;
    const wanted = chooseStage(step, intersection);
    decisions.set(intersection.id, { stage, wanted, atS: step.timeS });
    return wanted;
  };

  return (step) => {
    addToTotals(step);
    return Object.fromEntries(intersections.map((one) => [one.id, decide(step, one)]));
  };
};
