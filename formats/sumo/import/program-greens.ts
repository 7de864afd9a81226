/**
 * Extracts the green intervals of each signal group from the phases of a SUMO program, and the gaps
 * between conflicting greens.
 */
import { mod, roundToMs } from '../../../protocol/arithmetic.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { GreenPart } from '../../../protocol/district/cycle-greens.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import { ACTUATED_TYPES, isYellow } from '../programs/signal-programs.ts';
import type { CheckedPhase } from './phases.ts';
import type { GroupRelations, SignalGroup } from './signal-groups.ts';

/** One green interval of a signal group in the SUMO program. */
export interface GreenInterval {
  readonly group: string;
  readonly parts: readonly GreenPart[];
  /** Duration of the yellow that follows the green. */
  readonly yellowS: number;
  readonly isEndless: boolean;
  /**
   * True if the importer ends this green early. This is necessary when the SUMO program keeps a
   * protected turn green after oncoming traffic has received green.
   */
  readonly isCut?: true;
}

/** The time from the end of a green to the next green of a conflicting signal group. */
export interface Gap {
  /** The conflicting signal group. */
  readonly to: string;
  readonly gapS: number;
  /** The part of the gap that an actuated program omits if the stages within it have no traffic. */
  readonly extensionS: number;
  /** The durations of the yellow phases within the gap that follow the green's own yellow. */
  readonly laterYellowsS: readonly number[];
  /** True if only the program keeps the two signal groups apart. */
  readonly isAssumed: boolean;
  /** True if another stage runs within the gap, which is therefore not just a clearance time. */
  readonly hasStage: boolean;
}

/** The green intervals of a program, as defined in the SUMO file. */
export interface ProgramGreens {
  readonly cycleS: number;
  readonly shown: readonly (GreenInterval & { readonly gaps: readonly Gap[] })[];
}

/**
 * A green that starts this long before another is an earlier stage. The starts within one stage
 * change differ by less.
 */
const EARLIER_STAGE_S = 10;

/** Extracts the green intervals of each signal group from the phases of a SUMO program. */
export const extractGreens = (
  groups: readonly SignalGroup[],
  phases: readonly CheckedPhase[],
  pairs: GroupRelations,
): ProgramGreens => {
  const cycleS = roundToMs(phases.reduce((sum, { phase }) => sum + phase.durationS, 0));
  const table = conflictsOf(pairs);
  const intervals = groups.flatMap((group) => findGroupGreens(group, phases, cycleS));
  const starts = intervals.flatMap(({ group, parts, isEndless }) =>
    parts.flatMap(({ permissive, fromS }, k) => {
      const isStart = k === 0 ? !isEndless : !permissive && parts[k - 1]?.permissive;
      return isStart ? [{ group, permissive, atS: fromS }] : [];
    }),
  );
  /** Returns the starts of the greens that conflict with a green, with their times after `atS`. */
  const listFoeStarts = (group: string, permissive: boolean, atS: number) =>
    starts
      .filter((start) => !table.allows(group, permissive, start.group, start.permissive))
      .map((start) => ({ ...start, gapS: modToMs(start.atS - atS, cycleS) }))
      .sort((a, b) => a.gapS - b.gapS);
  const nextFoeS: NextFoe = (group, permissive, atS) =>
    listFoeStarts(group, permissive, atS)[0]?.gapS ?? cycleS;
  const extensions = listExtensions(phases);
  const yellows = phases.flatMap(({ phase: { state, durationS } }, k) =>
    [...state].some(isYellow) ? { atS: computeStartS(phases, k), durationS } : [],
  );
  const listGaps = ({ group, parts, yellowS, isCut, isEndless }: GreenInterval): Gap[] => {
    const { permissive, untilS } = parts.at(-1) as GreenPart;
    const foes = isEndless ? [] : listFoeStarts(group, permissive && !isCut, untilS);
    return foes
      .filter((foe, k) => foes.findIndex((other) => other.group === foe.group) === k)
      .map(({ group: to, permissive: isPermissive, gapS }) => ({
        to,
        gapS,
        extensionS: extensions
          .filter(({ atS }) => modToMs(atS - untilS, cycleS) < gapS)
          .reduce((sum, { seconds }) => sum + seconds, 0),
        laterYellowsS: yellows
          .filter(({ atS }) => modToMs(atS - untilS - yellowS, cycleS) < roundToMs(gapS - yellowS))
          .map(({ durationS }) => durationS),
        isAssumed: hasPair(pairs.assumed, group, to) || hasPair(pairs.assumed, to, group),
        hasStage: starts.some((start) => {
          const earlierS = gapS - modToMs(start.atS - untilS, cycleS);
          const isFoe = !table.allows(start.group, start.permissive, to, isPermissive);
          return earlierS >= EARLIER_STAGE_S || (earlierS > 0 && isFoe);
        }),
      }));
  };
  const shown = intervals
    .flatMap((green) => splitAtLostProtection(green, cycleS, nextFoeS))
    .map((green) => ({ ...green, gaps: listGaps(green) }));
  return { cycleS, shown };
};

/**
 * Returns the start of each actuated stage, and its nominal time beyond `minDur`. A phase that
 * starts no green is left out, because it may be a clearance that detectors extend.
 */
const listExtensions = (phases: readonly CheckedPhase[]): { atS: number; seconds: number }[] =>
  phases.flatMap(({ program, phase: { durationS, minS = 0 }, lit, isTransition }, k) => {
    const startsGreen = [...lit.keys()].some((link) => !phases.at(k - 1)?.lit.has(link));
    const endsAtMinimum =
      ACTUATED_TYPES.includes(program.type) && minS > 0 && !program.phases.some((one) => one.rules);
    if (!endsAtMinimum || isTransition || !startsGreen) return [];
    return { atS: computeStartS(phases, k), seconds: Math.max(0, durationS - minS) };
  });

const computeStartS = (phases: readonly CheckedPhase[], k: number): number =>
  phases.slice(0, k).reduce((sum, { phase }) => sum + phase.durationS, 0);

/**
 * Returns a signal group's uninterrupted greens, with times relative to the start of the program.
 */
const findGroupGreens = (
  { id, signals: [first] }: SignalGroup,
  phases: readonly CheckedPhase[],
  cycleS: number,
): GreenInterval[] => {
  if (!first || phases.length === 0) return [];
  const { link } = first;
  const at = (k: number) => phases[k % phases.length] as CheckedPhase;
  const isYellowAt = (k: number) => isYellow(at(k).phase.state[link]);
  const isGreenAt = (k: number) => !isYellowAt(k) && at(k).lit.has(link);
  const numbers = phases.map((_, k) => k);
  const starts = numbers.filter((k) => isGreenAt(k) && !isGreenAt(k + phases.length - 1));
  const isEndless = starts.length === 0 && isGreenAt(0);
  return (isEndless ? [0] : starts).map((start) => {
    const parts: GreenPart[] = [];
    let atS = roundToMs(numbers.slice(0, start).reduce((sum, k) => sum + at(k).phase.durationS, 0));
    let k = start;
    for (; isGreenAt(k) && k < start + phases.length; k++) {
      const permissive = at(k).lit.get(link) === true;
      const fromS = atS;
      atS = roundToMs(atS + at(k).phase.durationS);
      const last = parts.at(-1);
      if (last?.permissive === permissive) parts.splice(-1, 1, { ...last, untilS: atS });
      else parts.push({ permissive, fromS, untilS: atS });
    }
    let yellowS = 0;
    for (; !isEndless && isYellowAt(k); k++) yellowS += at(k).phase.durationS;
    return { group: id, parts, yellowS: Math.min(yellowS, cycleS), isEndless };
  });
};

type NextFoe = (group: string, permissive: boolean, atS: number) => number;

/**
 * A protected start that is shorter than this cannot hold a green and an amber. It is no arrow, but
 * a direction that starts a little before the oncoming one, so its turn is permissive throughout.
 */
const EARLY_START_S = 4;

/**
 * Splits a green interval in two if it changes from protected to permissive at the moment when a
 * conflicting green starts.
 */
const splitAtLostProtection = (
  green: GreenInterval,
  cycleS: number,
  nextFoeS: NextFoe,
): GreenInterval[] => {
  const { group, isEndless } = green;
  const parts = isEndless ? clipParts(green.parts, [0, 2 * cycleS], cycleS) : green.parts;
  const index = parts.findIndex((part, k) => part.permissive && parts[k - 1]?.permissive === false);
  const [firstPermissive, last] = [parts[index], parts.at(-1)];
  if (!firstPermissive || !last) return [green];
  const foeS = roundToMs(firstPermissive.fromS + nextFoeS(group, false, firstPermissive.fromS));
  if (foeS >= (isEndless ? firstPermissive.untilS : last.untilS)) return [green];
  const startS = (parts[0] as GreenPart).fromS;
  if (!isEndless && index === 1 && foeS - startS < EARLY_START_S) {
    const [, , ...later] = parts;
    const whole = { ...green, parts: [{ ...firstPermissive, fromS: startS }, ...later] };
    return splitAtLostProtection(whole, cycleS, nextFoeS);
  }
  const after = isEndless
    ? clipParts(parts, [foeS, foeS + cycleS], cycleS)
    : clipParts(parts, [foeS, last.untilS]);
  const rest: GreenInterval = { ...green, parts: after, isEndless: false };
  if (isEndless) return splitAtLostProtection({ ...rest, isCut: true }, cycleS, nextFoeS);
  const before = clipParts(parts, [(parts[0] as GreenPart).fromS, foeS]);
  return [
    { ...green, parts: before, yellowS: 0, isCut: true },
    ...splitAtLostProtection(rest, cycleS, nextFoeS),
  ];
};

/**
 * Clips the protected and permissive parts of a green to a time range. If `cycleS` is given, the
 * parts repeat with that period.
 */
export const clipParts = (
  parts: readonly GreenPart[],
  [fromS, untilS]: readonly [number, number],
  cycleS?: number,
): GreenPart[] => {
  const shifts = cycleS === undefined ? [0] : [0, cycleS, 2 * cycleS];
  const clipped: GreenPart[] = [];
  for (const shiftS of shifts) {
    for (const part of parts) {
      const shifted = {
        ...part,
        fromS: Math.max(part.fromS + shiftS, fromS),
        untilS: Math.min(part.untilS + shiftS, untilS),
      };
      const last = clipped.at(-1);
      if (shifted.untilS <= Math.max(shifted.fromS, last?.untilS ?? 0)) continue;
      if (last?.permissive === shifted.permissive)
        clipped[clipped.length - 1] = { ...last, untilS: shifted.untilS };
      else clipped.push(shifted);
    }
  }
  return clipped;
};

/** Like `mod`, for times in seconds, but rounds the value and the result to milliseconds. */
export const modToMs = (value: number, modulus: number): number =>
  roundToMs(mod(roundToMs(value), modulus)) % modulus;
