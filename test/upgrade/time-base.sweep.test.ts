/** A rolling upgrade from 0.7.0, whose cycles count in cluster time, keeps a district in step. */
import { test } from 'vitest';
import { mod } from '../../protocol/arithmetic.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { MixedDistrict } from './rolling-upgrade.ts';

const HOSTS = [1, 2, 3];
const CYCLE_S = 13;
const TOLERANCE_S = 0.4;
const SETTLE_MS = 120_000;

const distanceS = (aS: number, bS: number) =>
  Math.min(mod(aS - bS, CYCLE_S), mod(bS - aS, CYCLE_S));

/** Returns the local time of day at which each green of NS has started, in seconds. */
const listStartsS = (district: MixedDistrict, host: number, sinceMs: number): number[] => {
  const changes = (district.drivers.get(host)?.[0]?.lines ?? []).filter(
    (one) => one.kind === 'lamps',
  );
  return changes
    .filter(
      ({ t, lamps }, k) =>
        t > sinceMs && lamps['NS'] === 'green' && changes[k - 1]?.lamps['NS'] !== 'green',
    )
    .map(({ t }) => mod(t / 1000 - new Date(t).getTimezoneOffset() * 60, 86_400));
};

test.skipIf(!hasRelease('0.7.0')).for([
  ['a district moves once, to count from midnight', 'wave'],
  ["a city's corridor does not move", 'corridor:main.1'],
] as const)('%s', async ([, id], { expect, onTestFinished }) => {
  const district = new MixedDistrict(discoveryPort(0));
  onTestFinished(() => district.sandbox.clear());
  await district.createKeys('0.7.0');
  for (const host of HOSTS) district.startDriver(host, '0.7.0');
  await Promise.all(HOSTS.map((host) => district.startNode(host, '0.7.0')));
  const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: CYCLE_S / 2 }));
  const intersections = HOSTS.map((host) => ({ id: `x${host}`, offsetS: 0, splits }));
  district.sandbox.file('plan.json', { id, cycleS: CYCLE_S, intersections });
  expect(await district.run('0.7.0', 'plan plan.json')).toMatch(/^0 /);

  const findErrorS = (hosts: readonly number[], sinceMs: number, referenceS?: number) => {
    const startsS = hosts.map((host) => listStartsS(district, host, sinceMs).slice(-2));
    if (startsS.some(({ length }) => length < 2)) return Number.POSITIVE_INFINITY;
    return Math.max(...startsS.flat().map((s) => distanceS(s, referenceS ?? startsS[0]?.[0] ?? 0)));
  };
  const awaitStep = async (referenceS?: number) => {
    const sinceMs = Date.now();
    await expect
      .poll(() => findErrorS(HOSTS, sinceMs, referenceS), { timeout: SETTLE_MS })
      .toBeLessThan(TOLERANCE_S);
  };
  await awaitStep();
  const [beforeS = 0] = listStartsS(district, 1, 0).slice(-1);

  const leader = Number((await district.status()).groups[0]?.leader?.slice(1));
  const [first = 0, last = 0] = HOSTS.filter((host) => host !== leader);
  const upgradeMs = Date.now();
  for (const host of [first, leader]) {
    await district.upgrade(host, { withDriver: false });
    await awaitStep(beforeS);
  }
  // The node that has not been touched has not moved at any time.
  const errorsS = listStartsS(district, last, upgradeMs).map((s) => distanceS(s, beforeS));
  expect(Math.max(...errorsS)).toBeLessThan(TOLERANCE_S);
  expect(await district.run('current', 'status')).toMatch(new RegExp(`midnight[^.]*n${last}`));

  await district.upgrade(last, { withDriver: false });
  await awaitStep(id === 'wave' ? 0 : beforeS);
  expect(await district.run('current', 'status')).not.toMatch(/midnight/);
});
