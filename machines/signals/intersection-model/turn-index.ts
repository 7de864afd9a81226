/** Tells the turn lanes of an intersection, and the turns that have an arrow or need none. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { timingTableOf } from './timing-table.ts';

interface TurnIndex {
  readonly turnLanes: ReadonlySet<string>;
  readonly turnGroups: ReadonlySet<string>;
  readonly protectedGroups: ReadonlySet<string>;
  readonly unopposedTurns: ReadonlySet<string>;
  readonly opposedTurns: ReadonlySet<string>;
}

const turnIndexOf = memoise((intersection: Intersection): TurnIndex => {
  const { groups, stages, adaptiveStages = [] } = intersection;
  const movements = groups.flatMap((group) => group.movements ?? []);
  const through = movements.filter(({ direction = 's' }) => direction === 's');
  const turnLanes = new Set(movements.map(({ from }) => from));
  for (const { from } of through) turnLanes.delete(from);
  const protectedGroups = new Set([...stages, ...adaptiveStages].flatMap(({ green }) => green));
  const permissiveTurns = groups
    .filter(({ movements: own = [] }) => own.every(({ from }) => turnLanes.has(from)))
    .map(({ id }) => id)
    .filter((id) => stages.some(({ permissive }) => permissive?.includes(id)));
  const opposed = timingTableOf(intersection).permitted;
  return {
    turnLanes,
    turnGroups: new Set(
      groups.flatMap(({ id, movements: own = [] }) =>
        own.length > 0 && own.every(({ from }) => turnLanes.has(from)) ? id : [],
      ),
    ),
    protectedGroups,
    unopposedTurns: new Set(permissiveTurns.filter((id) => !opposed.has(id))),
    opposedTurns: new Set(permissiveTurns.filter((id) => opposed.has(id))),
  };
});

/** True if the `movements` of a lane are known, and none goes straight on. */
export const isTurnLane = (intersection: Intersection, lane: string): boolean =>
  turnIndexOf(intersection).turnLanes.has(lane);

/** True if the `movements` of a signal group are known, and all of them start on turn lanes. */
export const hasOnlyTurnLanes = (intersection: Intersection, group: string): boolean =>
  turnIndexOf(intersection).turnGroups.has(group);

/** True if a stage gives a signal group a protected green. */
export const hasArrow = (intersection: Intersection, group: string): boolean =>
  turnIndexOf(intersection).protectedGroups.has(group);

/** True for a turn whose permissive green has no oncoming traffic, such as a near-side overlap. */
export const isUnopposedTurn = (intersection: Intersection, group: string): boolean =>
  turnIndexOf(intersection).unopposedTurns.has(group);

/** True for a turn with its own lanes whose permissive green serves it only in oncoming gaps. */
export const isOpposedTurn = (intersection: Intersection, group: string): boolean =>
  turnIndexOf(intersection).opposedTurns.has(group);
