/**
 * Presents a dual-ring controller to the search as a list of durations, like any other program.
 *
 * The list starts with the intervals of the shortest cycle, which are fixed. It then has one
 * adjustable entry for each pair of concurrent phases, whose time is added to both. Whatever the
 * search chooses, every phase therefore has its minimum, and the rings add up at each barrier.
 */

import { isGreen, linksOf, MIN_GREEN_S } from '../../formats/sumo/import/phase-classes.ts';
import { modToMs } from '../../formats/sumo/import/program-greens.ts';
import { withCrossingMinimums } from '../../formats/sumo/programs/crossing-minimums.ts';
import {
  type BarrierGroup,
  changeOf,
  combineStates,
  type DualRing,
  findReferenceS,
  listRingIntervals,
  sumRing,
} from '../../formats/sumo/programs/dual-ring.ts';
import { findShortestGreenS } from '../../formats/sumo/programs/phase-runs.ts';
import type { SumoPhase, SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { withCyclicCrossings } from '../../formats/sumo/programs/uncalled-crossings.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import type { Group } from '../../protocol/district/district.ts';
import { computeWalkS } from './phase-limits.ts';
import { cycleOf, type LightTiming, type PhaseLimits } from './timing.ts';
import type { UnstatedCrossings } from './unstated-crossings.ts';

export interface RingTiming extends PhaseLimits {
  readonly rings: DualRing & { readonly minSplitsS: readonly number[] };
  readonly program: SumoProgram;
  readonly existing: LightTiming;
  toFixedTime(timing: LightTiming): SumoProgram;
  toSumo(timing: LightTiming): SumoProgram;
}

export const greenOf = ({ maxS, durationS }: SumoPhase): number => maxS ?? durationS;
export const splitOf = (phase: SumoPhase): number => roundToMs(greenOf(phase) + changeOf(phase));

interface Needs {
  readonly groups: readonly Group[];
  readonly unstatedCrossings: UnstatedCrossings;
}

export const createRingTiming = (rings: DualRing, needs: Needs, minGreenS = 0): RingTiming => {
  const { program: source, barriers, isCoordinated } = rings;
  const { light, id, phases } = source;
  const marked = withCrossingMinimums(withCyclicCrossings(source));
  const { minGreensS: statedS, uncovered = [] } = marked.stated ?? {};
  const existingS = alignRings(barriers, phases.map(splitOf));
  const minSplitsS = phases.map((phase, k) => {
    const neededS = Math.ceil(roundToMs(findNeededGreenS(source, k, needs) + changeOf(phase)));
    return Math.max(
      Math.min(neededS, splitOf(phase)),
      roundToMs(Math.max(minGreenS, phase.minS ?? 0) + changeOf(phase)),
    );
  });
  const baseS = alignRings(barriers, minSplitsS, existingS);
  const pairs = barriers.flatMap((group) =>
    pairPhases(
      group,
      existingS.map((s, k) => s - (baseS[k] ?? 0)),
    ),
  );
  const fixed = listRingIntervals(rings, baseS);
  const fixedS = fixed.map(({ durationS }) => durationS);
  const toSplitsS = ({ durationsS }: LightTiming) =>
    baseS.map((s, k) =>
      roundToMs(
        s + sumOf(durationsS.slice(fixed.length).filter((_, n) => pairs[n]?.phases.includes(k))),
      ),
    );
  const durationsS = [...fixedS, ...pairs.map(({ durationS }) => durationS)];
  const offsetS = modToMs(
    source.offsetS - findReferenceS(rings, existingS),
    cycleOf({ durationsS }),
  );
  const existing = { durationsS, offsetS };
  const fractionS = modToMs(-sumOf(fixedS), 1);
  const added = pairs.map(({ durationS, phases: pair }) => ({
    durationS,
    state: combineStates(pair.map((k) => phases[k]?.state ?? '')),
  }));
  return {
    rings: { ...rings, minSplitsS },
    // The queue model can stand in for a controller that keeps a cycle.
    program: {
      light,
      id,
      type: isCoordinated ? 'static' : source.type,
      offsetS,
      phases: [...fixed, ...added],
    },
    existing,
    adjustable: pairs.map((_, n) => fixed.length + n),
    minimumsS: [...fixedS, ...pairs.map((_, n) => (n === 0 ? fractionS : 0))],
    toFixedTime: (timing) => {
      const intervals = listRingIntervals({ ...rings, program: marked }, toSplitsS(timing));
      const minGreensS = listLinkMinimums(phases, intervals).map((minS, link) =>
        Math.max(minS, Math.min(statedS?.[link] ?? 0, findShortestGreenS(intervals, link))),
      );
      return {
        light,
        id,
        type: 'static',
        offsetS: timing.offsetS,
        phases: intervals,
        ringPhases: phases,
        stated: { minGreensS, uncovered },
      };
    },
    toSumo: (timing) => {
      if (timing === existing) return source;
      const [splitsS, cycleS] = [toSplitsS(timing), cycleOf(timing)];
      return {
        ...source,
        ...(isCoordinated && {
          offsetS: modToMs(timing.offsetS + findReferenceS(rings, splitsS), cycleS),
        }),
        params: new Map(source.params).set('total-cycle-length', `${cycleS}`),
        phases: phases.map((phase, k) => {
          const maxS = roundToMs((splitsS[k] ?? 0) - changeOf(phase));
          return { ...phase, durationS: maxS, minS: phase.minS ?? maxS, maxS };
        }),
      };
    },
  };
};

const findNeededGreenS = (
  { phases, stated }: SumoProgram,
  k: number,
  { groups, unstatedCrossings }: Needs,
): number => {
  const phase = phases[k] as SumoPhase;
  const walks = groups.filter(
    (group) =>
      group.kind === 'pedestrian' && linksOf(group).some((link) => isGreen(phase.state, link)),
  );
  const timesLink = (link: number) =>
    phase.state[link] === (phases.some(({ state }) => state[link] === 'G') ? 'G' : 'g');
  return Math.max(
    MIN_GREEN_S,
    phase.minS ?? 0,
    ...walks.map((crossing) => computeWalkS(crossing, 0)),
    ...(stated?.minGreensS ?? []).filter((_, link) => timesLink(link)),
    ...[...unstatedCrossings].flatMap(([link, neededS]) => (timesLink(link) ? neededS : [])),
    ...(stated?.crossings ?? [])
      .filter((one) => one.phases.includes(k))
      .map(({ neededS }) => neededS),
  );
};

/**
 * Lengthens the shorter ring of each barrier group. Its phases share the time in proportion to
 * what they have beyond their split in `targetsS`, and the last phase gets the rest.
 */
const alignRings = (
  barriers: readonly BarrierGroup[],
  splitsS: readonly number[],
  targetsS = splitsS,
): number[] => {
  const alignedS = [...splitsS];
  const roomS = splitsS.map((s, k) => Math.max(0, (targetsS[k] ?? 0) - s));
  for (const rings of barriers) {
    const lengthS = Math.max(...rings.map((ring) => sumRing(ring, splitsS)));
    for (const ring of rings) {
      const share = (lengthS - sumRing(ring, splitsS)) / (sumRing(ring, roomS) || 1);
      for (const k of ring) {
        const addedS =
          k === ring.at(-1)
            ? lengthS - sumRing(ring, alignedS)
            : Math.floor(share * (roomS[k] ?? 0));
        alignedS[k] = roundToMs((splitsS[k] ?? 0) + addedS);
      }
    }
  }
  return alignedS;
};

/** Lists the concurrent phases, with times that add up to `extraS` (north-west corner rule). */
const pairPhases = ([one = [], other]: BarrierGroup, extraS: readonly number[]) => {
  if (!other) return one.map((k) => ({ phases: [k], durationS: roundToMs(extraS[k] ?? 0) }));
  const leftS = [...extraS];
  return one.flatMap((a) =>
    other.map((b) => {
      const [aS = 0, bS = 0] = [leftS[a], leftS[b]];
      const durationS = roundToMs(
        a === one.at(-1) ? bS : b === other.at(-1) ? aS : Math.min(aS, bS),
      );
      [leftS[a], leftS[b]] = [aS - durationS, bS - durationS];
      return { phases: [a, b], durationS };
    }),
  );
};

/** The change interval of one phase may cut the permissive green that a link has in another. */
const listLinkMinimums = (
  phases: readonly SumoPhase[],
  intervals: readonly SumoPhase[],
): number[] =>
  [...(phases[0]?.state ?? '')].map((_, link) => {
    const minimumsS = phases
      .filter(({ state }) => isGreen(state, link))
      .map(({ minS = 0 }) => minS);
    return minimumsS.length > 1
      ? Math.min(...minimumsS, findShortestGreenS(intervals, link))
      : (minimumsS[0] ?? 0);
  });

/** Gives a vehicle group the change interval that the controller guarantees in all its phases. */
export const withPhaseTimes = (group: Group, { program }: DualRing): Group => {
  const own = program.phases.filter(({ state }) =>
    linksOf(group).some((link) => isGreen(state, link)),
  );
  const isProtected = own.some(({ state }) => linksOf(group).some((link) => state[link] === 'G'));
  // One ring may resume a permissive green during the amber of the other.
  if (group.kind === 'pedestrian' || (own.length !== 1 && !isProtected)) return group;
  return {
    ...group,
    amberS: Math.min(...own.map(({ nema }) => nema?.yellowS || group.amberS)),
    redClearanceS: Math.min(...own.map(({ nema }) => nema?.redS ?? 0)),
  };
};
