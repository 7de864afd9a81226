/**
 * Checks that the external numbers in a district file, which event logs and field protocols use,
 * are unique.
 */
import type { Path, Report } from './check-intersection.ts';
import type { NumberedIntersection } from './district.ts';
import type { Numbered } from './numbers.ts';

interface Given {
  readonly path: Path;
  readonly number: number | undefined;
  /** Id of the item that has the number. */
  readonly owner: string;
}

export const reportNumbers = ({ intersections, plans = [] }: Numbered, report: Report): void => {
  reportDoubles(given(intersections, ['intersections'], 'number'), report);
  reportDoubles(given(plans, ['plans'], 'number'), report);
  intersections.forEach((one, k) => {
    const at = ['intersections', k];
    for (const alike of numbersWithin(one)) {
      reportDoubles(alike, (path, message) => report([...at, ...path], message));
    }
  });
};

type Key = 'number' | 'callNumber' | 'preemptNumber' | 'advanceNumber';
type Thing = { readonly id: string } & { readonly [K in Key]?: number };

const given = (things: readonly Thing[], at: Path, key: Key): Given[] =>
  things.map((one, k) => ({ path: [...at, k, key], number: one[key], owner: one.id }));

/**
 * Returns the lists within which an intersection's numbers must be unique. Pedestrian and vehicle
 * groups are listed separately, because a crossing often shares the number of the parallel vehicle
 * group.
 */
const numbersWithin = ({ groups, lanes = [] }: NumberedIntersection): Given[][] => {
  const numbers = given(groups, ['groups'], 'number');
  const isWalk = (_: unknown, k: number) => groups[k]?.kind === 'pedestrian';
  return [
    numbers.filter(isWalk),
    numbers.filter((one, k) => !isWalk(one, k)),
    given(groups, ['groups'], 'callNumber'),
    given(groups, ['groups'], 'preemptNumber'),
    lanes.flatMap((_, k) =>
      (['number', 'advanceNumber'] as const).flatMap(
        (key) => given(lanes, ['lanes'], key)[k] ?? [],
      ),
    ),
  ];
};

const reportDoubles = (all: readonly Given[], report: Report): void => {
  const owners = new Map<number, string>();
  for (const { path, number, owner } of all) {
    if (number === undefined) continue;
    const other = owners.get(number);
    if (other === undefined) owners.set(number, owner);
    else report(path, `${number} is already used by ${other}; choose another number or omit it`);
  }
};
