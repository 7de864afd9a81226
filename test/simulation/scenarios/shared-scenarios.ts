/**
 * Difficult scenarios for shared intersections: separate clusters, skewed clocks, preemption calls
 * during leader changes, and late greens.
 */
import { computeSettlingTimeMs } from '../../../machines/district/commands/right-of-way.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import type * as Cities from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

type SimulationModule = Pick<typeof Cities, 'createSimulation'>;

/**
 * Time by which newly started nodes have shown their first greens. They must first complete the
 * mandatory wait after joining a cluster, and then be granted rights of way.
 */
export const LIT_MS = computeSettlingTimeMs(lan()) + 25_000;
const OFFSET_MS_MAX = 100_000_000;

/** Creates a simulation that can run until a signal group of `x1` is green. */
const createWatched = (
  { createSimulation }: SimulationModule,
  options: Parameters<typeof Cities.createSimulation>[0],
) => {
  let lamps: Lamps = {};
  const city = createSimulation({
    ...options,
    journal: (line) => {
      if (line.kind === 'lamps' && line.intersection === 'x1') lamps = line.lamps;
    },
  });
  const runUntilGreen = async (group: string) => {
    const limitMs = city.now() + 60_000;
    while (lamps[group] !== 'green' && city.violations.length === 0) {
      if (city.now() >= limitMs) throw new Error(`${group} has not turned green`);
      await city.run(city.now() + 50);
    }
  };
  return { city, runUntilGreen };
};

/**
 * Three of the four nodes of one intersection lose their disks and bootstrap their own cluster. The
 * other nodes of the district are unaware of that cluster.
 */
export const separateClusters = async (module: SimulationModule) => {
  const district = { ...createSharedDistrict([4, 4]), expect: 1 };
  const clocks = { offsetMsMax: OFFSET_MS_MAX, driftPpmMax: lan().clockDriftPpmMax };
  const { city, runUntilGreen } = createWatched(module, { seed: 63, district, clocks });
  city.start();
  await city.run(2 * LIT_MS);
  await runUntilGreen('N');
  await runUntilGreen('E');
  // At this time, the fourth node has been granted a green that has not started yet. The other
  // three nodes are about to form a new cluster, which will grant greens of its own.
  const moved = ['n1e', 'n1s', 'n1w'];
  for (const id of moved) city.kill(id);
  city.partition([moved]);
  for (const id of moved) city.restart(id, { wipe: true });
  return { city, moved };
};

/**
 * Simulates two intersections with asymmetric network delays. The leader is at the first
 * intersection. The nodes of the second estimate its clock with an error of half of `ms`: too early
 * on one street and too late on the other.
 */
export const skewClocks = async ({ createSimulation }: SimulationModule, ms: number) => {
  const clockDriftPpmMax = 100;
  const district = { ...createSharedDistrict([4, 4]), timing: { ...lan(), clockDriftPpmMax } };
  const clocks = { offsetMsMax: OFFSET_MS_MAX, driftPpmMax: clockDriftPpmMax };
  const city = createSimulation({ seed: 64, district, clocks });
  for (const leader of ['n1e', 'n1n', 'n1s', 'n1w']) {
    for (const id of ['n2n', 'n2s']) city.network.delay(leader, id, ms);
    for (const id of ['n2e', 'n2w']) city.network.delay(id, leader, ms);
  }
  city.start();
  await city.run(LIT_MS + 60_000);
  return city;
};

/** Sends a series of preemption calls and isolates the leader after each call. */
export const callsAndLeaderChanges = async ({ createSimulation }: SimulationModule) => {
  const city = createSimulation({ seed: 65, district: createSharedDistrict([4]) });
  city.start();
  await city.run(LIT_MS);
  for (const group of ['E', 'N', 'W', 'S']) {
    const [asked = ''] = city.running();
    const call = { id: group, intersection: 'x1', group, forS: 10 };
    city.node(asked).propose({ kind: 'preempt.call', ...call });
    // By the end of this wait the leader is granting many rights of way, so some of them are still
    // being replicated when it is isolated.
    await city.run(city.now() + 7_000);
    const leader = leaderOf(city);
    if (leader === undefined) continue;
    city.partition([[leader]]);
    await city.run(city.now() + 15_000);
    city.heal();
  }
  return city;
};

/**
 * Suspends the host of one node until shortly before its green, so that its lamp driver starts the
 * green late, after the start-up all-red. A preemption call for another signal group follows
 * shortly afterwards.
 */
export const lateGreen = async (module: SimulationModule) => {
  const district = createSharedDistrict([4]);
  const { city, runUntilGreen } = createWatched(module, { seed: 66, district });
  city.start();
  await city.run(LIT_MS);
  await runUntilGreen('E');
  await city.run(city.now() + 3_000);
  const [group, id] = leaderOf(city) === 'n1n' ? ['S', 'n1s'] : ['N', 'n1n'];
  city.suspend(id, 4_800);
  await runUntilGreen(group);
  // Delay the preemption call, so that the node releases its right of way while the leader is still
  // waiting for that release.
  await city.run(city.now() + 2_500);
  const call = { id: 'fire', intersection: 'x1', group: 'E', forS: 30 };
  city.node(id).propose({ kind: 'preempt.call', ...call });
  await city.run(city.now() + 20_000);
  return city;
};
