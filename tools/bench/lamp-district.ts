/**
 * Generates the district for the lamp latency benchmark, with single-node intersections and
 * intersections shared by three nodes. Green times and cluster timeouts are short, which shortens
 * the start-up delay and the wait for an unresponsive holder's right of way to expire.
 */
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { lan, type Timing } from '../../protocol/district/timing.ts';

/**
 * Cluster timing that tolerates process pauses, because all nodes share one host. The other
 * timeouts are as short as that tolerance allows.
 */
export const brisk: Timing = {
  ...lan(),
  acceptablePauseMs: 800,
  leaderSilenceMs: 1_500,
  placeSpacingMs: 70,
  electionTimeoutMs: 2_000,
  rightHorizonMs: 15_000,
};

const group = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 2,
  maxGreenS: 8,
  amberS: 1,
  redClearanceS: 0.5,
});

/** Signal groups a and b conflict. Signal group c is green together with a. */
const streets = (groups: readonly string[]): Omit<Intersection, 'id' | 'position'> => ({
  groups: groups.map(group),
  conflicts: groups.filter((id) => id !== 'b').map((id) => [id, 'b']),
  yields: [],
  stages: [
    { id: 'across', green: groups.filter((id) => id !== 'b') },
    { id: 'along', green: ['b'] },
  ],
});

/** Creates a shared intersection with one node per signal group, such as `s1a`, `s1b` and `s1c`. */
const shared = (place: number): Intersection => ({
  ...streets(['a', 'b', 'c']),
  id: `s${place}`,
  position: [place * 300, 0],
  nodes: Object.fromEntries(['a', 'b', 'c'].map((id) => [id, `s${place}${id}`])),
});

const whole = (place: number): Intersection => ({
  ...streets(['a', 'b']),
  id: `w${place}`,
  position: [place * 300, 300],
  node: `w${place}`,
});

const upTo = (count: number) => Array.from({ length: count }, (_, k) => k + 1);

interface Size {
  readonly name: string;
  readonly port: number;
  readonly shared: number;
  readonly whole: number;
}

export const lampDistrict = ({ name, port, ...count }: Size): DistrictFile => ({
  name,
  expect: count.shared * 3 + count.whole,
  intersections: [...upTo(count.shared).map(shared), ...upTo(count.whole).map(whole)],
  timing: brisk,
  discovery: { port },
});
