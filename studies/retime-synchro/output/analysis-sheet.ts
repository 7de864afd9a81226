/**
 * The rows of `analysis.csv`: the lane groups of all signals, then their approaches, the
 * intersections and the movements. Only lane groups have a flow, so that column adds up.
 */

import type { SheetCell } from '../../../protocol/district/phase-settings.ts';
import { sumVolumes } from '../analysis/lane-groups.ts';
import type { BeforeAndAfter } from '../retime-utdf.ts';
import { labelSignal, lengthUnitOf, type SignalSummary, type UtdfSummary } from './summary.ts';

type LaneGroupSummary = SignalSummary['laneGroups'][number];
type Figures = Partial<LaneGroupSummary['before']>;

interface AnalysisRow
  extends Partial<Omit<LaneGroupSummary, 'before' | 'after'>>,
    Partial<BeforeAndAfter<Figures>> {
  readonly level: 'lane group' | 'approach' | 'intersection' | 'movement';
  readonly volumeVph: number;
  readonly peakHourFactor?: number;
  readonly leftOutVph?: number;
}

const SIDES = ['before', 'after'] as const;

const sumGroupVolumes = (groups: readonly LaneGroupSummary[]) =>
  sumVolumes(groups.flatMap(({ movements }) => movements));

const LEVELS: readonly ((signal: SignalSummary) => AnalysisRow[])[] = [
  ({ laneGroups }) =>
    laneGroups.map((group) => ({
      ...group,
      level: 'lane group',
      volumeVph: sumGroupVolumes([group]),
    })),
  ({ approaches, laneGroups }) =>
    approaches.map((one) => ({
      ...one,
      level: 'approach',
      name: `Approach ${one.name}`,
      approach: one.name,
      volumeVph: sumGroupVolumes(laneGroups.filter(({ approach }) => approach === one.name)),
    })),
  ({ performance, laneGroups }) =>
    performance
      ? [
          {
            ...performance,
            level: 'intersection',
            name: 'Intersection',
            volumeVph: sumGroupVolumes(laneGroups),
          },
        ]
      : [],
  ({ movements }) =>
    movements.map((one) => ({ ...one, level: 'movement', name: `Movement ${one.movement}` })),
];

export const buildAnalysisSheet = (summary: UtdfSummary): SheetCell[][] => {
  const unit = lengthUnitOf(summary);
  const convert = (lengthM: number | undefined) => lengthM && unit.convert(lengthM);
  type Column = [heading: string, read: (row: AnalysisRow) => SheetCell];
  const columns: Column[] = [
    ['node', ({ node }) => node],
    ['lane group', ({ name }) => name],
    ['lanes', ({ lanes }) => lanes],
    ['flow (veh/h)', ({ flowVph }) => flowVph],
    ['saturation flow (veh/h)', ({ saturationFlowVph }) => saturationFlowVph],
    ...SIDES.flatMap((side): Column[] => [
      [
        `capacity ${side} (veh/h)`,
        (row) => row[side]?.capacityVph && Math.round(row[side].capacityVph),
      ],
      [`v/c ${side}`, (row) => row[side]?.volumeToCapacity?.toFixed(2)],
      [`delay ${side} (s)`, (row) => row[side]?.delayS?.toFixed(1)],
      [`LOS ${side}`, (row) => row[side]?.levelOfService],
      [`median queue ${side} (${unit.name})`, (row) => convert(row[side]?.queueM)],
    ]),
    [`bay (${unit.name})`, ({ storageM }) => convert(storageM)],
    ...SIDES.flatMap((side): Column[] => [
      [`95th-percentile queue ${side} (${unit.name})`, (row) => convert(row[side]?.queue95M)],
      [
        `bay overflows ${side}`,
        (row) =>
          row.level === 'lane group' ? (row[side]?.overflowsBay ? 'yes' : 'no') : undefined,
      ],
    ]),
    ['level', ({ level }) => level],
    ['approach', ({ approach }) => approach],
    ['movements', ({ movements }) => movements && describeMovements({ movements })],
    ['volume (veh/h)', ({ volumeVph }) => volumeVph],
    ['peak hour factor', ({ peakHourFactor }) => peakHourFactor],
    ['left out (veh/h)', ({ leftOutVph }) => leftOutVph],
  ];
  const rows = LEVELS.flatMap((listRows) =>
    summary.signals.flatMap((signal) =>
      listRows(signal).map((row) => [labelSignal(signal), ...columns.map(([, read]) => read(row))]),
    ),
  );
  return [['intersection', ...columns.map(([heading]) => heading)], ...rows];
};

/** Lists the hourly volumes in a lane group, as in `EBT 737 + EBR 163`. */
export const describeMovements = ({ movements }: Pick<LaneGroupSummary, 'movements'>): string =>
  movements
    .filter(({ volumeVph }) => volumeVph > 0)
    .map(({ movement, volumeVph }) => `${movement} ${volumeVph}`)
    .join(' + ');
