/**
 * Tells the clearances of a program from the gaps that only result from its greens. The import
 * keeps such a gap as an intergreen if it could be a travel time, which freezes every green within
 * it. `retime` and `--trust-geometry` shorten it to the time that traffic needs to clear the
 * distance. They keep it wherever the two signal groups may share a single lane.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Group } from '../../../protocol/district/district.ts';
import { intergreenS } from '../../../protocol/district/signal-rules.ts';
import { computeClearingS } from './clearing-time.ts';
import type { ConvertedLight } from './convert-light.ts';
import { createStreetProof, junctionOf } from './inner-streets.ts';
import { findStatedIntergreenS } from './intergreens.ts';
import { turnOf } from './lights.ts';
import { classifyPhases } from './phase-classes.ts';
import { modToMs } from './program-greens.ts';
import type { RoadSearch } from './road-search.ts';
import type { SignalGroup } from './signal-groups.ts';
import { WALK_MPS } from './signal-times.ts';

export const listGaps = ({ course, description }: ConvertedLight, ending: Group) =>
  course.shown
    .filter(({ group }) => group === ending.id)
    .flatMap(({ gaps, parts, yellowS }) =>
      gaps.map((gap) => ({
        ...gap,
        fromS: parts.at(-1)?.untilS ?? 0,
        amberS: Math.max(yellowS, ending.amberS),
        starting: description.groups.find(({ id }) => id === gap.to) as Group,
      })),
    );

/** Shortens the intergreens that were only inferred across a green that may become shorter. */
export const relaxIntergreens = (
  converted: ConvertedLight,
  search: RoadSearch,
): ConvertedLight['description'] => {
  const { description, course, light, phases } = converted;
  const { groups } = description;
  const program = phases[0]?.program;
  if (!program) return description;
  const durationsS = program.phases.map(({ durationS }) => durationS);
  const stageStartsS = classifyPhases(program, groups).flatMap(({ minS }, k) =>
    minS < (durationsS[k] ?? 0) ? [sumOf(durationsS.slice(0, k))] : [],
  );
  const spansStage = ({ fromS, gapS }: { fromS: number; gapS: number }) =>
    stageStartsS.some((atS) => modToMs(atS - fromS, course.cycleS) < gapS);
  const findStreet = createStreetProof({ search, light, phases });
  const mayShareLane = (a: SignalGroup, b: SignalGroup) =>
    junctionOf(a) !== undefined && junctionOf(a) === junctionOf(b)
      ? meetHeadOn(converted, a, b)
      : !findStreet(a, b);
  const findNeededS = (ending: Group, to: string): number => {
    const all = listGaps(converted, ending);
    const gaps = all.filter((gap) => gap.to === to);
    const [first, second] = [ending.id, to].map((id) =>
      converted.groups.find((one) => one.id === id),
    );
    const isCrossing = ending.kind === 'pedestrian';
    // For other conflicts across a whole stage, the import has already chosen a clearance.
    const isInferred =
      gaps.every((gap) => spansStage(gap) && (gap.isAssumed || !isCrossing)) &&
      gaps.some((gap) => gap.isAssumed || !gap.hasStage);
    const starting = gaps[0]?.starting;
    if (!starting || !first || !second || !isInferred || mayShareLane(first, second))
      return Number.POSITIVE_INFINITY;
    const clearS = isCrossing
      ? (ending.crossingLengthM ?? 0) / WALK_MPS + ending.redClearanceS
      : ending.amberS + computeClearingS(search, first, second) + (starting.redAmberS ?? 0);
    return Math.max(
      Math.ceil(clearS),
      intergreenS({}, ending, starting),
      findStatedIntergreenS(program.stated, ending, starting),
      ...all.filter((gap) => !gap.hasStage && !spansStage(gap)).map(({ gapS }) => gapS),
    );
  };
  const rows = groups.flatMap((ending) => {
    const row = Object.entries(description.intergreensS?.[ending.id] ?? {}).map(
      ([to, valueS]) => [to, Math.min(valueS, findNeededS(ending, to))] as const,
    );
    return row.length > 0 ? [[ending.id, Object.fromEntries(row)] as const] : [];
  });
  return { ...description, intergreensS: Object.fromEntries(rows) };
};

/** Opposite through movements conflict only if their junction stands for a single lane. */
const meetHeadOn = ({ light }: ConvertedLight, a: SignalGroup, b: SignalGroup): boolean => {
  const listThrough = ({ signals }: SignalGroup) =>
    signals.filter(({ movements }) => movements.some((one) => turnOf(light, one) === 'straight'));
  return listThrough(a).some((one) =>
    listThrough(b).some((other) => light.relation(one.link, other.link).isOncoming),
  );
};
