/**
 * Generates a district of shared intersections for simulations: crossroads along a line, each with
 * two, three or four nodes.
 *
 * With two nodes, each serves one street. Two are the fewest that can disagree, and the
 * intersection goes dark most easily, because both must be up. With three, one node serves one
 * street and two share the other. With four, each serves one approach. Four cost twice as much to
 * simulate as two, and keep a majority after a loss.
 */

import type { Intersection } from '../../protocol/district/district.ts';
import { discoveryDefault, lan } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { random } from './random.ts';
import { crossroads, group, links } from './town.ts';

/** The approaches of a shared crossroads. */
const APPROACHES = ['N', 'E', 'S', 'W'] as const;
type Approach = (typeof APPROACHES)[number];

export const sharerCounts = [2, 3, 4] as const;
/** The number of nodes that serve an intersection. */
export type Sharers = (typeof sharerCounts)[number];

/** The node that serves each approach. Its name lists its approaches. */
const NODE_OF_APPROACH: Readonly<Record<Sharers, Readonly<Record<Approach, string>>>> = {
  2: { N: 'ns', E: 'ew', S: 'ns', W: 'ew' },
  3: { N: 'ns', E: 'e', S: 'ns', W: 'w' },
  4: { N: 'n', E: 'e', S: 's', W: 'w' },
};

/**
 * The number of nodes of each intersection when all have `sharers`, with at least `nodes` in total.
 */
export const equalSharers = (nodes: number, sharers: Sharers): Sharers[] =>
  Array.from({ length: Math.ceil(nodes / sharers) }, () => sharers);

/** Pairs are drawn twice as often, because they cost half as much. */
const DRAWN_COUNTS: readonly Sharers[] = [2, 2, 3, 4];

/**
 * The number of nodes of each intersection, drawn from a seed, with `nodes` in total (two when
 * `nodes` is one).
 */
export const drawSharers = (seed: number, nodes: number): Sharers[] => {
  const draw = random(seed, 'sharers');
  const mix: Sharers[] = [];
  for (let left = Math.max(2, nodes); left > 0; ) {
    // A single node shares nothing.
    const some = draw.pick(DRAWN_COUNTS.filter((count) => count === left || count < left - 1));
    mix.push(some);
    left -= some;
  }
  return mix;
};

/**
 * Generates the district. At every third crossroads the northern node also serves a pedestrian
 * crossing.
 */
export const sharedTown = (mix: readonly Sharers[], name = 'shared'): District => {
  const count = mix.length;
  const label = (place: number) => String(place + 1).padStart(String(count).length, '0');
  return {
    name,
    expect: mix.reduce<number>((sum, sharers) => sum + sharers, 0),
    intersections: mix.map((sharers, place) => sharedCrossroads(label(place), place, sharers)),
    links: mix.flatMap((_, place) => links(place, { width: count, count, label })),
    plans: [],
    timing: lan(),
    discovery: discoveryDefault,
  };
};

const sharedCrossroads = (label: string, place: number, sharers: Sharers): Intersection => {
  const walk = place % 3 === 0 ? ['walk'] : [];
  const { node: _, ...crossing } = crossroads(label, place, place + 1);
  const holder = (approach: Approach) => `n${label}${NODE_OF_APPROACH[sharers][approach]}`;
  return {
    ...crossing,
    nodes: {
      ...Object.fromEntries(APPROACHES.map((approach) => [approach, holder(approach)])),
      ...Object.fromEntries(walk.map((id) => [id, holder('N')])),
    },
    groups: [
      ...APPROACHES.map((approach) => group(approach)),
      ...walk.map((id) => group(id, 'pedestrian')),
    ],
    conflicts: [
      ...['N', 'S'].flatMap((a) => ['E', 'W'].map((b): [string, string] => [a, b])),
      ...walk.flatMap((id) => ['E', 'W'].map((b): [string, string] => [id, b])),
    ],
    stages: [
      { id: 'ns', green: ['N', 'S', ...walk] },
      { id: 'ew', green: ['E', 'W'] },
    ],
  };
};
