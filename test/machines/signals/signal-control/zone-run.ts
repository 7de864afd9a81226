/**
 * Runs adaptive control of three approaches with long zones, on the real estimator, controller and
 * lamp driver. The main street has an upstream neighbour. A queue keeps its zone occupied until it has
 * left, so the zone counts it as one vehicle.
 */
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { Group } from '../../../../protocol/district/district.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { listGreens } from '../../../../simulation/timing-check/rules-oracle.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { listViolations } from '../../../../tools/synchro/controller-bench.ts';
import { receivedFrom } from '../../machine-runner.ts';
import { fromStages, vehicles } from './dual-ring.ts';

export const LANES = ['main', 'side', 'turn'] as const;
type Lane = (typeof LANES)[number];

export interface ZoneRun {
  readonly seed: number;
  readonly seconds: number;
  readonly maxWaitS: number;
  readonly perHour: Readonly<Record<Lane, number>>;
  readonly timing?: Partial<Group>;
  /** The length that the zones state, or null for none. Default: 15. */
  readonly lengthM?: number | null;
  readonly stuck?: { readonly lane: Lane; readonly fromS: number };
  /** The time from which the neighbour sends nothing, and the share of its forecasts that are lost. */
  readonly neighbourDiesS?: number;
  readonly lostShare?: number;
}

const TRAVEL_S = 20;
const LINK = { from: 'up', to: 'x', lengthM: 14 * TRAVEL_S, speedMps: 14, toGroups: ['main'] };

export const runZones = (run: ZoneRun) => {
  const { seconds, maxWaitS, perHour, stuck, neighbourDiesS = seconds, lostShare = 0 } = run;
  const groups = LANES.map((id, link) =>
    vehicles(id, { ...run.timing, movements: [{ link, from: id, to: 'out' }] }),
  );
  const bench = new TestBench(fromStages(groups, { stages: LANES }, { maxWaitS }));
  bench.startNode({ links: [LINK] });
  bench.connect();
  const random = createRandom(run.seed, 'zones');
  const lanes = LANES.map((lane) => ({
    lane,
    arrivals: Array.from({ length: seconds + TRAVEL_S + 1 }, () =>
      random.chance(perHour[lane] / 3600),
    ),
    queue: 0,
    greenS: 0,
    waitS: 0,
    gapS: 60,
  }));
  const { lengthM = 15 } = run;
  const lengths = lengthM === null ? [] : LANES.map((loop) => ({ loop, lengthM }));
  let longestWaitS = 0;
  for (let second = 1; second <= seconds; second += 1) {
    bench.advance(1000);
    // The waiting limit applies from the first green after start-up.
    const hasStarted = bench.changes.some(({ lamps }) => Object.values(lamps).some(isGreen));
    const readings = lanes.map((one) => {
      const { lane } = one;
      const wasOccupied = one.gapS === 0;
      one.greenS = isGreen(bench.driver.lamps()[lane]) ? one.greenS + 1 : 0;
      if (one.greenS > 0 && one.greenS % 2 === 0) one.queue = Math.max(0, one.queue - 1);
      if (one.arrivals[second]) one.queue += 1;
      const isWaiting = hasStarted && one.queue > 0 && bench.driver.lamps()[lane] === 'red';
      one.waitS = isWaiting ? one.waitS + 1 : 0;
      longestWaitS = Math.max(longestWaitS, one.waitS);
      const isOccupied = one.queue > 0 || (lane === stuck?.lane && second >= stuck.fromS);
      one.gapS = isOccupied ? 0 : one.gapS + 1;
      const place = { kind: 'loop', loop: lane, place: 'stopLine', distanceM: 0 } as const;
      const counts = { passed: Number(wasOccupied && !isOccupied), occupancy: Number(isOccupied) };
      return { ...place, lanes: [lane], groups: [lane], ...counts, gapS: one.gapS };
    });
    bench.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings, lengths });
    const isSent = lanes[0]?.arrivals[second + TRAVEL_S] && second < neighbourDiesS;
    if (!isSent || random.chance(lostShare)) continue;
    const forecast = { intersection: 'up', streets: [{ to: 'x', departS: [0.1] }], full: [] };
    bench.send(receivedFrom('n2', { type: 'arrivals.forecast', ...forecast }));
  }
  const listGreensS = (lane: Lane) =>
    listGreens(bench.changes, lane).map(({ fromMs, untilMs }) => (untilMs - fromMs) / 1000);
  return { longestWaitS, violations: listViolations(bench), listGreensS };
};

/** Draws busy traffic, and one or more of a stuck zone, a dead neighbour and lost forecasts. */
export const drawZoneFaults = (seed: number): ZoneRun => {
  const random = createRandom(seed, 'zone faults');
  const [hasFault, seconds] = [(k: number) => seed % 3 === k || random.chance(0.3), 600];
  return {
    seed,
    seconds,
    maxWaitS: random.pick([45, 60, 90]),
    perHour: { main: random.between(300, 1200), side: random.between(20, 500), turn: 60 },
    timing: { maxGreenS: 100, assumedMaxGreenS: 100 },
    ...(hasFault(0) && { stuck: { lane: random.pick(LANES), fromS: random.below(200) } }),
    ...(hasFault(1) && { neighbourDiesS: random.between(130, 400) }),
    ...(hasFault(2) && { lostShare: random.between(0.1, 0.9) }),
  };
};
