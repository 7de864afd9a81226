/**
 * Nodes that lost their disk while the time of day of their host was set back. Other nodes know a
 * later incarnation of them, and yet they return to service.
 */
import { expect, test } from 'vitest';
import { settlingMs } from '../../../machines/replicated-state/right-of-way.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { type City, createCity } from '../../../simulation/district/city.ts';
import { sharedTown } from '../../../simulation/district/shared-town.ts';
import { progressOf, whyNotConverged } from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';

import { LIT_MS } from './shared-cities.ts';

/** By how much the time of day is set back. */
const BACK_MS = 600_000;
/**
 * Two incarnations in turn listen for duplicates of their id, and then the node may command its
 * lamps.
 */
const READY_MS_MAX = 2 * 2 * lan().joinAnnounceMs + 100;
/** A sequence from the former incarnation runs to its end before the new one commands the lamps. */
const SERVES_MS_MAX = 30_000;

const backupOf = (city: City) => {
  const leader = leaderOf(city);
  return city.ids.find((id) => id !== leader) as string;
};

const lifeOf = (city: City, id: string) => city.place(id).observed.incarnation;
/** The incarnation of a node that its lamp driver obeys. */
const followed = (city: City, id: string) => city.place(id).cabinet?.lastWordOf(id)?.incarnation;

/** Whether the node may command its lamps. */
const isReady = (city: City, id: string) => city.place(id).stateOf('phases')?.value !== 'dark';

/** Restarts a node without its disk, on a host with a wrong time of day. */
const loseAll = (city: City, id: string) => {
  city.setWall(id, -BACK_MS);
  city.restart(id, { wipe: true });
};

type End = 'kill' | 'stop';
test.each<[string, End, number]>([
  ['was killed, so that its peers forget it soon', 'kill', 10_000],
  ['was killed just now, so that its peers still see it', 'kill', 1],
  ['said goodbye, which its peers remember', 'stop', 4_000],
])(
  'a node that lost its disk and its time of day, and %s, serves again',
  async (_, end, downMs) => {
    const city = createCity({ seed: 81, district: 5 });
    city.start();
    proposePlans(city, 5_000);
    await city.run(15_000);
    const id = backupOf(city);
    const former = lifeOf(city, id);
    city[end](id);
    await city.run(city.now() + downMs);
    const sinceMs = city.now();
    loseAll(city, id);
    expect(lifeOf(city, id)).toBeLessThan(former);
    await city.run(sinceMs + READY_MS_MAX);
    expect(isReady(city, id)).toBe(true);
    expect(lifeOf(city, id)).toBeGreaterThan(former);
    await city.run(sinceMs + SERVES_MS_MAX);
    expect(followed(city, id)).toBe(lifeOf(city, id));
    expect(city.counts.outbids).toBe(1);
    const since = progressOf(city);
    await city.run(city.now() + 10_000);
    expect(whyNotConverged(city, since)).toBeUndefined();
    expect(city.violations).toEqual([]);
  },
);

test('a node of a shared intersection serves again, although the log has registered its former incarnation', async () => {
  const city = createCity({ seed: 82, district: sharedTown([4]) });
  city.start();
  await city.run(LIT_MS);
  const id = backupOf(city);
  const former = lifeOf(city, id);
  city.kill(id);
  await city.run(city.now() + 5_000);
  const sinceMs = city.now();
  loseAll(city, id);
  await city.run(sinceMs + READY_MS_MAX);
  expect(isReady(city, id)).toBe(true);
  // Like every node that lost its disk, it settles first and then gets its next green.
  await city.run(sinceMs + settlingMs(lan()) + SERVES_MS_MAX);
  expect(followed(city, id)).toBe(lifeOf(city, id));
  expect(lifeOf(city, id)).toBeGreaterThan(former);
  expect(city.violations).toEqual([]);
});

test('all nodes of a city at once serve again, although no peer is left to tell them their incarnation', async () => {
  const city = createCity({ seed: 83, district: 3 });
  city.start();
  await city.run(15_000);
  const former = city.ids.map((id) => lifeOf(city, id));
  for (const id of city.ids) city.kill(id);
  await city.run(city.now() + 1_000);
  const sinceMs = city.now();
  for (const id of city.ids) loseAll(city, id);
  await city.run(sinceMs + READY_MS_MAX);
  for (const id of city.ids) expect(isReady(city, id)).toBe(true);
  await city.run(sinceMs + SERVES_MS_MAX);
  for (const [k, id] of city.ids.entries()) {
    expect(followed(city, id)).toBe(lifeOf(city, id));
    expect(lifeOf(city, id)).toBeGreaterThan(former[k] as number);
  }
  expect(city.violations).toEqual([]);
});
