/**
 * Derives the intergreen matrix of a traffic light from its program, so that every control mode
 * keeps the times that the program leaves between conflicting greens.
 *
 * A gap with another stage in it says nothing about clearance. If control skips that stage, the
 * pair gets the red time that the program shows after the first group or before the second,
 * whichever is longer. An assumed conflict always keeps the whole gap, because it may be the travel
 * time between two junctions. For an actuated program, that is the gap with its stages at `minDur`.
 */
import { roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { intergreenS } from '../../../protocol/district/signal-rules.ts';
import type { StatedTimes } from '../programs/stated-times.ts';
import type { Gap, ProgramGreens } from './program-greens.ts';
import type { TimingOverrides } from './signal-times.ts';

const INTERGREEN_S_MAX = 660;

interface Change extends Gap {
  readonly from: string;
  /** The part of the gap in which both signal groups are red. */
  readonly redS: number;
}

/** Returns a clearance's gap after `amberS` has shortened the other yellows in it, as in a baseline. */
const shortenYellows = (gap: Gap, { amberS }: TimingOverrides): number =>
  amberS === undefined || gap.isAssumed || gap.hasStage
    ? gap.gapS
    : gap.gapS - sumOf(gap.laterYellowsS.map((yellowS) => Math.max(0, yellowS - amberS)));

/** Returns the intergreen that a program's parameters state for two signal groups, or 0. */
export const findStatedIntergreenS = (
  stated: StatedTimes | undefined,
  ending: Group,
  starting: Group,
): number =>
  Math.max(
    0,
    ...(ending.movements ?? []).flatMap(({ link: from = -1 }) =>
      (starting.movements ?? []).map(({ link = -1 }) => stated?.intergreensS?.[from]?.[link] ?? 0),
    ),
  );

/**
 * Returns the entries that differ from the default of their pair. A red clearance that the operator
 * sets replaces all entries except those of assumed conflicts.
 */
export const computeIntergreens = (
  { shown }: ProgramGreens,
  groups: readonly Group[],
  overrides: TimingOverrides,
  stated?: StatedTimes,
): Pick<Intersection, 'intergreensS'> => {
  const groupsById = new Map(groups.map((group) => [group.id, group]));
  const changes = groups.flatMap(({ id, kind, amberS }) =>
    shown
      .filter(({ group }) => group === id)
      .flatMap(({ gaps, yellowS }) =>
        gaps.map((gap): Change => {
          const existingS = kind === 'pedestrian' ? amberS : yellowS || amberS;
          const addedS = overrides.amberS === undefined ? 0 : amberS - existingS;
          const gapS = kind === 'pedestrian' ? gap.gapS : shortenYellows(gap, overrides);
          const redS = gapS - existingS - (groupsById.get(gap.to)?.redAmberS ?? 0);
          return { ...gap, from: id, gapS: gapS + addedS, redS };
        }),
      ),
  );
  const shortestRedS = (predicate: (change: Change) => boolean) => {
    const direct = changes.filter((one) => !one.hasStage && !one.isAssumed && predicate(one));
    return direct.length === 0 ? 0 : Math.min(...direct.map(({ redS }) => redS));
  };
  const isVehicle = (id: string) => groupsById.get(id)?.kind !== 'pedestrian';
  const computeEntryS = (ending: Group, starting: Group): number => {
    const defaultS = intergreenS({}, ending, starting);
    const own = changes.filter(({ from, to }) => from === ending.id && to === starting.id);
    if (own.length === 0) return defaultS;
    const existingS = Math.min(...own.map(({ gapS }) => gapS));
    const { redAmberS = 0 } = starting;
    if (own.some(({ isAssumed }) => isAssumed)) {
      const shortestS = Math.min(...own.map(({ gapS, extensionS }) => gapS - extensionS));
      return Math.max(shortestS, redAmberS, isVehicle(ending.id) ? ending.amberS : defaultS);
    }
    if (overrides.redClearanceS !== undefined) return defaultS;
    if (own.some(({ hasStage }) => !hasStage)) return Math.max(defaultS, existingS);
    const redS = Math.max(
      shortestRedS(({ from }) => from === ending.id),
      shortestRedS(({ from, to }) => to === starting.id && isVehicle(from)),
    );
    const statedS = findStatedIntergreenS(stated, ending, starting);
    return Math.max(defaultS, statedS, Math.min(existingS, ending.amberS + redS + redAmberS));
  };
  const rows = groups.flatMap((ending) => {
    const entries = groups.flatMap((starting) => {
      const entryS = roundToMs(computeEntryS(ending, starting));
      const isDefault = entryS === roundToMs(intergreenS({}, ending, starting));
      return isDefault ? [] : [[starting.id, Math.min(entryS, INTERGREEN_S_MAX)] as const];
    });
    return entries.length > 0 ? [[ending.id, Object.fromEntries(entries)] as const] : [];
  });
  // Even an empty matrix is stated: it tells the controller that the conflict list is complete.
  return { intergreensS: Object.fromEntries(rows) };
};
