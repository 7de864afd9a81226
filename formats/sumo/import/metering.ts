/**
 * Recognises traffic lights whose red serves traffic that the network does not show: ramp meters,
 * gating signals, and signals for a crossing that is not modelled. Control by sensors would find no
 * reason to end their green, so they keep their program.
 */
import { roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { GreenInterval, ProgramGreens } from './program-greens.ts';
import type { GroupedLight, SignalGroup } from './signal-groups.ts';

/** A junction whose greens are all shorter than this releases vehicles one by one. */
const METERED_GREEN_S = 5;

/**
 * True if the light stops traffic although no green excludes a green of another approach. Also true
 * if one of its junctions stops traffic that has no conflict, or releases vehicles one by one.
 */
export const isMetering = (
  { groups, pairs }: GroupedLight,
  { shown, cycleS }: ProgramGreens,
): boolean => {
  const table = conflictsOf(pairs);
  const greensOf = ({ id }: SignalGroup) => shown.filter(({ group }) => group === id);
  const statesOf = (group: SignalGroup) =>
    greensOf(group).flatMap(({ parts }) => parts.map(({ permissive }) => permissive));
  const listFoes = (a: SignalGroup) =>
    groups.filter(
      (b) => approachOf(a) !== approachOf(b) && !table.allows(a.id, false, b.id, false),
    );
  const hasCompetition = groups.some((a) =>
    listFoes(a).some((b) =>
      statesOf(a).some((x) => statesOf(b).some((y) => !table.allows(a.id, x, b.id, y))),
    ),
  );
  const showsRed = (group: SignalGroup) =>
    roundToMs(sumOf(greensOf(group).map((green) => measureGreenS(green) + green.yellowS))) < cycleS;
  return [...new Set(groups.flatMap(junctionsOf))].some((junction) => {
    const local = groups.filter((group) => junctionsOf(group).includes(junction));
    const ending = local
      .filter(showsRed)
      .flatMap(greensOf)
      .filter(({ isEndless }) => !isEndless);
    const isUnexplained = !hasCompetition || local.flatMap(listFoes).length === 0;
    return ending.length > 0 && (isUnexplained || ending.every(isMetered));
  });
};

const junctionsOf = ({ signals }: SignalGroup) => signals.flatMap(({ junctions }) => junctions);

const approachOf = ({ signals }: SignalGroup) => signals[0]?.movements[0]?.from;

const measureGreenS = ({ parts }: GreenInterval): number =>
  sumOf(parts.map(({ fromS, untilS }) => untilS - fromS));

const isMetered = (green: GreenInterval): boolean => measureGreenS(green) < METERED_GREEN_S;
