/**
 * Decides which greens end in a stage change. Besides the groups that the new stage does not want,
 * a wanted group is *interrupted* (it gets amber and red, and starts again) in four cases:
 *
 * - Its green changes from protected to permissive beside a movement that it must yield to.
 *   Vehicles that entered on the protected green may still be in the intersection. A green arrow is
 *   interrupted even without such a movement, because a yellow arrow must follow it (MUTCD 4F.17).
 * - It is a turn that yields to a crossing whose walk starts. Walk never starts later than the turn.
 * - It is the oncoming traffic of a permissive turn that ends. Otherwise the turning driver, who
 *   sees amber, would assume that oncoming traffic stops too (yellow trap). A flashing yellow arrow
 *   stays on instead, if the new stage allows it. A through green that a five-section head repeats
 *   counts as such a turn.
 * - It is a permissive turn whose adjacent through signal turns red, and it has no flashing yellow
 *   arrow.
 */
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { findGroupsLosingProtection, greenGroupsOf } from '../../../protocol/district/queries.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import { type GreenTimes, hasGreenAfter, lampIn, openGreenOf } from './green-times.ts';
import { type TimingTable, timingTableOf } from './timing-table.ts';

export interface EndingOptions {
  readonly atMs: number;
  /** True if the change follows the configured sequence, which keeps its accepted yellow traps. */
  readonly keepsAcceptedTraps?: boolean;
  /** Wanted greens that must be interrupted in any case. */
  readonly interrupted?: readonly string[];
}

/** Returns the pairs [turn, oncoming] that a stage change must not trap. */
export const guardedPairsOf = (
  { opposing, acceptedTraps }: TimingTable,
  { keepsAcceptedTraps }: EndingOptions,
) => (keepsAcceptedTraps ? opposing.filter((pair) => !acceptedTraps.includes(pair)) : opposing);

/** The same for the circular greens of five-section heads, as pairs [through, oncoming]. */
export const guardedCircularOf = (table: TimingTable, { keepsAcceptedTraps }: EndingOptions) =>
  keepsAcceptedTraps ? table.unacceptedCircular : table.circular;

/** Returns the signal groups whose open green ends in a change to `wanted`. */
export const findEndingGroups = (
  intersection: Intersection,
  times: GreenTimes,
  wanted: Stage,
  options: EndingOptions,
): Set<string> => {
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
    ...(options.interrupted ?? []),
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
    greenGroupsOf(wanted).every((other) =>
      table.conflicts.allows(id, true, other, !wanted.green.includes(other)),
    );
  const pairs = guardedPairsOf(table, options);
  const held: string[] = [];
  // Iterating a set also visits the members that the loop adds.
  for (const id of ending) {
    const trapping = lit.filter(
      (other) => isPermissive(id) && !ending.has(other) && hasPair(pairs, id, other),
    );
    if (trapping.length > 0 && canStayFlashing(id)) held.push(id);
    else for (const other of trapping) ending.add(other);
    for (const [through, oncoming] of guardedCircularOf(table, options)) {
      if (through === id && lit.includes(oncoming)) ending.add(oncoming);
    }
    for (const [turn, through] of table.adjacent) {
      if (through === id && isPermissive(turn) && outlastsThrough(table, wanted, [turn, through]))
        ending.add(turn);
    }
  }
  // An arrow stays on only if no other turn, for which it is the oncoming traffic, ends.
  const isTrapping = (id: string) =>
    pairs.some(([turn, other]) => other === id && ending.has(turn) && !held.includes(turn));
  for (const id of held.filter((one) => !isTrapping(one))) ending.delete(id);
  return ending;
};

/**
 * True if a permissive turn that stayed green would do so beside the red of its through signal,
 * although the new stage does not ask for that.
 */
const outlastsThrough = (
  { groups, opposing }: TimingTable,
  wanted: Stage,
  [turn, through]: readonly [string, string],
): boolean => {
  if (lampIn(wanted, through)) return true;
  const amberMs = groups.get(through)?.amberMs ?? 0;
  return (
    lampIn(wanted, turn) === 'green' &&
    opposing.some(
      ([id, oncoming]) =>
        id === turn && (groups.get(oncoming)?.intergreensMs.get(turn) ?? 0) > amberMs,
    )
  );
};
