/**
 * Runs ten districts and a control centre on separate hosts while links, NATS servers and disks
 * fail. The lamps must be unaffected, and the centre must eventually receive every event exactly
 * once.
 */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CityEvent, LogChunk } from '../../gateways/city/messages.ts';
import { centreStreams, streamsOf } from '../../gateways/city/subjects.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { hasNats } from '../e2e/city/nats.ts';
import { CityHosts } from './city-hosts.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { SEED } from './rounds.ts';

const DISTRICTS = 10;

/** Maximum interval between two greens. The signal cycle is 9 s long. */
const GREEN_MS_MAX = 25_000;
const title = 'a city with link, server and disk failures';

const canMount = (): boolean => {
  try {
    execFileSync('unshare', ['--mount', 'true'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

describe.skipIf(isSkipped(title, missingForHosts) || !hasNats(title))(title, () => {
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
  const expectLampsToCycle = async (act: () => Promise<void>) => {
    const before = new Map(names().map((name) => [name, city.lamps.get(name)?.length ?? 0]));
    const sinceMs = performance.now();
    await act();
    const restMs = GREEN_MS_MAX - (performance.now() - sinceMs);
    if (restMs > 0) await pause(restMs);
    for (const { name, intersections } of city.districts) {
      const lines = city.lamps.get(name) ?? [];
      const checker = createSafetyChecker(intersections);
      for (const line of lines) checker.see(line);
      expect(checker.verdict().unsafe, name).toEqual([]);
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
  const expectAllEventsAtCentre = async (districts: readonly string[]) => {
    // Consecutive chunks of a log can begin at the same time, but not end at the same row.
    const identifyChunk = ({ intersection, untilMs, bookmarks }: LogChunk) =>
      JSON.stringify([intersection, untilMs, bookmarks]);
    const idsIn = async (host: string, stream: string) =>
      (await city.readStream<CityEvent | LogChunk>(host, stream))
        .filter(({ district }) => districts.includes(district))
        .map((one) => ('id' in one ? one.id : identifyChunk(one)) + one.district)
        .sort();
    const endMs = performance.now() + 90_000;
    for (;;) {
      const districtIds = (
        await Promise.all(districts.map((name) => idsIn(name, streamsOf(name).past)))
      ).flat();
      const centreIds = await idsIn('hub', centreStreams.past);
      const isComplete = districtIds.every((id) => centreIds.includes(id));
      if (isComplete || performance.now() > endMs) {
        expect(districtIds.filter((id) => !centreIds.includes(id))).toEqual([]);
        expect(districtIds.length).toBeGreaterThanOrEqual(districts.length);
        expect(new Set(centreIds).size).toBe(centreIds.length);
        return;
      }
      await pause(1_000);
    }
  };

  test('a district that is disconnected for a minute delivers all its events afterwards', async () => {
    await expectLampsToCycle(async () => {
      await city.network.unplug('d1');
      await pause(60_000);
      await city.network.plug('d1');
    });
    await expectAllEventsAtCentre(names());
  }, 300_000);

  /**
   * Throttles the control centre for the given number of seconds, so that its process runs only 3 %
   * of the time.
   */
  const throttleCentre = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      city.centre?.signal('SIGSTOP');
      await pause(970);
      city.centre?.signal('SIGCONT');
      await pause(30);
    }
  };

  test('no event is lost when the centre’s NATS server restarts and the centre is slow', async () => {
    await expectLampsToCycle(async () => {
      city.centre?.signal('SIGSTOP');
      await city.killServer('hub');
      await pause(5_000);
      await city.startServer('hub');
      await throttleCentre(20);
    });
    await expectAllEventsAtCentre(names());
  }, 300_000);

  test('the lamps keep cycling when the disk of a district’s NATS server is full', async (test) => {
    if (!canMount()) test.skip('this user is not permitted to mount a file system');
    await expectLampsToCycle(async () => {
      await city.mountSmallDisk('d2', 64);
      await pause(10_000);
    });
    await expectAllEventsAtCentre(names().filter((name) => name !== 'd2'));
  }, 300_000);

  test('forged messages to all districts do not affect the lamps', async () => {
    await expectLampsToCycle(() => city.publishForgedMessages());
  }, 300_000);

  test('the lamps keep cycling when the centre’s NATS server fails permanently', async () => {
    await expectLampsToCycle(async () => {
      await city.killServer('hub');
      await pause(GREEN_MS_MAX);
    });
  }, 300_000);
});
