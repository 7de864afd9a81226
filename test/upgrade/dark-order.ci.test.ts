/**
 * Upgrades a district from the previous release while a crew works in a dark intersection. It has
 * seed peers and a key for each holder, whereas `rolling-upgrade` has multicast and shared keys.
 */
import { test } from 'vitest';
import { relaxedTiming } from '../e2e/crossroads.ts';
import { hasPreviousRelease } from '../e2e/previous-release.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];
const DARK_HOST = 1;
const POLLING = { timeout: 120_000 };

test.skipIf(!hasPreviousRelease())(
  'in a rolling upgrade under a dark order, no intact cabinet waits and the dark one shows no green',
  async ({ expect, onTestFinished }) => {
    const district = new MixedDistrict(discoveryPort(0), 'holders');
    onTestFinished(() => district.sandbox.clear());
    district.networkOptions = ['--peers', '127.0.0.1'];
    district.sandbox.file('town.json', { ...district.file, timing: relaxedTiming });
    await district.createKeys('previous');
    for (const host of HOSTS) district.startDriver(host, 'previous');
    await Promise.all(HOSTS.map((host) => district.startNode(host, 'previous')));
    // A busy machine may need several attempts, which an operator would make too.
    const order = (display: string) =>
      expect
        .poll(() => district.run('previous', `order x${DARK_HOST} ${display}`), POLLING)
        .toMatch(/^0 /);
    await order('dark');
    const readDarkHost = () => district.listLamps(DARK_HOST);
    const isDark = () =>
      readDarkHost()
        .at(-1)
        ?.every((lamp) => lamp === 'dark');
    await expect.poll(isDark, POLLING).toBe(true);
    const since = readDarkHost().length;
    const countGreens = () =>
      readDarkHost()
        .slice(since)
        .filter((lamps) => lamps.includes('green')).length;
    const listTopologies = () =>
      [...district.nodes.values()].map(
        ({ lines }) =>
          lines
            .flatMap((line) => (line.kind === 'fact' ? line.event : []))
            .findLast((event) => event.type === 'detector.topologyChanged')?.topology,
      );

    // A peer would end a cabinet's wait unnoticed. So the peers are suspended until the upgraded
    // cabinet shows what its own store tells it to.
    for (const host of HOSTS) {
      await district.stop(host, { withDriver: true });
      const peers = HOSTS.flatMap((peer) =>
        peer === host ? [] : (district.nodes.get(peer) ?? []),
      );
      for (const peer of peers) peer.signal('SIGSTOP');
      const shownCount = district.listLamps(host).length;
      district.startDriver(host, 'current');
      const node = district.launchNode(host, 'current');
      if (host !== DARK_HOST)
        await expect.poll(() => node.findFact('phases.changed'), POLLING).toBeDefined();
      await expect
        .poll(() => district.listLamps(host).slice(shownCount).at(-1), POLLING)
        .toContain(host === DARK_HOST ? 'dark' : 'green');
      for (const peer of peers) peer.signal('SIGCONT');
      await expect
        .poll(async () => (await district.status()).groups, POLLING)
        .toMatchObject([{ failuresTolerated: 1 }]);
      await expect.poll(listTopologies, POLLING).toEqual(['star', 'star', 'star']);
    }
    for (const { lines } of district.nodes.values()) {
      const statuses = lines.flatMap((line) => (line.kind === 'startup' ? line.status : []));
      expect(new Set(statuses)).toEqual(new Set(['verified']));
    }
    expect([isDark(), countGreens()]).toEqual([true, 0]);

    await order('normal');
    await expect.poll(countGreens, POLLING).toBeGreaterThan(0);
  },
);
