/** Finds the neighbours that were coordinated with a signal, and are not after its retiming. */
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import type { Streets } from '../../formats/synchro/utdf/streets.ts';
import { findCommonCycleS } from '../../machines/signals/coordination/own-cycle.ts';
import { mod } from '../../protocol/arithmetic.ts';
import { isUncoordinated, type SignalLink } from './analysis/network.ts';

export interface LostCoordination {
  /** The id and the streets of the neighbour. */
  readonly id: string;
  readonly name: string;
  /** The id of the retimed signal. */
  readonly with: string;
  /** False if neither of the two cycles is a multiple of the other any more. */
  readonly hasCommonCycle: boolean;
  readonly cause: string;
}

/** A green that moves by no more than this still meets its platoons. */
const SHIFT_MAX_S = 5;

/** `retimed` has the new timings by id. The search has considered the offsets of `searchedIds`. */
export const findLostCoordination = (
  retimed: ReadonlyMap<string, Controller>,
  {
    links,
    streets,
    searchedIds,
  }: { links: readonly SignalLink[]; streets: Streets; searchedIds: readonly string[] },
): LostCoordination[] => {
  const found = new Map<string, LostCoordination>();
  for (const { from, to } of links) {
    if (isUncoordinated(from) || isUncoordinated(to) || !findCommonCycleS(from.cycleS, to.cycleS))
      continue;
    for (const [before, { id, nodes, cycleS: oldS }] of [
      [from, to] as const,
      [to, from] as const,
    ]) {
      const after = retimed.get(before.id);
      if (!after) continue;
      const cycleS = retimed.get(id)?.cycleS ?? oldS;
      const hasCommonCycle = findCommonCycleS(cycleS, after.cycleS) !== undefined;
      const cause = hasCommonCycle
        ? !searchedIds.includes(id) && describeShift(before, after)
        : `its cycle is ${cycleS} s, and the new cycle is ${after.cycleS} s`;
      if (cause)
        found.set(`${id} ${before.id}`, {
          id,
          name: streets.readName(nodes),
          with: before.id,
          hasCommonCycle,
          cause,
        });
    }
  }
  return [...found.values()];
};

const describeShift = (before: Controller, after: Controller): string | undefined => {
  const { cycleS } = after;
  if (cycleS !== before.cycleS) return `the cycle changes from ${before.cycleS} to ${cycleS} s`;
  const shiftsS = after.phases.map(({ startS }, k) => {
    const shiftS = mod(
      after.offsetS + startS - before.offsetS - (before.phases[k]?.startS ?? 0),
      cycleS,
    );
    return Math.min(shiftS, cycleS - shiftS);
  });
  const largestS = Math.round(Math.max(...shiftsS));
  return largestS > SHIFT_MAX_S
    ? `the cycles still fit, but greens move by up to ${largestS} s`
    : undefined;
};
