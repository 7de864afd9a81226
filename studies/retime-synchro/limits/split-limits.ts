/** Determines the minimum split of each phase, and how far the search may shorten it. */

import {
  buildSignalGroups,
  timingPhasesOf,
} from '../../../formats/synchro/import/signal-groups.ts';
import type { Warn } from '../../../formats/synchro/utdf/cells.ts';
import { isActuated } from '../../../formats/synchro/utdf/controller.ts';
import { type Phase, RECALL, readPhaseCells } from '../../../formats/synchro/utdf/phases.ts';
import type { Tables } from '../../../formats/synchro/utdf/tables.ts';
import { phaseNumbersOf } from '../../../machines/signals/timing-search/model/network.ts';
import { changeOf } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { SynchroSignal } from '../analysis/network.ts';
import { findUncountedGroups } from '../analysis/volume-checks.ts';
import { estimateCrossingS } from './unstated-crossings.ts';

export interface SplitLimit {
  /** The phase with its existing split. */
  readonly phase: Phase;
  /** Minimum green or walk and pedestrian clearance, with yellow and all-red; at least `MinSplit`. */
  readonly minimumS: number;
  /** The shortest split that the search may choose. */
  readonly floorS: number;
  /** The splits that every new timing must reach, even if the existing one does not. */
  readonly required: readonly {
    readonly code: 'min-green' | 'crossing';
    readonly neededS: number;
  }[];
  /** `Walk` and `DontWalk` as the file states them. The import replaces a time of 0 s. */
  readonly walkS: number | undefined;
  readonly dontWalkS: number | undefined;
}

const DURATION_S = { min: 0, max: 600 };

export interface SplitOptions {
  /** Raises the minimum green of every phase that serves vehicles. */
  readonly minGreenS?: number | undefined;
  /** Makes the splits hold the crossings with push buttons too. */
  readonly fitCrossings?: boolean | undefined;
}

/** A crossing runs in each cycle unless an actuated controller serves it only on a push button call. */
const runsOnCall = ({ controller }: SynchroSignal, { hasPushButton, recall }: Phase): boolean =>
  isActuated(controller) &&
  hasPushButton &&
  recall !== RECALL.pedestrian &&
  recall !== RECALL.restInWalk;

export const computeSplitLimits = (
  signal: SynchroSignal,
  { tables, minGreenS = 0, fitCrossings, warn }: SplitOptions & { tables: Tables; warn: Warn },
): SplitLimit[] => {
  const { controller, approaches } = signal;
  const lamps = buildSignalGroups(controller);
  const uncounted = approaches.flatMap(findUncountedGroups).flatMap(phaseNumbersOf);
  return controller.phases.map((phase) => {
    const { number, splitS } = phase;
    const cells = readPhaseCells(tables, { id: controller.id, number }, warn);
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
    const crossingSplitS = roundToMs(
      Math.max(
        crossingS + changeOf(phase),
        ...crossings.map(({ group }) => group.minGreenS + changeOf(group)),
      ),
    );
    const neededS = Math.max(
      minimumS,
      crossingSplitS,
      dontWalkS ? 0 : estimateCrossingS(signal, number, { tables, warn }) + changeOf(phase),
    );
    const holdsCrossing =
      crossingS > 0 &&
      (fitCrossings ||
        !runsOnCall(signal, phase) ||
        crossings.some(({ group }) => group.recall !== undefined));
    const required = [
      ...(hasVehicles && minGreenS > 0
        ? [{ code: 'min-green', neededS: roundToMs(minGreenS + changeOf(phase)) } as const]
        : []),
      ...(holdsCrossing ? [{ code: 'crossing', neededS: crossingSplitS } as const] : []),
    ];
    const floorS = Math.max(
      isHold || uncounted.includes(number) ? splitS : Math.min(splitS, neededS),
      // No controller cuts a minimum green, so a shorter split would not run as written.
      hasVehicles ? shortestGreenS + changeOf(phase) : 0,
      ...required.map((one) => one.neededS),
    );
    return { phase, minimumS, floorS: roundToMs(floorS), required, walkS, dontWalkS };
  });
};
