/** Lists the safety times of an intersection that the phases of its exported program do not show. */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { intergreenS, statedIntergreenS } from '../../../protocol/district/signal-rules.ts';
import type { FittedLight } from '../match/fit-district.ts';
import { findShortestGreenS, listRuns, measureRunS } from '../programs/phase-runs.ts';
import type { SumoPhase } from '../programs/signal-programs.ts';
import type { StatedCrossing, StatedTimes } from '../programs/stated-times.ts';
import type { LampSpan } from './lamp-spans.ts';

/** A lamp span, and the index of the exported phase that contains it. */
export type PhaseSpan = LampSpan & { readonly phase: number };

export const listSafetyTimes = (
  { intersection, heads }: FittedLight,
  phases: readonly SumoPhase[],
  spans: readonly PhaseSpan[],
): StatedTimes => {
  const byLink = [...(phases[0]?.state ?? '')].map((_, link) =>
    intersection.groups.find(({ id }) => id === heads.get(link)?.group),
  );
  const rows = byLink.map((ending) =>
    byLink.map(
      (starting) =>
        (ending && starting && statedIntergreenS(intersection, ending.id, starting.id)) ?? 0,
    ),
  );
  const stated = [...rows.entries()].filter(([, row]) => row.some(Boolean));
  const crossings = intersection.groups
    .filter((group) => group.kind === 'pedestrian' && !byLink.includes(group))
    .flatMap((crossing) => locateCrossing(crossing, intersection, phases, spans));
  return {
    // A link has less green than its signal group if the export had to resolve a conflict.
    minGreensS: byLink.map((group, link) =>
      Math.min(group?.minGreenS ?? 0, findShortestGreenS(phases, link)),
    ),
    ...(stated.length > 0 && { intergreensS: Object.fromEntries(stated) }),
    ...(crossings.length > 0 && { crossings }),
  };
};

/**
 * A crossing runs while no conflicting group is lit, and during the green of the vehicle group with
 * its number, if there is one. Otherwise its own greens are the guide, unless it runs on call.
 */
const locateCrossing = (
  crossing: Group,
  intersection: Intersection,
  phases: readonly SumoPhase[],
  spans: readonly PhaseSpan[],
): StatedCrossing[] => {
  const { id, minGreenS: walkS, amberS: clearanceS } = crossing;
  const table = conflictsOf(intersection);
  const vehicles = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const listFoes = (lamps: Lamps = {}) =>
    vehicles.filter(
      (group) => lamps[group.id] && !table.allows(id, false, group.id, lamps[group.id] !== 'green'),
    );
  const isFree = ({ lamps }: LampSpan) => listFoes(lamps).length === 0;
  const parallel = vehicles.find(
    (group) => numberOf(group) && numberOf(group) === numberOf(crossing),
  );
  const beside = parallel
    ? listRuns(spans, (span) => isFree(span) && /^green/.test(span.lamps[parallel.id] ?? ''))
    : [];
  // Every red clearance is free of foes too, but is not meant for the crossing.
  const alone = listRuns(spans, isFree)
    .sort((a, b) => measureRunS(spans, b) - measureRunS(spans, a))
    .filter((run, rank) => rank === 0 || measureRunS(spans, run) >= walkS + clearanceS);
  const shown = crossing.onCall ? [] : listRuns(spans, ({ lamps }) => id in lamps);
  const runs = [beside, shown].find(({ length }) => length > 0) ?? alone;
  const longestS = Math.max(
    clearanceS,
    ...vehicles.map((foe) => intergreenS(intersection, crossing, foe)),
  );
  return runs.map((run) => {
    const ending = listFoes(spans.at((run[0] ?? 0) - 1)?.lamps);
    const starting = listFoes(spans[((run.at(-1) ?? 0) + 1) % spans.length]?.lamps);
    const beforeS = Math.max(
      0,
      ...ending.map((foe) => intergreenS(intersection, foe, crossing) - foe.amberS),
    );
    const afterS = Math.max(
      clearanceS,
      ...starting.map((foe) => intergreenS(intersection, crossing, foe)),
    );
    const own = [...new Set(run.flatMap((k) => spans[k]?.phase ?? []))];
    const outsideS = measureRunS(phases, own) - measureRunS(spans, run);
    const earlierS = measureRunS(
      spans,
      [...spans.keys()].filter((k) => spans[k]?.phase === own[0] && k < (run[0] ?? 0)),
    );
    // After its own clearance, a crossing needs no more of the last phase than its buffer.
    const laterS = Math.min(outsideS - earlierS, runs === shown ? longestS - afterS : outsideS);
    const delayS = roundToMs(earlierS + beforeS);
    return {
      id,
      walkS,
      clearanceS,
      phases: own,
      neededS: roundToMs(delayS + walkS + afterS + laterS),
      ...(delayS > 0 && { delayS }),
      ...(crossing.onCall && { isOnCall: true as const }),
    };
  });
};

const numberOf = ({ number }: Group & { readonly number?: number }) => number;
