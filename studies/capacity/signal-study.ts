/** Prepares one signal for retiming: how it runs today, its limits, and whether it may change. */
import { integers, readCells, type Warn } from '../../integrations/synchro/cells.ts';
import type { Controller } from '../../integrations/synchro/controllers.ts';
import { sumSplits } from '../../integrations/synchro/cycle-time.ts';
import { enforceMinimumSplits } from '../../integrations/synchro/minimum-splits.ts';
import {
  type OffsetReference,
  readOffsetReference,
} from '../../integrations/synchro/offset-reference.ts';
import { buildSignalGroups } from '../../integrations/synchro/signal-groups.ts';
import type { Tables } from '../../integrations/synchro/tables.ts';
import { buildTimeline, findRuns } from '../../integrations/synchro/timeline.ts';
import type { CycleRange } from '../retime/timing.ts';
import { createServiceModel, isUnsignalised, type Timing } from './analysis/capacity-profiles.ts';
import { groupsOf, runsFree, type Signal } from './analysis/network.ts';
import type { ServedTiming } from './analysis/platoons.ts';
import { hasImpossibleVolume } from './analysis/volume-checks.ts';
import { followsRings, measureCycleS, readRings } from './search/rings.ts';
import { computeSplitLimits, type SplitLimit } from './search/split-limits.ts';
import type { AdjustableSignal } from './search/split-search.ts';
import { deriveTimingRules } from './search/timing-rules.ts';

/** Why a signal keeps its timing. */
export interface KeptReason {
  readonly code:
    | 'no-counts'
    | 'impossible-volume'
    | 'incomplete-lanes'
    | 'locked'
    | 'uncoordinated'
    | 'irregular-rings'
    | 'no-allowed-timing'
    | 'no-clear-gain';
  readonly message: string;
}

export interface SignalStudy extends AdjustableSignal {
  readonly limits: readonly SplitLimit[];
  readonly reference: OffsetReference;
  readonly isMaster: boolean;
  /** True if its delay counts towards the result. */
  readonly hasUsableCounts: boolean;
  readonly kept: KeptReason | undefined;
}

export interface SearchLimits {
  readonly cycles: CycleRange;
  readonly minGreenS?: number | undefined;
}

export const serveTiming = (signal: Signal, { cycleS, offsetS, phases }: Timing): ServedTiming => {
  const timing = { cycleS, offsetS, phases };
  return { ...timing, services: createServiceModel(signal)(timing) };
};

export const prepareSignal = (
  signal: Signal,
  options: SearchLimits & { readonly tables: Tables; readonly warn: Warn },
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
  const limits = computeSplitLimits(signal, options);
  const rings = readRings(controller.phases);
  const floorsS = limits.map(({ floorS }) => floorS);
  const neededS = measureCycleS(rings, floorsS);
  const obstacles: [KeptReason['code'], string | false | undefined][] = [
    ['no-counts', signal.missingCounts],
    [
      'impossible-volume',
      hasImpossibleVolume(signal) && 'a volume exceeds what its lanes can carry',
    ],
    ['incomplete-lanes', describeUnservedTraffic(signal)],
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
      neededS > cycles.maxS && `its minimum splits need a cycle of ${neededS} s; raise --cycle`,
    ],
  ];
  return {
    signal,
    limits,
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
