/**
 * Ten districts and their centre, each on a host of its own, while cables, servers and disks fail.
 * Lamps do not notice, and the centre has every event once in the end.
 */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CityEvent, LogPart } from '../../integrations/nats/messages.ts';
import { centreStreams, streamsOf } from '../../integrations/nats/subjects.ts';
import { createJudge } from '../../protocol/cabinet/lamp-safety-judge.ts';
import { hasNats } from '../e2e/city/nats.ts';
import { CityHosts } from './city-hosts.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { SEED } from './rounds.ts';

const DISTRICTS = 10;

/** The cycle takes 9 s. */
const GREEN_MS_MAX = 25_000;
const about = 'a city whose cables, servers and disks fail';

const canMount = (): boolean => {
  try {
    execFileSync('unshare', ['--mount', 'true'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

describe.skipIf(isSkipped(about, missingForHosts) || !hasNats(about))(about, () => {
  let city: CityHosts;
  beforeAll(async () => {
    city = await CityHosts.open(DISTRICTS, SEED);
    for (const gateway of city.gateways.values()) {
      await gateway.until('its district', () => /is found/.test(gateway.stdout), 120_000);
    }
  }, 300_000);
  afterAll(() => city?.close(), 60_000);

  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const names = () => city.districts.map(({ name }) => name);

  /** The lamps of every district change as its program says, from now until `act` is over. */
  const lampsGoOn = async (act: () => Promise<void>) => {
    const before = new Map(names().map((name) => [name, city.lamps.get(name)?.length ?? 0]));
    const sinceMs = performance.now();
    await act();
    const restMs = GREEN_MS_MAX - (performance.now() - sinceMs);
    if (restMs > 0) await pause(restMs);
    for (const { name, intersections } of city.districts) {
      const lines = city.lamps.get(name) ?? [];
      const judge = createJudge(intersections);
      for (const line of lines) judge.see(line);
      expect(judge.verdict().unsafe, name).toEqual([]);
      const greensMs = lines
        .slice(before.get(name))
        .filter(({ lamps }) => Object.values(lamps).includes('green'))
        .map(({ t }) => t);
      const gaps = greensMs.slice(1).map((t, k) => t - (greensMs[k] ?? t));
      expect(greensMs.length, name).toBeGreaterThan(1);
      expect(Math.max(...gaps), name).toBeLessThan(GREEN_MS_MAX);
    }
  };

  /** Waits until the centre has every event that the districts have, each once. */
  const centreHasAll = async (districts: readonly string[]) => {
    const idsIn = async (host: string, stream: string) =>
      (await city.contentOf<CityEvent | LogPart>(host, stream))
        .filter(({ district }) => districts.includes(district))
        .map((one) => ('id' in one ? one.id : `${one.intersection} ${one.fromMs}`) + one.district)
        .sort();
    const endMs = performance.now() + 90_000;
    for (;;) {
      const there = (
        await Promise.all(districts.map((name) => idsIn(name, streamsOf(name).past)))
      ).flat();
      const here = await idsIn('hub', centreStreams.past);
      const isAll = there.every((id) => here.includes(id));
      if (isAll || performance.now() > endMs) {
        expect(there.filter((id) => !here.includes(id))).toEqual([]);
        expect(there.length).toBeGreaterThanOrEqual(districts.length);
        expect(new Set(here).size).toBe(here.length);
        return;
      }
      await pause(1_000);
    }
  };

  test('a district that is cut off for a minute tells everything afterwards', async () => {
    await lampsGoOn(async () => {
      await city.network.pull('d1');
      await pause(60_000);
      await city.network.plug('d1');
    });
    await centreHasAll(names());
  }, 300_000);

  /** For some seconds the centre works only a thirtieth of the time. */
  const slowCentre = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      city.centre?.signal('SIGSTOP');
      await pause(970);
      city.centre?.signal('SIGCONT');
      await pause(30);
    }
  };

  test('the centre’s server is restarted, and the centre is slow', async () => {
    await lampsGoOn(async () => {
      city.centre?.signal('SIGSTOP');
      await city.killServer('hub');
      await pause(5_000);
      await city.startServer('hub');
      await slowCentre(20);
    });
    await centreHasAll(names());
  }, 300_000);

  test('the disk of a district’s server is full', async (test) => {
    if (!canMount()) test.skip('this user may not mount a file system');
    await lampsGoOn(async () => {
      await city.giveSmallDisk('d2', 64);
      await pause(10_000);
    });
    await centreHasAll(names().filter((name) => name !== 'd2'));
  }, 300_000);

  test('whoever lies to all districts changes no lamp', async () => {
    await lampsGoOn(() => city.lie());
  }, 300_000);

  test('the centre is gone for good', async () => {
    await lampsGoOn(async () => {
      await city.killServer('hub');
      await pause(GREEN_MS_MAX);
    });
  }, 300_000);
});
