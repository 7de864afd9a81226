/**
 * Tests nodes that lose their disk while their host's wall clock is set back. Their peers have seen
 * a newer incarnation, but the nodes must still return to service.
 */
import { expect, test } from 'vitest';
import { computeSettlingTimeMs } from '../../../machines/district/commands/right-of-way.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem, progressOf } from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';

import { LIT_MS } from './shared-scenarios.ts';

/** Amount by which the wall clock is set back. */
const BACK_MS = 600_000;
/**
 * Maximum time until the node may control its lamps. The node restarts once, so it checks twice
 * that no other node uses its id. It then fetches the log, to check for orders.
 */
const READY_MS_MAX = 2 * 2 * lan().joinAnnounceMs + 100 + 2 * lan().retryMs;
/**
 * Maximum time until the restarted node controls the lamps. The lamp sequence that it sent before
 * the restart must finish first.
 */
const SERVES_MS_MAX = 30_000;

const followerOf = (city: Simulation) => {
  const leader = leaderOf(city);
  return city.ids.find((id) => id !== leader) as string;
};

const incarnationOf = (city: Simulation, id: string) => city.node(id).observed.incarnation;
/** Returns the incarnation number that a node's lamp driver currently accepts. */
const acceptedIncarnation = (city: Simulation, id: string) =>
  city.node(id).cabinet?.lastWordOf(id)?.incarnation;

/** True if the node may command its lamps. */
const isReady = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('phases')?.value !== 'dark';

/** Restarts a node with an empty disk and with its host's wall clock set back. */
const wipeAndSetClockBack = (city: Simulation, id: string) => {
  city.setWall(id, -BACK_MS);
  city.restart(id, { wipe: true });
};

type StopMethod = 'kill' | 'stop';
test.each<[string, StopMethod, number]>([
  ['was killed long enough ago for its peers to remove it', 'kill', 10_000],
  ['was killed so recently that its peers still list it', 'kill', 1],
  ['left cleanly, which its peers have recorded', 'stop', 4_000],
])(
  'a node with a wiped disk and a clock that was set back returns to service if it %s',
  async (_, end, downMs) => {
    const city = createSimulation({ seed: 81, district: 5 });
    city.start();
    proposePlans(city, 5_000);
    await city.run(15_000);
    const id = followerOf(city);
    const former = incarnationOf(city, id);
    city[end](id);
    await city.run(city.now() + downMs);
    const sinceMs = city.now();
    wipeAndSetClockBack(city, id);
    expect(incarnationOf(city, id)).toBeLessThan(former);
    await city.run(sinceMs + READY_MS_MAX);
    expect(isReady(city, id)).toBe(true);
    expect(incarnationOf(city, id)).toBeGreaterThan(former);
    await city.run(sinceMs + SERVES_MS_MAX);
    expect(acceptedIncarnation(city, id)).toBe(incarnationOf(city, id));
    expect(city.counts.outbids).toBe(1);
    const since = progressOf(city);
    await city.run(city.now() + 10_000);
    expect(findConvergenceProblem(city, since)).toBeUndefined();
    expect(city.violations).toEqual([]);
  },
);

test('a node at a shared intersection returns to service although the log has registered its previous incarnation', async () => {
  const city = createSimulation({ seed: 82, district: createSharedDistrict([4]) });
  city.start();
  await city.run(LIT_MS);
  const id = followerOf(city);
  const former = incarnationOf(city, id);
  city.kill(id);
  await city.run(city.now() + 5_000);
  const sinceMs = city.now();
  wipeAndSetClockBack(city, id);
  await city.run(sinceMs + READY_MS_MAX);
  expect(isReady(city, id)).toBe(true);
  // Like every node that has lost its disk, this node must complete a mandatory wait after joining
  // the cluster before it may show green.
  await city.run(sinceMs + computeSettlingTimeMs(lan()) + SERVES_MS_MAX);
  expect(acceptedIncarnation(city, id)).toBe(incarnationOf(city, id));
  expect(incarnationOf(city, id)).toBeGreaterThan(former);
  expect(city.violations).toEqual([]);
});

test('all nodes return to service after a simultaneous wipe, although no peer has a record of their incarnations', async () => {
  const city = createSimulation({ seed: 83, district: 3 });
  city.start();
  await city.run(15_000);
  const former = city.ids.map((id) => incarnationOf(city, id));
  for (const id of city.ids) city.kill(id);
  await city.run(city.now() + 1_000);
  const sinceMs = city.now();
  for (const id of city.ids) wipeAndSetClockBack(city, id);
  await city.run(sinceMs + READY_MS_MAX);
  for (const id of city.ids) expect(isReady(city, id)).toBe(true);
  await city.run(sinceMs + SERVES_MS_MAX);
  for (const [k, id] of city.ids.entries()) {
    expect(acceptedIncarnation(city, id)).toBe(incarnationOf(city, id));
    expect(incarnationOf(city, id)).toBeGreaterThan(former[k] as number);
  }
  expect(city.violations).toEqual([]);
});
