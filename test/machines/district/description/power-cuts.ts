/** Runs the documented procedure for changing an intersection, with a power cut during it. */
import { expect } from 'vitest';
import { digestOf } from '../../../../protocol/digest.ts';
import type { DistrictFile, Group, Intersection } from '../../../../protocol/district/district.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { countGreens, judgeChangeover } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';

export const withTimes = (base: Intersection, times: Record<string, Partial<Group>>) => ({
  ...base,
  groups: base.groups.map((group) => ({ ...group, ...times[group.id] })),
});

/** Each description's lamps violate the other's rules, so a mixture cannot pass unnoticed. */
const createChange = (base: Intersection) => ({
  before: withTimes(base, { NS: { amberS: 3, redClearanceS: 4 }, EW: { amberS: 1 } }),
  after: withTimes(base, { NS: { amberS: 1, redClearanceS: 1 }, EW: { amberS: 2 } }),
  redMs: 7_000,
});

const { node: _, programs: __, ...plain } = crossroad(1);
export const SINGLE = createChange({ ...plain, node: 'n1' });
export const SHARED = createChange({ ...plain, nodes: { NS: 'n1', EW: 'n2' } });

/** Returns a district of three nodes that contains `x1`. */
export const districtWith = (x1: Intersection): DistrictFile => ({
  name: 'changing',
  expect: 3,
  intersections: [x1, ...[2, 3].slice(nodesOf(x1).length - 1).map(crossroad)],
});

/** Starts a district, and returns it once `x1` has served both streets. */
export const startDistrict = async (x1: Intersection, seed = 1): Promise<ChangingDistrict> => {
  const district = new ChangingDistrict(districtWith(x1), seed);
  await runUntilGreens(district);
  return district;
};

export const runUntilGreens = async (district: ChangingDistrict, count = 3): Promise<void> => {
  const fromMs = district.clock.now();
  const hasServed = () => countGreens(district.lampsOf('x1', fromMs)) >= count;
  for (let second = 0; second < 240 && !hasServed(); second += 1) await district.pass(1_000);
  expect(countGreens(district.lampsOf('x1', fromMs))).toBeGreaterThanOrEqual(count);
};

export interface PowerCut {
  readonly change: typeof SINGLE;
  readonly hosts: readonly string[];
  /** The time of the cut after the command. The files are copied one second before the command. */
  readonly atMs: number;
  readonly forMs: number;
  readonly seed?: number;
}

/** Returns which description runs afterwards, having checked that everything agrees on it. */
export const changeWithPowerCut = async ({ change, hosts, atMs, forMs, seed }: PowerCut) => {
  const { before, after } = change;
  const district = await startDistrict(before, seed);
  const cabinets = nodesOf(after).map((id) => district.host(id));
  const at = (ms: number, act: () => void) => district.clock.setTimeout(act, 2_000 + ms);
  for (const [k, host] of cabinets.entries())
    at(-1_000 + k * 400, () => host.copyFile(districtWith(after)));
  at(0, () => district.change(after, 'n3'));
  for (const id of hosts) {
    at(atMs, () => district.host(id).powerOff());
    at(atMs + forMs, () => district.host(id).powerOn());
  }
  await district.pass(2_000 + Math.max(0, atMs + forMs) + 10_000);
  await runUntilGreens(district, 4);
  const outcome = judgeChangeover(district.lampsOf('x1'), change);
  const digest = digestOf(outcome === 'new' ? after : before);
  expect([outcome, district.failures]).toEqual([expect.stringMatching(/^(old|new)$/), []]);
  for (const { node, driver, alarms } of cabinets) {
    expect(node?.description?.status).toMatchObject({ running: digest, agreed: digest });
    expect(digestOf(driver?.intersection)).toBe(digest);
    expect(alarms).toEqual(
      outcome === 'new' ? [] : [expect.stringContaining('greenwave change x1')],
    );
  }
  return outcome;
};
