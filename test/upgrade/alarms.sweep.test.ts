/** Upgrades a district with active alarms from the previous release, one node at a time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { DistrictStatus } from '../../runtime/operator/district-status.ts';
import { hasPreviousRelease, type Release } from '../e2e/previous-release.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];
/** A voter would report a path that the other release does not confirm within this time. */
const PATH_CHECK_MS = 70_000;
const ACTIVE = ['lampsLatched of n2', 'lampsLost of n3'];
/** A restart raises these for a moment, also without a change of the release. */
const RESTART_ALARMS = ['nodeLost', 'leaderless'];

test.skipIf(!hasPreviousRelease())(
  'a rolling upgrade loses no alarm and invents none, as both releases see it',
  { timeout: 900_000 },
  async () => {
    const district = new MixedDistrict(discoveryPort(0));
    onTestFinished(() => district.sandbox.clear());
    await district.createKeys('previous');
    for (const host of HOSTS) district.startDriver(host, 'previous');
    await Promise.all(HOSTS.map((host) => district.startNode(host, 'previous')));

    const readAlarms = async (build: Release) => {
      const text = await district.run(build, 'status --json --for 2');
      const json = text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1);
      const { alarms }: DistrictStatus = JSON.parse(json);
      return alarms.map(({ alarm, nodes }) => `${alarm} of ${nodes.join(', ')}`).sort();
    };
    const expectActiveAlarms = async (message: string) => {
      for (const build of ['previous', 'current'] as const)
        await expect.poll(() => readAlarms(build), { timeout: 60_000, message }).toEqual(ACTIVE);
    };
    const flash = district.launch('previous', 'flash x2 town.json');
    expect(await flash.ended(), flash.stderr).toBe(0);
    district.drivers.get(3)?.[0]?.signal('SIGKILL');
    await expectActiveAlarms('before the upgrade');

    const processes = [...district.nodes.values()];
    for (const host of HOSTS) {
      await district.stop(host, { withDriver: false });
      processes.push(district.launchNode(host, 'current'));
      await sleep(PATH_CHECK_MS);
      await expectActiveAlarms(`after n${host}`);
    }
    const raised = processes
      .flatMap(({ lines }) => lines)
      .flatMap((line) => (line.kind === 'alarm' ? line : []))
      .filter(({ alarm }) => !RESTART_ALARMS.includes(alarm))
      .map(({ alarm, node }) => `${alarm} of ${node}`);
    expect([...new Set(raised)].sort()).toEqual(ACTIVE);
  },
);
