/**
 * Upgrades a running district from the previous release, one cabinet at a time. While it is mixed,
 * a leader of each release takes commands from a client of the other, and merges a cluster of the other.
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
    // `greenwave change` refuses an amber below the statutory one.
    const intersections = district.file.intersections.map((one) => ({
      ...one,
      statutoryAmberS: 1,
    }));
    // A leader must not change by itself, because the test needs one of each release.
    const file = { ...district.file, intersections, timing: relaxedTiming };
    district.sandbox.file('town.json', file);
    district.sandbox.file('apart.json', {
      ...file,
      expect: 1,
      discovery: { port: discoveryPort(1) },
    });
    await district.createKeys('previous');

    const give = async (build: Release, words: string, expected = /^0 /) =>
      expect(await district.run(build, words), `${build}: ${words}`).toMatch(expected);
    /** Waits until all three nodes vote in one cluster, and returns the host of its leader. */
    const awaitLeader = async (): Promise<number> => {
      const readClusters = async () => (await district.status()).groups;
      await expect.poll(readClusters, POLLING).toMatchObject([{ failuresTolerated: 1 }]);
      return Number((await readClusters())[0]?.leader?.slice(1));
    };

    const awaitReplication = async () => {
      const committed = Math.max(...district.appliedIndexes());
      await expect
        .poll(() => Math.min(...district.appliedIndexes()), POLLING)
        .toBeGreaterThanOrEqual(committed);
    };

    const giveCommands = async (build: Release, target: number) => {
      const x = `x${target}`;
      for (const words of [
        `preempt ${x} NS`,
        `preempt ${x} NS --clear`,
        `priority ${x} EW`,
        `plan ${district.writePlan()}`,
        'timetable --from-file',
        `change ${x}`,
        `order ${x} flash --for 1m --by ann`,
      ])
        await give(build, words);
      await give(build, `order ${x} dark --by ${build}`, /^0 .*replaces/s);
      await give(build, `preempt ${x} NS --for 20`, /^1 .*under the order/s);
      await give(build, 'history', new RegExp(`^0 .*${build}`, 's'));
      await give(build, `order ${x} normal`);
      await awaitReplication();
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
    await giveCommands('current', first);
    expect(await mergeBoard(second, 'current', first)).toBe(oldLeader);

    // Only nodes of this release remain to lead, and the one that moves runs the previous release.
    expect(await mergeBoard(oldLeader, 'previous', second)).not.toBe(oldLeader);
    await giveCommands('previous', oldLeader);

    // Both releases see the alarm of a node of either release.
    for (const host of [first, oldLeader]) {
      district.drivers.get(host)?.at(-1)?.signal('SIGTERM');
      for (const build of ['previous', 'current'] as const)
        await expect
          .poll(async () => (await district.status(build)).alarms, POLLING)
          .toMatchObject([{ alarm: 'lampsLost', nodes: [`n${host}`] }]);
      await district.upgrade(host, { withDriver: true });
    }
    await district.upgrade(second, { withDriver: true });
    await give('current', `plan ${district.writePlan()}`);
    await awaitReplication();

    const { groups, alarms } = await district.status();
    expect([groups.map(({ view }) => view), alarms]).toEqual([[['n1', 'n2', 'n3']], []]);
    const checker = createSafetyChecker(district.file.intersections);
    for (const drivers of district.drivers.values()) {
      const shown = drivers.flatMap(({ lines }) => lines).filter((line) => line.kind === 'lamps');
      for (const line of shown) checker.see(line);
      // The number of lines depends on the host's speed, but every signal must have cycled.
      expect(shown.flatMap(({ lamps }) => Object.values(lamps))).toEqual(
        expect.arrayContaining(['green', 'amber', 'red']),
      );
    }
    expect(checker.verdict().unsafe).toEqual([]);
    expect(checker.verdict().lines).toBeGreaterThan(0);
    await give('previous', 'retire x3');
  },
);
