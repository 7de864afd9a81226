/**
 * Runs ten districts and a control centre on separate hosts while links, NATS servers and disks
 * fail. The lamps must be unaffected, and the centre must eventually receive every event exactly
 * once.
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

/** Maximum interval between two greens. The signal cycle is 9 s long. */
const GREEN_MS_MAX = 25_000;
const about = 'a city with link, server and disk failures';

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
      await gateway.until(
        'the discovery of its district',
        () => /discovered district/.test(gateway.stdout),
        120_000,
      );
    }
  }, 300_000);
  afterAll(() => city?.close(), 60_000);

  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const names = () => city.districts.map(({ name }) => name);

  /**
   * Runs `act` and asserts that the lamps of every district keep cycling safely in the meantime.
   */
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

  /** Waits until the control centre has every event of the given districts exactly once. */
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

  test('a district that is disconnected for a minute delivers all its events afterwards', async () => {
    await lampsGoOn(async () => {
      await city.network.pull('d1');
      await pause(60_000);
      await city.network.plug('d1');
    });
    await centreHasAll(names());
  }, 300_000);

  /** Throttles the control centre to 3 % of its running time for the given number of seconds. */
  const slowCentre = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      city.centre?.signal('SIGSTOP');
      await pause(970);
      city.centre?.signal('SIGCONT');
      await pause(30);
    }
  };

  test('no event is lost when the centre’s NATS server restarts and the centre is slow', async () => {
    await lampsGoOn(async () => {
      city.centre?.signal('SIGSTOP');
      await city.killServer('hub');
      await pause(5_000);
      await city.startServer('hub');
      await slowCentre(20);
    });
    await centreHasAll(names());
  }, 300_000);

  test('the lamps keep cycling when the disk of a district’s NATS server is full', async (test) => {
    if (!canMount()) test.skip('this user is not permitted to mount a file system');
    await lampsGoOn(async () => {
      await city.giveSmallDisk('d2', 64);
      await pause(10_000);
    });
    await centreHasAll(names().filter((name) => name !== 'd2'));
  }, 300_000);

  test('forged messages to all districts do not affect the lamps', async () => {
    await lampsGoOn(() => city.lie());
  }, 300_000);

  test('the lamps keep cycling when the centre’s NATS server fails permanently', async () => {
    await lampsGoOn(async () => {
      await city.killServer('hub');
      await pause(GREEN_MS_MAX);
    });
  }, 300_000);
});
