/** Runs this release's commands against nodes of the previous release, and the other way round. */
import { test } from 'vitest';
import { relaxedTiming } from '../e2e/crossroads.ts';
import { hasPreviousRelease, type Release } from '../e2e/previous-release.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];

test.runIf(hasPreviousRelease()).for<[Release, Release]>([
  ['current', 'previous'],
  ['previous', 'current'],
])('commands of %s work against nodes of %s', async ([commands, nodes], context) => {
  const { expect, onTestFinished } = context;
  const district = new MixedDistrict(discoveryPort(nodes === 'current' ? 0 : 1));
  onTestFinished(() => district.sandbox.clear());
  // 0.10.0 knows no other field that accepts the short amber.
  const intersections = district.file.intersections.map((one) => ({ ...one, statutoryAmberS: 1 }));
  district.sandbox.file('town.json', { ...district.file, intersections, timing: relaxedTiming });
  await district.createKeys(nodes);
  for (const host of HOSTS) district.startDriver(host, nodes);
  await Promise.all(HOSTS.map((host) => district.startNode(host, nodes)));
  const give = async (words: string, expected = /^0 /) =>
    expect(await district.run(commands, words), words).toMatch(expected);

  await give('preempt x1 NS');
  await give('preempt x1 NS');
  await give('preempt x1 NS --clear');
  await give('priority x1 EW');
  await give(`plan ${district.writePlan()}`);
  await give('timetable --from-file');
  await give('change x1');
  await give('order x2 flash --for 1m --by ann');
  await give('order x2 flash --for 2m --by ann', /^0 .*replaces/s);
  await give('order x1 dark --by crew');
  await give('history', /^0 .*crew/s);
  await give('status --for 2', /^0 .*crew/s);
  await give('order x1 flash --for 5s --by ann', /^[01] .*suspends dark by crew/s);
  await give('preempt x1 NS --for 20', /^1 .*under the order/s);
  await give('order', /^0 .*dark.*crew/s);
  await give('order x1 normal');
  await give('retire x3');
});
