/**
 * Derives the lanes of an approach and the turns that each lane allows. Imported movements specify
 * their lanes. Otherwise each signal group gets its own lane, and any additional lanes of the
 * street are assigned to through traffic.
 */
import type { Group, Link } from '../../protocol/district/district.ts';
import { computeLaneRank, dot, type Vector } from './approaches.ts';
import type { TurnDirection } from './road-network.ts';

export interface GroupMovements {
  readonly group: Group;
  /** Directions from which the signal group's traffic approaches. */
  readonly approaches: readonly Vector[];
}

export interface TurnDraft {
  readonly group: string;
  readonly direction: TurnDirection;
  readonly isGuessed: boolean;
}

export interface LaneDraft {
  readonly name: string;
  readonly turns: readonly TurnDraft[];
}

interface Movement extends TurnDraft {
  /** The origin lane or edge of the movement, as named in the district file. */
  readonly from: string | undefined;
}

/** The turns allowed if the district file lists no movements: all except U-turns. */
const DEFAULT_TURNS: readonly TurnDirection[] = ['l', 's', 'r'];
const DIRECTIONS: Record<string, TurnDirection> = {
  s: 's',
  l: 'l',
  L: 'l',
  r: 'r',
  R: 'r',
  t: 't',
};

/**
 * Returns the movements on one approach. If a signal group controls several approaches, each
 * movement is assigned to the approach of the street that it comes from.
 */
export const findMovements = (towards: Vector, byGroup: readonly GroupMovements[]): Movement[] =>
  byGroup.flatMap(({ group, approaches }): Movement[] => {
    const approachIndex = approaches.findIndex((approach) => dot(approach, towards) > 0.999);
    if (approachIndex < 0) return [];
    const { id, movements = [] } = group;
    if (movements.length === 0) {
      return DEFAULT_TURNS.map((direction) => ({
        group: id,
        direction,
        isGuessed: true,
        from: undefined,
      }));
    }
    const streets = [...new Set(movements.map(({ from }) => streetOf(from)))];
    return movements
      .filter(({ from }) => streets.indexOf(streetOf(from)) % approaches.length === approachIndex)
      .map(({ from, direction = 's' }) => ({
        group: id,
        direction: DIRECTIONS[direction] ?? 's',
        isGuessed: false,
        from,
      }));
  });

/** Matches the lane index suffix of a SUMO lane id, which has the form `EDGE_INDEX`. */
const LANE_SUFFIX_PATTERN = /_\d+$/;
const streetOf = (from: string): string => from.replace(LANE_SUFFIX_PATTERN, '');

interface Approach {
  readonly movements: readonly Movement[];
  readonly link: Link | undefined;
  /** Name prefix for lanes that the district file does not name. */
  readonly name: string;
}

/** Builds the lanes of an approach, ordered from the centre line to the kerb. */
export const buildLanes = ({ movements, link, name }: Approach): LaneDraft[] => {
  const isNamed = movements.every(
    ({ from }) => from !== undefined && LANE_SUFFIX_PATTERN.test(from),
  );
  const lanes = isNamed
    ? buildNamedLanes(movements)
    : buildGroupLanes(movements, link?.lanes ?? 1, name);
  return lanes.sort(
    (a, b) =>
      computeLaneRank(directionsOf(a)) - computeLaneRank(directionsOf(b)) ||
      (a.name < b.name ? 1 : -1),
  );
};

const directionsOf = ({ turns }: LaneDraft): string =>
  turns.map(({ direction }) => direction).join('');

const buildNamedLanes = (movements: readonly Movement[]): LaneDraft[] => {
  const names = [...new Set(movements.map(({ from }) => from ?? ''))];
  return names.map((name) => ({
    name,
    turns: distinctTurns(movements.filter(({ from }) => from === name)),
  }));
};

const buildGroupLanes = (
  movements: readonly Movement[],
  count: number,
  name: string,
): LaneDraft[] => {
  const groups = [...new Set(movements.map(({ group }) => group))];
  const turnsByGroup = groups.map((group) =>
    distinctTurns(movements.filter((movement) => movement.group === group)),
  );
  const straight = turnsByGroup.filter((turns) => turns.some(({ direction }) => direction === 's'));
  const widenedGroups = straight.length > 0 ? straight : turnsByGroup;
  const extraLaneCount = Math.max(0, count - turnsByGroup.length);
  const lanes = turnsByGroup.flatMap((turns) => {
    const rank = widenedGroups.indexOf(turns);
    const share =
      Math.floor(extraLaneCount / widenedGroups.length) +
      (rank < extraLaneCount % widenedGroups.length ? 1 : 0);
    return rank < 0 ? [turns] : distributeTurns(turns, 1 + share);
  });
  return lanes.map((turns, k) => ({ name: `${name}_${k}`, turns }));
};

/**
 * Distributes a signal group's turns over `count` lanes. Only the innermost lane allows left turns,
 * and only the kerb lane allows right turns.
 */
const distributeTurns = (turns: readonly TurnDraft[], count: number): TurnDraft[][] =>
  Array.from({ length: count }, (_, k) => {
    const allowed = turns.filter(({ direction }) => {
      if (direction === 's') return true;
      return direction === 'r' ? k === count - 1 : k === 0;
    });
    return allowed.length > 0 ? allowed : [...turns];
  });

const distinctTurns = (movements: readonly Movement[]): TurnDraft[] => {
  const byKey = new Map(
    movements.map(({ group, direction, isGuessed }) => [
      `${group} ${direction}`,
      { group, direction, isGuessed },
    ]),
  );
  return [...byKey.values()];
};
