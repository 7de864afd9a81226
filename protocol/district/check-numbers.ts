/**
 * Checks that the external numbers in a district file, which event logs and field protocols use,
 * are unique.
 */
import type { Path, Report } from './check-intersection.ts';
import type { Numbered, NumberedIntersection } from './district.ts';

interface AssignedNumber {
  readonly path: Path;
  readonly number: number | undefined;
  /**
   * Id of the item, such as a signal group or a lane, to which this number is assigned in event
   * logs and field protocols.
   */
  readonly owner: string;
}

export const reportNumbers = ({ intersections, plans = [] }: Numbered, report: Report): void => {
  reportDuplicates(collectNumbers(intersections, ['intersections'], 'number'), report);
  reportDuplicates(collectNumbers(plans, ['plans'], 'number'), report);
  intersections.forEach((item, k) => {
    const at = ['intersections', k];
    for (const numberSpace of listNumberSpaces(item)) {
      reportDuplicates(numberSpace, (path, message) => report([...at, ...path], message));
    }
  });
};

type Key = 'number' | 'callNumber' | 'preemptNumber' | 'advanceNumber';
type NumberedItem = { readonly id: string } & { readonly [K in Key]?: number };

const collectNumbers = (items: readonly NumberedItem[], at: Path, key: Key): AssignedNumber[] =>
  items.map((item, k) => ({ path: [...at, k, key], number: item[key], owner: item.id }));

/**
 * Returns the numbers that an intersection uses in event logs and field protocols, grouped into
 * lists. A number must be unique within its list. Pedestrian and vehicle signal groups are listed
 * separately, because a crossing often has the same number as the parallel vehicle signal group.
 */
const listNumberSpaces = ({ groups, lanes = [] }: NumberedIntersection): AssignedNumber[][] => {
  const numbers = collectNumbers(groups, ['groups'], 'number');
  const isPedestrian = (_: unknown, k: number) => groups[k]?.kind === 'pedestrian';
  return [
    numbers.filter(isPedestrian),
    numbers.filter((item, k) => !isPedestrian(item, k)),
    collectNumbers(groups, ['groups'], 'callNumber'),
    collectNumbers(groups, ['groups'], 'preemptNumber'),
    lanes.flatMap((_, k) =>
      (['number', 'advanceNumber'] as const).flatMap(
        (key) => collectNumbers(lanes, ['lanes'], key)[k] ?? [],
      ),
    ),
  ];
};

const reportDuplicates = (all: readonly AssignedNumber[], report: Report): void => {
  const owners = new Map<number, string>();
  for (const { path, number, owner } of all) {
    if (number === undefined) continue;
    const other = owners.get(number);
    if (other === undefined) owners.set(number, owner);
    else report(path, `${number} is already used by ${other}; choose another number or omit it`);
  }
};
