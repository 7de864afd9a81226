/** Determines the minimum split of each phase, and how far the search may shorten it. */
import type { Warn } from '../../../integrations/synchro/cells.ts';
import { roundToMs } from '../../../integrations/synchro/cycle-time.ts';
import { changeOf, type Phase, readPhaseCells } from '../../../integrations/synchro/phases.ts';
import { buildSignalGroups, timingPhasesOf } from '../../../integrations/synchro/signal-groups.ts';
import type { Tables } from '../../../integrations/synchro/tables.ts';
import { phaseNumbersOf } from '../analysis/capacity-profiles.ts';
import type { Signal } from '../analysis/network.ts';
import { findUncountedGroups } from '../analysis/volume-checks.ts';
import { computeArrowReserveS } from './arrow-reserve.ts';

export interface SplitLimit {
  /** The phase with its existing split. */
  readonly phase: Phase;
  /** Minimum green or walk and pedestrian clearance, with yellow and all-red; at least `MinSplit`. */
  readonly minimumS: number;
  /** The shortest split that the search may choose. */
  readonly floorS: number;
  /** `Walk` and `DontWalk` as the file states them. The import replaces a time of 0 s. */
  readonly walkS: number | undefined;
  readonly dontWalkS: number | undefined;
}

const DURATION_S = { min: 0, max: 600 };
const MAX_GREEN_S = { min: -1200, max: 1200 };
/** Synchro rounds `MaxGreen` and the phase times separately. */
const ROUNDING_S = 1;

/** `minGreenS` raises the minimum green of every phase that serves vehicles. */
export const computeSplitLimits = (
  signal: Signal,
  { tables, minGreenS = 0, warn }: { tables: Tables; minGreenS?: number | undefined; warn: Warn },
): SplitLimit[] => {
  const { controller, approaches } = signal;
  const lamps = buildSignalGroups(controller);
  const uncounted = approaches.flatMap(findUncountedGroups).flatMap(phaseNumbersOf);
  return controller.phases.map((phase) => {
    const { number, splitS } = phase;
    const cells = readPhaseCells(tables, { id: controller.id, number }, warn);
    const greenS = roundToMs(splitS - changeOf(phase));
    const maxGreenS = cells.optional('MaxGreen', MAX_GREEN_S) ?? greenS;
    if (roundToMs(Math.abs(maxGreenS - greenS)) > ROUNDING_S) {
      cells.warn(
        `has MaxGreen ${maxGreenS}, but ${greenS} s of green between Start and End`,
        `its existing split is taken as ${splitS} s`,
      );
    }
    const own = lamps.filter((one) => timingPhasesOf(one).includes(number));
    const hasVehicles = own.some(({ movements }) => movements.length > 0);
    const shortestGreenS = Math.max(phase.minGreenS, hasVehicles ? minGreenS : 0);
    const [walkS, dontWalkS] = ['Walk', 'DontWalk'].map((name) => cells.optional(name, DURATION_S));
    // The import omits a crossing without a walk time, but its clearance still counts.
    const crossingS = phase.walkS + (dontWalkS ?? 0);
    const read: typeof cells.expected = tables.phases.get(controller.id)?.has('minsplit')
      ? cells.expected
      : cells.optional;
    const statedS = read('MinSplit', DURATION_S, 'its other times set the minimum split') ?? 0;
    const minimumS = roundToMs(
      Math.max(Math.max(shortestGreenS, crossingS) + changeOf(phase), statedS),
    );
    const crossings = own.filter(({ group }) => group.kind === 'pedestrian');
    // A phase that holds all traffic serves something that the file does not describe, such as a tram.
    const isHold = !hasVehicles && own.length > crossings.length;
    const neededS = Math.max(
      minimumS,
      Math.ceil(computeArrowReserveS(signal, phase)),
      ...crossings.map(({ group }) => group.minGreenS + changeOf(group)),
    );
    const floorS = Math.max(
      isHold || uncounted.includes(number) ? splitS : Math.min(splitS, neededS),
      // No controller cuts a minimum green, so a shorter split would not run as written.
      hasVehicles ? shortestGreenS + changeOf(phase) : 0,
    );
    return { phase, minimumS, floorS: roundToMs(floorS), walkS, dontWalkS };
  });
};
