/** The result of retiming a Synchro file as plain data: what `--json` prints, and the tables show. */

import { readUnits } from '../../../formats/synchro/utdf/streets.ts';
import {
  findOverflows,
  isShortLink,
  measureLinkRoomM,
} from '../../../machines/signals/timing-search/model/link-storage.ts';
import { averageDelayS } from '../../../machines/signals/timing-search/model/performance.ts';
import { predictTotals } from '../../../machines/signals/timing-search/model/prediction.ts';
import type { Prediction } from '../../../machines/signals/timing-search/model/search-input.ts';
import { listUnmetLimits } from '../../../machines/signals/timing-search/search/requirements.ts';
import { FOOT_M } from '../../../protocol/district/length.ts';
import { computeMean } from '../../comparison/statistics.ts';
import { levelOfServiceOf } from '../../report/comparison.ts';
import { sumVolumes, wholeVolumeOf } from '../analysis/lane-groups.ts';
import { toTiming } from '../analysis/network.ts';
import { listPedestrianDelaysS } from '../analysis/pedestrian-delay.ts';
import { nameLanes } from '../analysis/volume-checks.ts';
import type { BeforeAndAfter, SignalResult, UtdfRetiming } from '../retime-utdf.ts';
import { listFlags, summarisePhases } from './phase-summary.ts';
import { summariseProgression, summariseStreets } from './street-results.ts';

export type UtdfSummary = ReturnType<typeof summariseUtdfRetiming>;
export type SignalSummary = ReturnType<typeof summariseSignal>;

const METHOD =
  'Highway Capacity Manual 2000, chapter 16, with average actuated greens and platoons between signals';
const NOT_MODELLED = [
  'gap reduction, detector layout, and the return to coordination after a long crossing',
  'queues that block a lane or another signal',
  'queues from an earlier period',
  'platoons from signals that were not chosen',
  'the effect of pedestrians on left turns',
  'parking, bicycles, transit priority and preemption',
];

/**
 * The multiples of a predicted gain that SUMO shows in the delay per trip, on all but one of the
 * benchmark's streets that are not overloaded.
 */
const REALISED_SHARES = { least: 0, most: 1.5 };

export const mapSides = <T, U>(
  { before, after }: BeforeAndAfter<T>,
  convert: (side: T) => U,
): BeforeAndAfter<U> => ({
  before: convert(before),
  after: convert(after),
});

/** Lengths are shown in the unit of the Synchro file. */
export const lengthUnitOf = ({ isMetric }: { readonly isMetric: boolean }) => ({
  name: isMetric ? 'm' : 'ft',
  convert: (lengthM: number) => Math.round(isMetric ? lengthM : lengthM / FOOT_M),
});

/** The word in front also keeps a spreadsheet from reading a name as a formula or a date. */
export const labelSignal = ({ id, name }: { readonly id: string; readonly name: string }): string =>
  `Signal ${id}${name && ` (${name})`}`;

export const isActuated = ({ control }: SignalSummary): boolean =>
  control === 'actuated' || control === 'coordinated';

export const summariseUtdfRetiming = (retiming: UtdfRetiming) => {
  const { input, signals, lostCoordination, warnings } = retiming;
  const totals = mapSides(retiming.traffic, predictTotals);
  const { before, after } = mapSides(totals, ({ delayS }) => delayS);
  const pick = (key: keyof Prediction) =>
    before > 0 ? mapSides(totals, (one) => one[key]) : undefined;
  const gainPercent = before > 0 ? 100 * (1 - after / before) : 0;
  const summaries = signals.map((one) => summariseSignal(one, retiming));
  const isForced = summaries.some(({ forcedBy }) => forcedBy.length > 0);
  const change = isForced && after >= before ? ('limits-met' as const) : ('improved' as const);
  return {
    /** `limits-met` if a limit or a crossing forced a timing that has no less delay. */
    outcome: signals.every(({ kept }) => kept) ? ('nothing-better' as const) : change,
    isAnalysisOnly: retiming.isAnalysisOnly,
    method: METHOD,
    notModelled: NOT_MODELLED,
    plan: input.tables.plan,
    peakHour: input.peakHour,
    volumes: retiming.volumes,
    isMetric: readUnits(input.tables, () => {}).lengthM === 1,
    /** The mean control delay per vehicle and signal. Undefined without usable counts. */
    delayS: before > 0 ? { before, after, changePercent: 100 * (after / before - 1) } : undefined,
    /** The fall in the delay per trip that measurements support. Undefined unless a gain is predicted. */
    expectedGainPercent:
      gainPercent > 0
        ? { least: REALISED_SHARES.least * gainPercent, most: REALISED_SHARES.most * gainPercent }
        : undefined,
    /** The mean number of stops per vehicle and signal. */
    stops: pick('stops'),
    /** The expected risks in an hour, at all signals together. */
    dilemmaDrivers: pick('dilemmaDrivers'),
    caughtTurns: pick('caughtTurns'),
    pedestrianDelayS: averagePedestrianDelayS(signals),
    streets: summariseStreets(retiming),
    progression: summariseProgression(retiming),
    shortLinks: listShortLinks(retiming),
    signals: summaries,
    /** The chosen controllers that cannot be analysed. A warning gives the reason. */
    skipped: input.ids.filter((id) => !signals.some(({ signal }) => signal.controller.id === id)),
    lostCoordination,
    warnings,
    districtWarnings: retiming.districtWarnings,
  };
};

/** Lists the streets at retimed signals that cannot store the traffic of one cycle. */
const listShortLinks = ({ signals }: UtdfRetiming) =>
  signals.flatMap((to) =>
    to.signal.approaches.flatMap((approach) => {
      const { feeder } = approach;
      const from = signals.find(({ signal }) => signal === feeder?.signal);
      if (!feeder || !from || (from.kept && to.kept)) return [];
      const cycleS = Math.max(from.running.after.cycleS, to.running.after.cycleS);
      return isShortLink(approach, cycleS)
        ? {
            from: from.signal.controller.id,
            to: to.signal.controller.id,
            name: nameLanes(approach),
            lengthM: feeder.lengthM,
          }
        : [];
    }),
  );

/** Every crossing has the same weight. Returns undefined if there is none. */
const averagePedestrianDelayS = (signals: readonly SignalResult[]) => {
  const list = (side: 'before' | 'after') =>
    signals.flatMap(({ running }) => listPedestrianDelaysS(running[side]));
  return list('before').length > 0
    ? { before: computeMean(list('before')), after: computeMean(list('after')) }
    : undefined;
};

/** The queues of an approach or an intersection are the longest of its lane groups. */
const grade = (groups: SignalResult['performance']['before']) => {
  const delayS = averageDelayS(groups);
  return {
    delayS,
    levelOfService: levelOfServiceOf(delayS),
    queueM: Math.max(...groups.map(({ queueM }) => queueM)),
    queue95M: Math.max(...groups.map(({ queue95M }) => queue95M)),
  };
};

/** Lists the movements that have a volume, as it was read. */
const listMovements = ({ signal }: SignalResult, { leftOut }: UtdfRetiming['volumes']) =>
  signal.columns
    .filter(({ volumeVph, lanes }) => volumeVph || (volumeVph === 0 && lanes > 0))
    .map((column) => {
      const { node, heading, peakHourFactor } = column;
      const movement = column.key.toUpperCase();
      const approach = signal.approaches.find(
        (one) => one.node === node && one.heading === heading,
      );
      return {
        node,
        movement,
        approach: nameLanes(approach ?? { signal, node, heading, street: '' }),
        /** The hourly volume with growth, and the part of it that is in no lane group. */
        volumeVph: wholeVolumeOf(column),
        leftOutVph: sumVolumes(
          leftOut.filter((one) => one.node === node && one.movement === movement),
        ),
        peakHourFactor,
      };
    });

const summariseSignal = (result: SignalResult, { district, volumes }: UtdfRetiming) => {
  const { signal, kept, timing, running, reference, performance } = result;
  const approaches = [...new Set(performance.before.map(({ approach }) => approach))];
  return {
    id: signal.controller.id,
    nodes: signal.controller.nodes,
    name: signal.name,
    control: signal.controller.control,
    kept,
    cycleS: mapSides(timing, ({ cycleS }) => cycleS),
    /** Differs from `cycleS` at a signal without a fixed cycle. */
    averageCycleS: mapSides(running, ({ cycleS }) => cycleS),
    /** The limits that the existing timing breaks and the new one meets. */
    forcedBy: kept ? [] : listUnmetLimits(result, toTiming(signal, timing.before)),
    unmetLimits: listUnmetLimits(result, toTiming(signal, timing.after)),
    pedestrianDelayS: averagePedestrianDelayS([result]),
    offsetS: mapSides(timing, ({ offsetS }) => offsetS),
    offsetReference: reference.description,
    phases: summarisePhases(result),
    flags: listFlags(
      result,
      district.intersections.find(({ id }) => id === signal.controller.id),
    ),
    movements: listMovements(result, volumes),
    performance: approaches.length > 0 ? mapSides(performance, grade) : undefined,
    approaches: approaches.map((approach) => ({
      node: approach.node,
      name: nameLanes(approach),
      ...mapSides(performance, (groups) =>
        grade(groups.filter((one) => one.approach === approach)),
      ),
    })),
    laneGroups: performance.before.map((before, k) => ({
      node: before.approach.node,
      column: before.group.column.key.toUpperCase(),
      name: nameLanes(before.approach, before.group),
      approach: nameLanes(before.approach),
      lanes: before.group.column.lanes,
      /** The part of each movement's hourly volume that uses these lanes. */
      movements: before.group.streams.map(({ column, volumeVph }) => ({
        node: column.node,
        movement: column.key.toUpperCase(),
        volumeVph,
        peakHourFactor: column.peakHourFactor,
      })),
      flowVph: before.flowVph,
      saturationFlowVph: Math.round(before.group.saturationVph),
      storageM: before.group.column.storageM,
      /** The room for a queue behind the previous signal, if that signal was chosen. */
      linkRoomM: measureLinkRoomM(before.approach),
      ...mapSides({ before, after: performance.after[k] ?? before }, (side) => {
        const { approach, group, flowVph, incrementalDelayS, ...figures } = side;
        const levelOfService = side.volumeToCapacity > 1 ? 'F' : levelOfServiceOf(side.delayS);
        return { ...figures, levelOfService, ...findOverflows(side) };
      }),
    })),
  };
};
