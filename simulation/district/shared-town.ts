/**
 * Generates a district of shared intersections for simulations: a line of crossroads, each
 * controlled by two, three or four nodes.
 *
 * With two nodes, each controls one street. Two is the minimum number that can disagree, and the
 * least available layout, because both nodes must be running. With three nodes, one controls one
 * street and two share the other. With four, each controls one approach. Four nodes cost twice as
 * much to simulate as two, and retain a majority when one fails.
 */

import type { Intersection } from '../../protocol/district/district.ts';
import { discoveryDefault, lan } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { random } from './random.ts';
import { crossroads, group, links } from './town.ts';

/** The approaches of a shared crossroads, by compass direction. */
const APPROACHES = ['N', 'E', 'S', 'W'] as const;
type Approach = (typeof APPROACHES)[number];

export const sharerCounts = [2, 3, 4] as const;
/** The number of nodes that control a shared intersection. */
export type Sharers = (typeof sharerCounts)[number];

/** Maps each approach to the id suffix of its node. The suffix lists the node's approaches. */
const NODE_OF_APPROACH: Readonly<Record<Sharers, Readonly<Record<Approach, string>>>> = {
  2: { N: 'ns', E: 'ew', S: 'ns', W: 'ew' },
  3: { N: 'ns', E: 'e', S: 'ns', W: 'w' },
  4: { N: 'n', E: 'e', S: 's', W: 'w' },
};

/**
 * Returns the node count of each intersection for a district in which every intersection has
 * `sharers` nodes. The total is at least `nodes`.
 */
export const equalSharers = (nodes: number, sharers: Sharers): Sharers[] =>
  Array.from({ length: Math.ceil(nodes / sharers) }, () => sharers);

/**
 * The node counts to sample from. Two is listed twice, because it costs half as much to simulate as
 * four.
 */
const DRAWN_COUNTS: readonly Sharers[] = [2, 2, 3, 4];

/**
 * Generates a random node count for each intersection. The counts sum to `nodes`, with a minimum of
 * two.
 */
export const drawSharers = (seed: number, nodes: number): Sharers[] => {
  const draw = random(seed, 'sharers');
  const mix: Sharers[] = [];
  for (let left = Math.max(2, nodes); left > 0; ) {
    // Never leave a remainder of one node, because a shared intersection needs at least two.
    const some = draw.pick(DRAWN_COUNTS.filter((count) => count === left || count < left - 1));
    mix.push(some);
    left -= some;
  }
  return mix;
};

/**
 * Generates a district from the node count of each intersection. At every third crossroads, the
 * northern node also controls a pedestrian crossing.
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
