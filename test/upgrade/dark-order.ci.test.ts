/** Upgrades a district from the previous release while a crew works in a dark intersection. */
import { expect, onTestFinished, test } from 'vitest';
import { PREVIOUS_RELEASE } from '../../tools/releases/releases.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import type { Process } from '../e2e/processes.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './rolling-upgrade.ts';

const HOSTS = [1, 2, 3];

const listCommitted = ({ lines }: Process) =>
  lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'replica.committed' ? line.event.command.kind : [],
  );

test.skipIf(!hasRelease(PREVIOUS_RELEASE))(
  'an intersection stays dark through a rolling upgrade, and an earlier client can end the order',
  async () => {
    const district = new MixedDistrict(discoveryPort(0));
    onTestFinished(() => district.sandbox.clear());
    await district.launch(PREVIOUS_RELEASE, 'key town.key').ended();
    for (const host of HOSTS) district.startDriver(host, PREVIOUS_RELEASE);
    await Promise.all(HOSTS.map((host) => district.startNode(host, PREVIOUS_RELEASE)));
    expect(await district.run(PREVIOUS_RELEASE, 'order x1 dark')).toMatch(/^0 /);
    const readLamps = () =>
      (district.drivers.get(1) ?? []).flatMap(({ lines }) =>
        lines.flatMap((line) => (line.kind === 'lamps' ? [Object.values(line.lamps)] : [])),
      );
    const isDark = () =>
      readLamps()
        .at(-1)
        ?.every((lamp) => lamp === 'dark');
    await expect.poll(isDark, { timeout: 30_000 }).toBe(true);
    const since = readLamps().length;
    const countGreens = () =>
      readLamps()
        .slice(since)
        .filter((lamps) => lamps.includes('green')).length;

    for (const host of HOSTS)
      await district.upgrade(host, { withDriver: true, isCycling: host !== 1 });
    await expect
      .poll(() => [...district.nodes.values()].flatMap(listCommitted), { timeout: 30_000 })
      .toContain('registers.begin');
    expect([isDark(), countGreens()]).toEqual([true, 0]);

    expect(await district.run(PREVIOUS_RELEASE, 'order x1 normal')).toMatch(/^0 /);
    await expect.poll(countGreens, { timeout: 30_000 }).toBeGreaterThan(0);
  },
);
