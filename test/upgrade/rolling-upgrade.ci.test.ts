/**
 * Upgrades a running district from the previous release, one cabinet at a time. While it is mixed,
 * clients of both releases give commands, and a leader of each release merges a cluster of the other.
 */
import { test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { relaxedTiming } from '../e2e/crossroads.ts';
import { hasPreviousRelease, type Release } from '../e2e/previous-release.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];
const POLLING = { timeout: 90_000 };

test.skipIf(!hasPreviousRelease())(
  'a rolling upgrade with merges blocks no log, loses no order and shows no unsafe lamp',
  async ({ expect, onTestFinished }) => {
    const district = new MixedDistrict(discoveryPort(0));
    onTestFinished(() => district.sandbox.clear());
    // A leader must not change by itself, because the test needs one of each release.
    const file = { ...district.file, timing: relaxedTiming };
    district.sandbox.file('town.json', file);
    district.sandbox.file('apart.json', {
      ...file,
      expect: 1,
      discovery: { port: discoveryPort(1) },
    });
    await district.createKeys('previous');

    const give = async (build: Release, words: string) =>
      expect(await district.run(build, words), `${build}: ${words}`).toMatch(/^0 /);
    /** Waits until all three nodes vote in one cluster, and returns the host of its leader. */
    const awaitLeader = async (): Promise<number> => {
      const readClusters = async () => (await district.status()).groups;
      await expect.poll(readClusters, POLLING).toMatchObject([{ failuresTolerated: 1 }]);
      return Number((await readClusters())[0]?.leader?.slice(1));
    };

    const giveCommands = async (target: number) => {
      const x = `x${target}`;
      for (const build of ['current', 'previous'] as const) {
        const [order, group] = build === 'current' ? ['dark', 'EW'] : ['flash', 'NS'];
        for (const words of [
          `order ${x} ${order}`,
          `order ${x} normal`,
          `plan ${district.writePlan()}`,
          `preempt ${x} ${group} --for 8`,
        ])
          await give(build, words);
      }
      const committed = Math.max(...district.appliedIndexes());
      await expect
        .poll(() => Math.min(...district.appliedIndexes()), POLLING)
        .toBeGreaterThanOrEqual(committed);
    };

    /**
     * Boots an empty board apart, and then connects it. By then, its cluster has a flash order for
     * `host`, and the district a dark order for `other`. Returns the leader after the merge.
     */
    const mergeBoard = async (host: number, build: Release, other: number) => {
      await district.removeBoard(host);
      const apart = district.launchNode(host, build, 'apart.json');
      await expect.poll(() => apart.findFact('enrolment.enrolled'), POLLING).toBeDefined();
      // The order is committed but pending, because the board has no lamp driver on that port.
      expect(await district.run(build, `order x${host} flash`, 'apart.json')).toMatch(/^1 /);
      await give(build === 'current' ? 'previous' : 'current', `order x${other} dark`);
      await expect.poll(() => district.listLamps(other).at(-1), POLLING).toContain('dark');
      const since = new Map([host, other].map((one) => [one, district.listLamps(one).length]));

      await district.stop(host, { withDriver: false });
      const node = district.launchNode(host, build);
      await expect.poll(() => node.findFact('merge.yielded'), POLLING).toBeDefined();
      const leader = await awaitLeader();
      const { orders } = await district.status();
      expect(orders.map(({ intersection, order }) => `${intersection} ${order}`).sort()).toEqual(
        [`x${host} flash`, `x${other} dark`].sort(),
      );
      await expect.poll(() => district.listLamps(host).at(-1), POLLING).toContain('flashingAmber');
      expect(district.listLamps(other).at(-1)).toContain('dark');
      for (const [one, count] of since) {
        expect(district.listLamps(one).slice(count).flat()).not.toContain('green');
        await give(build, `order x${one} normal`);
      }
      return leader;
    };

    for (const host of HOSTS) district.startDriver(host, 'previous');
    await Promise.all(HOSTS.map((host) => district.startNode(host, 'previous')));
    const oldLeader = await awaitLeader();
    const [first = 0, second = 0] = HOSTS.filter((host) => host !== oldLeader);

    await district.upgrade(first, { withDriver: false });
    await giveCommands(first);
    expect(await mergeBoard(second, 'current', first)).toBe(oldLeader);

    // Only nodes of this release remain to lead, and the one that moves runs the previous release.
    expect(await mergeBoard(oldLeader, 'previous', second)).not.toBe(oldLeader);
    await giveCommands(oldLeader);

    for (const host of HOSTS) await district.upgrade(host, { withDriver: true });
    await giveCommands(first);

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
