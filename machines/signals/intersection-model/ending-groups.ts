/**
 * Decides which greens end in a stage change. Besides the groups that the new stage does not want,
 * a wanted group is *interrupted* (it gets amber and red, and starts again) in four cases:
 *
 * - Its green changes from protected to permissive beside a movement that it must yield to.
 *   Vehicles that entered on the protected green may still be in the intersection. A green arrow is
 *   interrupted even without such a movement, because a yellow arrow must follow it (MUTCD 4F.17).
 * - It is a turn that yields to a crossing whose walk starts. Walk never starts later than the turn.
 * - It is the oncoming traffic of a permitted turn that ends. Otherwise the turning driver, who
 *   sees amber, would assume that oncoming traffic stops too (yellow trap). A flashing yellow arrow
 *   stays on instead, if the new stage allows it.
 * - It is a permissive turn whose adjacent through signal turns red, and it has no flashing yellow
 *   arrow.
 */
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { findGroupsLosingProtection, greenGroupsOf } from '../../../protocol/district/queries.ts';
import { type GreenTimes, hasGreenAfter, lampIn, openGreenOf } from './green-times.ts';
import {
  listOncomingGroups,
  type TimingTable,
  type TrapOptions,
  timingTableOf,
} from './timing-table.ts';

export interface EndingOptions extends TrapOptions {
  readonly atMs: number;
  /** Greens that must end in any case, even if they are wanted. */
  readonly interrupted?: readonly string[];
}

/** Returns the signal groups whose open green ends in a change to `wanted`. */
export const findEndingGroups = (
  intersection: Intersection,
  times: GreenTimes,
  wanted: Stage,
  options: EndingOptions,
): Set<string> => {
  const { interrupted = [] } = options;
  const table = timingTableOf(intersection);
  const lit = [...table.groups.keys()].filter((id) => openGreenOf(times, id));
  const isPermissive = (id: string) => openGreenOf(times, id)?.lamp === 'greenPermissive';
  const isStarting = (id: string) =>
    lampIn(wanted, id) !== undefined && !hasGreenAfter(times, id, options.atMs);
  const yieldsToNewWalk = (id: string) =>
    table.crossings.some(([turn, crossing]) => turn === id && isStarting(crossing));
  const wasProtected = (id: string) =>
    times[id]?.some(({ lamp, untilMs }, k, greens) => {
      if (lamp !== 'green' || untilMs === null) return lamp === 'green';
      return greens[k + 1]?.fromMs === untilMs && untilMs >= options.atMs;
    });
  const losesArrow = (id: string) =>
    table.groups.get(id)?.group.head !== undefined &&
    openGreenOf(times, id)?.lamp === 'green' &&
    lampIn(wanted, id) === 'greenPermissive';
  const ending = new Set([
    ...interrupted,
    ...lit.filter((id) => !lampIn(wanted, id) || yieldsToNewWalk(id) || losesArrow(id)),
    ...findGroupsLosingProtection(
      intersection,
      { id: '', green: lit.filter(wasProtected), permissive: lit.filter(isPermissive) },
      wanted,
    ),
  ]);
  const canStayFlashing = (id: string) =>
    table.groups.get(id)?.group.head === 'flashingYellowArrow' &&
    !yieldsToNewWalk(id) &&
    !lampIn(wanted, id) &&
    !interrupted.includes(id) &&
    greenGroupsOf(wanted).every((other) =>
      table.conflicts.allows(id, true, other, !wanted.green.includes(other)),
    );
  const oncomingOf = (id: string) => listOncomingGroups(table, id, openGreenOf(times, id), options);
  const held: string[] = [];
  // Iterating a set also visits the members that the loop adds.
  for (const id of ending) {
    const trapping = oncomingOf(id).filter((other) => lit.includes(other) && !ending.has(other));
    if (trapping.length > 0 && isPermissive(id) && canStayFlashing(id)) held.push(id);
    else for (const other of trapping) ending.add(other);
    for (const [turn, through] of table.adjacent) {
      if (through === id && isPermissive(turn) && outlastsThrough(table, wanted, [turn, through]))
        ending.add(turn);
    }
  }
  // An arrow stays on only if no other turn, for which it is the oncoming traffic, ends. Otherwise
  // it ends like any turn, together with its own oncoming traffic.
  const isTrapping = (id: string) =>
    [...ending].some((turn) => !held.includes(turn) && oncomingOf(turn).includes(id));
  const trapping = held.filter(isTrapping);
  if (trapping.length === 0) return ending.difference(new Set(held));
  return findEndingGroups(intersection, times, wanted, {
    ...options,
    interrupted: [...interrupted, ...trapping],
  });
};

/**
 * True if a permissive turn that stayed green would do so beside the red of its through signal,
 * although the new stage does not ask for that.
 */
const outlastsThrough = (
  { groups, permitted }: TimingTable,
  wanted: Stage,
  [turn, through]: readonly [string, string],
): boolean => {
  if (lampIn(wanted, through)) return true;
  const amberMs = groups.get(through)?.amberMs ?? 0;
  return (
    lampIn(wanted, turn) === 'green' &&
    (permitted.get(turn) ?? []).some(
      ({ oncoming }) => (groups.get(oncoming)?.intergreensMs.get(turn) ?? 0) > amberMs,
    )
  );
};
