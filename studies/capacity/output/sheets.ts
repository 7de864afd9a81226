/** The rows of the controller sheet and of the analysis, for CSV files and for the report. */
import { describeFlags } from './finding.ts';
import { labelSignal, type SignalSummary, type UtdfSummary } from './summary.ts';

export type SheetCell = string | number | undefined;
type PhaseSummary = SignalSummary['phases'][number];

const FOOT_M = 0.3048;

/** Lengths are shown in the unit of the Synchro file. */
export const lengthUnitOf = ({ isMetric }: UtdfSummary) => ({
  name: isMetric ? 'm' : 'ft',
  convert: (lengthM: number) => Math.round(isMetric ? lengthM : lengthM / FOOT_M),
});

const PHASE_ROWS: Readonly<Record<string, (phase: PhaseSummary) => SheetCell>> = {
  Phase: ({ number }) => number,
  Movements: ({ movements }) => movements.join(' '),
  'Barrier, ring, position': ({ barrier, ring, position }) => `B${barrier} R${ring} P${position}`,
  'Split before (s)': ({ splitS }) => splitS.before,
  'Split after (s)': ({ splitS }) => splitS.after,
  'Minimum split (s)': ({ minimumSplitS }) => minimumSplitS,
  'Minimum green (s)': ({ minGreenS }) => minGreenS,
  'Yellow (s)': ({ yellowS }) => yellowS,
  'All-red (s)': ({ allRedS }) => allRedS,
  'Walk (s)': ({ walkS }) => walkS,
  'Pedestrian clearance (s)': ({ pedestrianClearanceS }) => pedestrianClearanceS,
};

/** Returns a table with one column for each phase. The first row has the phase numbers. */
export const tabulatePhases = ({ phases }: SignalSummary): SheetCell[][] =>
  Object.entries(PHASE_ROWS).map(([name, read]) => [name, ...phases.map(read)]);

export const describeStatus = ({ kept }: SignalSummary): string =>
  kept ? `Unchanged: ${kept.message}` : 'Retimed';

/** One block for each controller, followed by an empty row. */
export const buildControllerSheet = ({ signals, warnings }: UtdfSummary): SheetCell[][] =>
  signals.flatMap((signal) => [
    [labelSignal(signal)],
    ['Status', describeStatus(signal)],
    ['Setting', 'Before', 'After'],
    ['Cycle (s)', signal.cycleS.before, signal.cycleS.after],
    ['Offset (s)', signal.offsetS.before, signal.offsetS.after],
    ['Offset reference', signal.offsetReference],
    ...tabulatePhases(signal),
    ...describeFlags(signal).map((text) => ['Check', text]),
    ...warnings
      .filter(({ location }) => location === signal.id)
      .map(({ message }) => ['Warning', message]),
    [],
  ]);

/** One row for each lane group. */
export const buildAnalysisSheet = (summary: UtdfSummary): SheetCell[][] => {
  const unit = lengthUnitOf(summary);
  const sides = ['before', 'after'] as const;
  const header = [
    ...['intersection', 'node', 'lane group', 'lanes', 'flow (veh/h)', 'saturation flow (veh/h)'],
    ...sides.flatMap((side) => [
      `capacity ${side} (veh/h)`,
      `v/c ${side}`,
      `delay ${side} (s)`,
      `LOS ${side}`,
      `median queue ${side} (${unit.name})`,
    ]),
  ];
  const rows = summary.signals.flatMap((signal) =>
    signal.laneGroups.map((group) => [
      labelSignal(signal),
      group.node,
      group.name,
      group.lanes,
      group.flowVph,
      group.saturationFlowVph,
      ...sides.flatMap((side) => {
        const { capacityVph, volumeToCapacity, delayS, levelOfService, queueM } = group[side];
        return [
          Math.round(capacityVph),
          volumeToCapacity.toFixed(2),
          delayS.toFixed(1),
          levelOfService,
          unit.convert(queueM),
        ];
      }),
    ]),
  );
  return [header, ...rows];
};
