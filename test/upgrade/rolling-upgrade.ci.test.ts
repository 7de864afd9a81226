/**
 * Upgrades a running district from the previous release, one process at a time, and gives commands of
 * both releases in between.
 */
import { test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { hasPreviousRelease } from '../e2e/previous-release.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];

test.skipIf(!hasPreviousRelease())(
  'a rolling upgrade blocks no log and shows no unsafe lamp',
  { timeout: 600_000 },
  async ({ expect, onTestFinished }) => {
    const district = new MixedDistrict(discoveryPort(0));
    onTestFinished(() => district.sandbox.clear());
    await district.createKeys('previous');

    const giveCommands = async (step: string, target: number) => {
      const x = `x${target}`;
      for (const build of ['current', 'previous'] as const) {
        const [order, group] = build === 'current' ? ['dark', 'EW'] : ['flash', 'NS'];
        for (const words of [
          `order ${x} ${order}`,
          `order ${x} normal`,
          `plan ${district.writePlan()}`,
          `preempt ${x} ${group} --for 8`,
        ])
          expect(await district.run(build, words), `${step}: ${build}: ${words}`).toMatch(/^0 /);
      }
      const committed = Math.max(...district.appliedIndexes());
      await expect
        .poll(() => Math.min(...district.appliedIndexes()), { timeout: 20_000, message: step })
        .toBeGreaterThanOrEqual(committed);
    };

    for (const host of HOSTS) district.startDriver(host, 'previous');
    await Promise.all(HOSTS.map((host) => district.startNode(host, 'previous')));
    await giveCommands('before the upgrade', 1);

    // The leader goes second, so that both an old and a new node are likely to lead a mixed district.
    const leader = Number((await district.status()).groups[0]?.leader?.slice(1));
    const [first = 0, last = 0] = HOSTS.filter((host) => host !== leader);
    for (const host of [first, leader, last]) {
      await district.upgrade(host, { withDriver: false });
      await giveCommands(`after n${host}`, host);
    }
    for (const host of HOSTS) await district.upgrade(host, { withDriver: true });
    await giveCommands('after the drivers', 3);

    const { groups, alarms } = await district.status();
    expect([groups.map(({ view }) => view), alarms]).toEqual([[['n1', 'n2', 'n3']], []]);
    const checker = createSafetyChecker(district.file.intersections);
    for (const { lines } of [...district.drivers.values()].flat()) {
      for (const line of lines) if (line.kind === 'lamps') checker.see(line);
    }
    expect(checker.verdict().unsafe).toEqual([]);
    expect(checker.verdict().lines).toBeGreaterThan(300);
  },
);
