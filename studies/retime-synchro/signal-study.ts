/** Prepares one signal for retiming: how it runs today, its limits, and whether it may change. */

import { enforceMinimumSplits } from '../../formats/synchro/import/minimum-splits.ts';
import { buildSignalGroups } from '../../formats/synchro/import/signal-groups.ts';
import { buildTimeline, findRuns } from '../../formats/synchro/import/timeline.ts';
import { integers, readCells, type Warn } from '../../formats/synchro/utdf/cells.ts';
import type { Controller, Timing } from '../../formats/synchro/utdf/controller.ts';
import { sumSplits } from '../../formats/synchro/utdf/cycle-time.ts';
import {
  type OffsetReference,
  readOffsetReference,
} from '../../formats/synchro/utdf/offset-reference.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import type { CycleRange } from '../retime-sumo/timing.ts';
import {
  createServiceModel,
  isUnsignalised,
  type ServedTiming,
} from './analysis/capacity-profiles.ts';
import { groupsOf, runsFree, type Signal, type SignalLink } from './analysis/network.ts';
import { hasImpossibleVolume } from './analysis/volume-checks.ts';
import { CYCLE_S_MAX } from './search/cycle-search.ts';
import { findSwappablePairs } from './search/lead-lag.ts';
import { fitsCycle, type Partner, type SignalRequirements } from './search/requirements.ts';
import { followsRings, measureCycleS, readRings } from './search/rings.ts';
import { computeSplitLimits, type SplitOptions } from './search/split-limits.ts';
import type { AdjustableSignal } from './search/split-search.ts';
import { deriveTimingRules } from './search/timing-rules.ts';

/** Why a signal keeps its timing. */
export interface KeptReason {
  readonly code:
    | 'no-counts'
    | 'impossible-volume'
    | 'incomplete-lanes'
    | 'analyse-only'
    | 'locked'
    | 'uncoordinated'
    | 'irregular-rings'
    | 'no-allowed-timing'
    | 'no-clear-gain'
    | 'worse-in-sumo';
  readonly message: string;
}

export interface SignalStudy extends AdjustableSignal, SignalRequirements {
  readonly reference: OffsetReference;
  readonly isMaster: boolean;
  /** True if its delay counts towards the result. */
  readonly hasUsableCounts: boolean;
  readonly kept: KeptReason | undefined;
}

export interface SearchLimits extends SplitOptions {
  /** The cycles that the user allows. */
  readonly cycles?: CycleRange | undefined;
  /** Allows cycles that end the coordination with a neighbour. */
  readonly breakCoordination?: boolean | undefined;
  /** Lets protected-only left turns lead or lag. */
  readonly leadLag?: boolean | undefined;
  /** Keeps every timing, so that no search runs. */
  readonly analyseOnly?: boolean | undefined;
  /** Keeps every timing, because the one that the search finds has lost in a verification. */
  readonly isRejected?: boolean | undefined;
}

export const serveTiming = (signal: Signal, timing: Timing): ServedTiming =>
  createServiceModel(signal)(timing);

interface Neighbourhood {
  readonly links: readonly SignalLink[];
  /** The chosen signals. */
  readonly ids: readonly string[];
}

const findPartners = (controller: Controller, { links, ids }: Neighbourhood): Partner[] => {
  const neighbours = links.flatMap(({ from, to }) =>
    from === controller ? to : to === controller ? from : [],
  );
  return [...new Set(neighbours)]
    .filter(
      (one) => one !== controller && !runsFree(one) && fitsCycle(one.cycleS, controller.cycleS),
    )
    .map(({ id, cycleS }) => ({ id, cycleS, isChosen: ids.includes(id) }));
};

export const prepareSignal = (
  signal: Signal,
  options: SearchLimits & Neighbourhood & { readonly tables: Tables; readonly warn: Warn },
): SignalStudy => {
  const { controller } = signal;
  const { tables, warn, cycles } = options;
  const column = {
    table: 'Timeplans',
    node: controller.id,
    records: tables.timeplans.get(controller.id),
    key: 'data',
  };
  const isSet = (record: string) =>
    readCells(tables, column, warn).optional(record, integers(0, 1)) === 1;
  const rings = readRings(controller.phases);
  const limits = computeSplitLimits(signal, options);
  const floorsS = limits.map(({ floorS }) => floorS);
  const neededS = measureCycleS(rings, floorsS);
  const obstacles: [KeptReason['code'], string | false | undefined][] = [
    ['no-counts', signal.missingCounts],
    [
      'impossible-volume',
      hasImpossibleVolume(signal) && 'a volume exceeds what its lanes can carry',
    ],
    ['incomplete-lanes', describeUnservedTraffic(signal)],
    ['analyse-only', options.analyseOnly && 'it was only analysed (--analyse-only)'],
    ['locked', isSet('Lock Timings') && 'its timing is locked (Lock Timings)'],
    [
      'uncoordinated',
      runsFree(controller) &&
        'it is actuated without a fixed cycle; set its Control Type to 3 to coordinate it',
    ],
    [
      'irregular-rings',
      !followsRings(rings, controller.cycleS) &&
        'its phases do not start where their rings and barriers (BRP) say',
    ],
    [
      'no-allowed-timing',
      neededS > (cycles?.maxS ?? Math.max(CYCLE_S_MAX, controller.cycleS)) &&
        `its minimum splits need a cycle of ${neededS} s${neededS > CYCLE_S_MAX ? '' : '; raise --cycle'}`,
    ],
    ['worse-in-sumo', options.isRejected && 'the timing found has more delay in SUMO'],
  ];
  return {
    signal,
    limits,
    cycles,
    partners: options.breakCoordination ? [] : findPartners(controller, options),
    swappable: options.leadLag ? findSwappablePairs(controller, rings) : [],
    rings,
    floorsS,
    existing: serveTiming(signal, findRunningTiming(controller, warn)),
    rules: deriveTimingRules(controller),
    reference: readOffsetReference(tables, controller, warn),
    isMaster: isSet('Master'),
    hasUsableCounts: !signal.missingCounts && !hasImpossibleVolume(signal),
    kept: obstacles.flatMap(([code, message]) => (message ? { code, message } : []))[0],
  };
};

/** The search would give no green to such traffic. A right turn may well have no signal. */
const describeUnservedTraffic = (signal: Signal): string | undefined => {
  const served = groupsOf(signal)
    .filter((group) => group.column.isFree || !isUnsignalised(group, signal.controller))
    .flatMap(({ streams }) => streams.map(({ column }) => column));
  const unserved = signal.columns.find(
    (column) => column.volumeVph && column.turn !== 'r' && !served.includes(column),
  );
  return (
    unserved &&
    `${unserved.key.toUpperCase()} of node ${unserved.node} has traffic but no lane or no phase; complete [Lanes]`
  );
};

/** Synchro allows splits that cut a minimum green. They are analysed as the import lengthens them. */
const findRunningTiming = (controller: Controller, warn: Warn): Timing => {
  const { timeline, lengthened } = enforceMinimumSplits(
    buildTimeline(controller),
    buildSignalGroups(controller),
  );
  if (lengthened.length === 0) return controller;
  warn({
    place: controller.id,
    message:
      'an existing split is shorter than its minimum green allows, and is analysed with that green',
  });
  const phases = controller.phases.map((phase) => {
    const [{ startS, splitS } = phase] = findRuns(timeline, {
      protectedBy: [phase.number],
      permittedBy: [],
    });
    return { ...phase, startS, splitS };
  });
  return { cycleS: sumSplits(timeline), offsetS: controller.offsetS, phases };
};
