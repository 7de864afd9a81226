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
import { isUnsignalised } from '../../machines/signals/timing-search/model/capacity-profiles.ts';
import { groupsOf, runsFree } from '../../machines/signals/timing-search/model/network.ts';
import type {
  KeptReason,
  SignalInput,
} from '../../machines/signals/timing-search/model/search-input.ts';
import { CYCLE_S_MAX } from '../../machines/signals/timing-search/search/cycle-search.ts';
import type {
  Partner,
  SignalRequirements,
} from '../../machines/signals/timing-search/search/requirements.ts';
import {
  followsRings,
  measureCycleS,
  type PhasePair,
  readRings,
} from '../../machines/signals/timing-search/search/rings.ts';
import type { CycleRange } from '../retime-sumo/timing.ts';
import {
  areCoordinated,
  type SignalLink,
  type SynchroSignal,
  toController,
  toTiming,
} from './analysis/network.ts';
import { findSwappablePairs } from './limits/lead-lag.ts';
import { computeSplitLimits, type SplitLimit, type SplitOptions } from './limits/split-limits.ts';
import { deriveLampRules, type LampRules } from './limits/timing-rules.ts';

/** Why a signal keeps its timing. */
export interface SignalKept {
  readonly code:
    | KeptReason['code']
    | 'no-counts'
    | 'impossible-volume'
    | 'incomplete-lanes'
    | 'analyse-only'
    | 'locked'
    | 'uncoordinated'
    | 'irregular-rings'
    | 'worse-in-sumo';
  readonly message: string;
}

export interface PreparedSignal extends SignalRequirements {
  readonly signal: SynchroSignal;
  readonly limits: readonly SplitLimit[];
  readonly swappable: readonly (readonly PhasePair[])[];
  readonly rules: LampRules;
  readonly reference: OffsetReference;
  readonly isMaster: boolean;
  readonly kept: SignalKept | undefined;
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

const findPartners = (controller: Controller, links: readonly SignalLink[]): Partner[] => {
  const neighbours = links.flatMap(({ from, to }) =>
    from === controller ? to : to === controller ? from : [],
  );
  return [...new Set(neighbours)]
    .filter((one) => one !== controller && areCoordinated(one, controller))
    .map(({ id, cycleS }) => ({ id, cycleS }));
};

export const toSignalInput = ({
  signal,
  limits,
  rules,
  reference,
  kept,
  ...prepared
}: PreparedSignal): SignalInput => ({
  ...signal,
  isMaster: prepared.isMaster,
  requiredSplits: prepared.requiredSplits,
  partners: prepared.partners,
  swappable: prepared.swappable,
  mayChange: kept ? 'nothing' : 'everything',
  floorsS: limits.map(({ floorS }) => floorS),
  rules: {
    check: (timing) => rules.check(toController(signal, timing)),
    checkResult: (timing) => rules.checkLamps(toController(signal, timing)),
    normalise: (timing) => toTiming(signal, reference.align(toController(signal, timing))),
  },
});

export const prepareSignal = (
  signal: SynchroSignal,
  options: SearchLimits & {
    readonly links: readonly SignalLink[];
    readonly tables: Tables;
    readonly warn: Warn;
  },
): PreparedSignal => {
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
  const rings = readRings(toTiming(signal, controller).phases);
  const limits = computeSplitLimits(signal, options);
  const floorsS = limits.map(({ floorS }) => floorS);
  const neededS = measureCycleS(rings, floorsS);
  const obstacles: [SignalKept['code'], string | false | undefined][] = [
    ['no-counts', signal.missingCounts],
    [
      'impossible-volume',
      signal.hasImpossibleCounts && 'a volume exceeds what its lanes can carry',
    ],
    ['incomplete-lanes', describeUnservedTraffic(signal)],
    ['analyse-only', options.analyseOnly && 'it was only analysed (--analyse-only)'],
    ['locked', isSet('Lock Timings') && 'its timing is locked (Lock Timings)'],
    [
      'uncoordinated',
      runsFree(signal) &&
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
    ['worse-in-sumo', options.isRejected && 'the timing found has more delay or risk in SUMO'],
  ];
  return {
    signal,
    limits,
    cycles,
    partners: options.breakCoordination ? [] : findPartners(controller, options.links),
    swappable: options.leadLag ? findSwappablePairs(controller, rings) : [],
    requiredSplits: limits.flatMap(({ phase, required }) =>
      required.map((one) => ({ ...one, phase: phase.number })),
    ),
    rules: deriveLampRules(controller),
    reference: readOffsetReference(tables, controller, warn),
    isMaster: isSet('Master'),
    kept: obstacles.flatMap(([code, message]) => (message ? { code, message } : []))[0],
  };
};

/** The search would give no green to such traffic. A right turn may well have no signal. */
const describeUnservedTraffic = (signal: SynchroSignal): string | undefined => {
  const served = groupsOf(signal)
    .filter((group) => group.column.isFree || !isUnsignalised(group, signal.timing))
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
export const findRunningTiming = (controller: Controller, warn: Warn): Timing => {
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
