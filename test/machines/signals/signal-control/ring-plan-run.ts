/** Runs a ring-and-barrier plan on the test bench with random calls, and records lamps and calls. */
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { PlanRecord } from '../../../../simulation/timing-check/plan-oracle.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { pick, type Random } from '../../any-intersection.ts';
import type { RingPlan } from './random-ring-plan.ts';
import { expecting, traffic } from './traffic-estimates.ts';

const START_UP_CYCLES = 2;
const JUDGED_CYCLES = 5;
/** The probabilities per second that a vehicle arrives at an empty lane, and that a green empties it. */
const ARRIVAL_RATES = [0, 0.005, 0.015, 0.05, 1];
const DEPARTURE_RATES = [0.03, 0.15, 0.5];

export const runRingPlan = (random: Random, { sheet, intersection, plan }: RingPlan) => {
  const { cycleMs } = sheet;
  const bench = new TestBench(intersection);
  bench.startNode({ plan: { id: 'p', cycleS: cycleMs / 1000, intersections: [plan] } });
  bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 0, term: 1, isOwn: false });
  bench.connect();
  const lanes = intersection.groups.map(({ id }) => ({
    id,
    arrivalRate: pick(random, ARRIVAL_RATES),
    departureRate: pick(random, DEPARTURE_RATES),
    calls: [] as { fromMs: number; untilMs: number }[],
  }));
  const fromMs = START_UP_CYCLES * cycleMs;
  const period = { fromMs, untilMs: fromMs + JUDGED_CYCLES * cycleMs };
  while (bench.clock.now() < period.untilMs + cycleMs) {
    bench.advance(1000);
    const atMs = bench.clock.now();
    const occupied = lanes.filter(({ id, arrivalRate, departureRate, calls }) => {
      const call = calls.find(({ untilMs }) => untilMs > atMs);
      if (!call && random() < arrivalRate) calls.push({ fromMs: atMs, untilMs: Infinity });
      if (call && isGreen(bench.driver.lamps()[id]) && random() < departureRate)
        call.untilMs = atMs;
      return calls.some(({ untilMs }) => untilMs > atMs);
    });
    const estimates = occupied.map(({ id }) => ({
      lane: id,
      vehicles: [{ groups: [id], etaS: 0, waitedS: 0 }],
    }));
    bench.send(expecting(traffic([], [], { lanes: estimates })));
  }
  const calls = Object.fromEntries(lanes.map((lane) => [lane.id, lane.calls]));
  const record: PlanRecord = { changes: bench.changes, calls, period };
  return { bench, record };
};
