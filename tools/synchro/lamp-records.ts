/** Finds the greens of a UTDF movement in a record of lamp changes. */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { UtdfMovement } from './utdf-reader.ts';

export interface LampChange {
  readonly atS: number;
  readonly lamps: Lamps;
}

export interface Span {
  readonly fromS: number;
  readonly untilS: number;
}

/** Returns the completed periods in which a condition holds. */
export const findSpans = <T extends { readonly atS: number }>(
  changes: readonly T[],
  holds: (change: T) => boolean,
): Span[] => {
  const edges = changes.filter((change, k) => {
    const previous = changes[k - 1];
    return holds(change) !== (previous !== undefined && holds(previous));
  });
  return edges.flatMap(({ atS }, k) => {
    const end = edges[k + 1];
    return k % 2 === 0 && end ? [{ fromS: atS, untilS: end.atS }] : [];
  });
};

const DIRECTIONS: Readonly<Record<string, string>> = { T: 's', L: 'l', R: 'r', U: 't' };

/** Returns the id of the signal group that controls a movement of the UTDF file. */
export const findGroupId = (
  { groups }: Intersection,
  { node, column, upNode, destNode }: UtdfMovement,
): string | undefined =>
  groups.find(({ movements = [] }) =>
    movements.some(
      ({ from, to, direction }) =>
        from.startsWith(`${node}.`) &&
        from.includes(`-${upNode}_`) &&
        to.endsWith(`-${destNode}`) &&
        direction === DIRECTIONS[column.charAt(2)],
    ),
  )?.id;
