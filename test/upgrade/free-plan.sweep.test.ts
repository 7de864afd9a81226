/** A free plan in a district that has a member, lamp drivers and a client of 0.8.0. */
import { test } from 'vitest';
import { parseTimetable } from '../../runtime/operator/timetable-rows.ts';
import { relaxedTiming } from '../e2e/crossroads.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './rolling-upgrade.ts';

const HOSTS = [1, 2, 3];
const POLL = { timeout: 120_000, interval: 2_000 };

const createPlan = (id: string, splitS: number, fields: { free?: true } = {}) => ({
  id,
  cycleS: 2 * splitS,
  intersections: HOSTS.map((host) => ({
    id: `x${host}`,
    offsetS: 0,
    splits: ['ns', 'ew'].map((stage) => ({ stage, splitS })),
    ...fields,
  })),
});

test.skipIf(!hasRelease('0.8.0'))(
  'a free plan is refused or skipped until the last member is upgraded, and earlier clients then follow it',
  async ({ expect, onTestFinished }) => {
    const district = new MixedDistrict(discoveryPort(0));
    onTestFinished(() => district.sandbox.clear());
    const [day, night] = [createPlan('day', 5), createPlan('night', 7, { free: true })];
    const { file } = district;
    const intersections = file.intersections.map((one) => ({ ...one, control: 'coordinated' }));
    const old = { ...file, intersections, timing: relaxedTiming, plans: [day] };
    const plans = [day, night];
    const timetable = parseTimetable(['daily 00:00 night'], { plans });
    district.sandbox.file('old.json', old);
    district.sandbox.file('town.json', { ...old, plans, timetable });
    district.sandbox.file('night.json', night);
    district.fileNameOf = (build) => (build === 'current' ? 'town.json' : 'old.json');
    await district.createKeys('0.8.0');
    for (const host of HOSTS) district.startDriver(host, '0.8.0');
    await Promise.all(
      HOSTS.map((host) => district.startNode(host, host < 3 ? 'current' : '0.8.0')),
    );

    const readStatus = () => district.run('current', 'status');
    await expect.poll(readStatus, POLL).toMatch(/night needs a newer release on n3/);
    expect(await district.run('current', 'plan night.json')).toMatch(/^2 .*free.* on n3/s);
    const readPlanId = () =>
      district.nodes
        .get(1)
        ?.lines.flatMap((line) =>
          line.kind === 'fact' && line.event.type === 'phases.changed' ? [line.event.plan] : [],
        )
        .at(-1);
    await expect.poll(readPlanId, POLL).toMatch(/^day\./);

    await district.upgrade(3, { withDriver: false });
    await expect
      .poll(readStatus, POLL)
      .toMatch(/free \(no working[^\n]*x1, x2, x3.*night is due, and runs/s);
    expect(await readStatus()).not.toMatch(/newer release/);
    expect(await district.run('0.8.0', 'status')).toMatch(/^0 .*free/s);
    expect(await district.run('current', 'plan night.json')).toMatch(/^0 .*runs free/s);
    expect(await district.run('0.8.0', 'history')).toMatch(/^0 .*plan night/s);
    expect(await district.run('0.8.0', 'plan --automatic')).toMatch(/^0 .*night\.t/s);
  },
);
