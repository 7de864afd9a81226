/**
 * Max-pressure control (Varaiya 2013) as an external controller. See docs/study/own-controller.md.
 *
 *   greenwave drive town.sumocfg --controller "node max-pressure.js [PERIOD_S]"
 *
 * After each period of green, it requests the stage whose queues most exceed the queues that their
 * vehicles will join at the next signal.
 */
import { createInterface } from 'node:readline';

const PERIOD_S = Number(process.argv[2] ?? 10);
/** Saturation flow of a movement that must yield, relative to a protected one. */
const PERMISSIVE_FLOW = 0.5;

let layout;
/** The last decision for each intersection. */
const decisions = new Map();
/** Vehicle counts summed over all steps, by intersection. They estimate the turning shares. */
const totals = new Map();

const addToTotals = (step) => {
  for (const [id, { queues }] of Object.entries(step.intersections)) {
    const sums = totals.get(id) ?? new Map();
    for (const { lane, group, vehicles } of queues) {
      const key = `${group} ${lane}`;
      sums.set(key, { group, total: (sums.get(key)?.total ?? 0) + vehicles });
    }
    totals.set(id, sums);
  }
};

/** Returns the mean queue that the vehicles of a signal group join at the next signal. */
const computeDownstreamQueue = (step, id, group) => {
  let [weighted, all] = [0, 0];
  for (const { from, to, fromGroups = [], toGroups = [] } of layout.links) {
    if (from !== id || !fromGroups.includes(group)) continue;
    const sums = totals.get(to);
    for (const sum of sums.values()) if (toGroups.includes(sum.group)) all += sum.total;
    for (const queue of step.intersections[to].queues) {
      if (!toGroups.includes(queue.group)) continue;
      weighted += queue.vehicles * sums.get(`${queue.group} ${queue.lane}`).total;
    }
  }
  return all > 0 ? weighted / all : 0;
};

/** Returns the stage with the highest pressure. The current stage wins a tie. */
const chooseStage = (step, { id, stages }) => {
  const { stage: current, queues } = step.intersections[id];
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

const decide = (step, intersection) => {
  const { stage, greenS } = step.intersections[intersection.id];
  const last = decisions.get(intersection.id);
  // A new stage runs for a period, also if Greenwave has chosen it.
  if (stage !== null && greenS + 0.5 < PERIOD_S) return stage;
  if (last?.stage === stage && step.timeS - last.atS < PERIOD_S) return last.wanted;
  const wanted = chooseStage(step, intersection);
  decisions.set(intersection.id, { stage, wanted, atS: step.timeS });
  return wanted;
};

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line);
  if (message.type === 'layout') layout = message;
  if (message.type !== 'step') continue;
  addToTotals(message);
  const stages = layout.intersections.map((one) => [one.id, decide(message, one)]);
  console.log(JSON.stringify({ step: message.step, stages: Object.fromEntries(stages) }));
}
