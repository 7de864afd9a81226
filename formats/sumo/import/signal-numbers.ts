/**
 * Numbers signal groups as the network does: by the phase numbers that a program states or that a
 * NEMA program has, and otherwise by the signal group's first link index, counted from 1.
 */
import { NUMBER_MAX } from '../../../protocol/district/number-limits.ts';
import { findTimingPhases } from '../programs/dual-ring.ts';
import { findLogNumbers } from '../programs/log-numbers.ts';
import type { SumoPhase } from '../programs/signal-programs.ts';
import type { Light, Signal } from './lights.ts';
import type { SignalGroup } from './signal-groups.ts';

/**
 * Returns one number per signal group. An entry is undefined if the network provides no number, or
 * if the number is already in use.
 */
export const assignSignalNumbers = (
  { programs, farSide }: Light,
  groups: readonly SignalGroup[],
): (number | undefined)[] => {
  const rings = programs.findLast(({ ringPhases }) => ringPhases)?.ringPhases;
  const { phases: stated } = findLogNumbers(programs);
  const candidates =
    (stated && rankStatedNumbers(groups, stated, farSide)) ??
    (rings && rankPhaseNumbers(groups, rings, farSide)) ??
    groups.map((group) => ({ group, number: firstLinkOf(group) + 1 }));
  const numbers = new Map<SignalGroup, number>();
  const taken = new Set<string>();
  for (const { group, number } of candidates) {
    // A pedestrian signal group often shares its number with the parallel vehicle signal group.
    const key = `${group.kind === 'pedestrian'} ${number}`;
    if (!Number.isInteger(number) || number < 1 || number > NUMBER_MAX) continue;
    if (taken.has(key) || numbers.has(group)) continue;
    taken.add(key);
    numbers.set(group, number);
  }
  return groups.map((group) => numbers.get(group));
};

const firstLinkOf = ({ signals: [first] }: SignalGroup): number => first?.link ?? 0;

/** The highest phase number of common controllers. */
const PHASE_NUMBER_MAX = 16;

/**
 * A phase may have become several signal groups, for example for a turn on red. Its through movement
 * gets the number, and the other groups get numbers that nobody takes for a phase.
 */
const rankStatedNumbers = (
  groups: readonly SignalGroup[],
  stated: readonly number[],
  farSideTurn: string,
) => {
  const rankOf = ({ movements }: Signal) =>
    Math.max(...movements.map(({ direction }) => [farSideTurn, 's'].indexOf(direction)));
  const firstSpare = Math.max(PHASE_NUMBER_MAX, ...stated) + 1;
  return [
    ...groups
      .flatMap((group) =>
        group.signals.map((one) => ({ group, number: stated[one.link] ?? 0, rank: rankOf(one) })),
      )
      .sort((a, b) => b.rank - a.rank),
    ...groups.map((group) => ({ group, number: firstSpare + firstLinkOf(group) })),
  ];
};

/**
 * Pairs each signal group with the phases in which it is green. The movement that a phase protects
 * comes before those that only run beside it: permissive movements, near-side turns and overlaps.
 */
const rankPhaseNumbers = (
  groups: readonly SignalGroup[],
  phases: readonly SumoPhase[],
  farSideTurn: string,
) =>
  groups
    .flatMap((group) => {
      const link = firstLinkOf(group);
      const goes = (wanted: string) =>
        group.kind === 'vehicle' &&
        group.signals.some(({ movements }) =>
          movements.some(({ direction }) => direction?.toLowerCase() === wanted),
        );
      return findTimingPhases(phases, link).map(({ state, nema }, _, own) => ({
        group,
        number: Number(nema?.name),
        isProtected: state[link] === 'G',
        isMajor: goes('s') || goes(farSideTurn),
        phaseCount: own.length,
        isThrough: goes('s'),
      }));
    })
    .sort(
      (a, b) =>
        Number(b.isProtected) - Number(a.isProtected) ||
        Number(b.isMajor) - Number(a.isMajor) ||
        a.phaseCount - b.phaseCount ||
        Number(b.isThrough) - Number(a.isThrough),
    );
