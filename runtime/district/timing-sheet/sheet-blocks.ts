/** Lays out a timing sheet as titled tables, which a terminal, a CSV file and a page all show. */
import {
  ACTUATION_ROWS,
  formatRecall,
  type PhaseRows,
  SAFETY_ROWS,
  type SheetBlock,
  type SheetCell,
  tabulatePhases,
} from '../../../protocol/district/phase-settings.ts';
import type { PhaseColumn } from './phase-columns.ts';
import type { SheetTiming, SignalSheet, TimingSheet } from './timing-sheet.ts';

const PHASE_ROWS: PhaseRows<PhaseColumn> = {
  Phase: ({ phase = 'other' }) => phase,
  'Signal groups': ({ groups }) => groups.join(' '),
  ...SAFETY_ROWS,
  'Pedestrian buffer (s)': ({ pedestrianBufferS }) => pedestrianBufferS,
  'Leading interval (s)': ({ leadingIntervalS }) => leadingIntervalS,
  'Permissive yellow (s)': ({ permissiveYellowS }) => permissiveYellowS,
  'Red-yellow (s)': ({ redYellowS }) => redYellowS,
  'Maximum green (s)': ({ maxGreenS }) => maxGreenS,
  ...ACTUATION_ROWS,
  'Pedestrian recall': ({ pedestrianRecall }) => formatRecall(pedestrianRecall),
};

const CONTROL_NOTES: Readonly<Record<SignalSheet['control'], readonly string[]>> = {
  coordinated: [],
  shared: [],
  adaptive: [
    'Adaptive control follows a plan only on a fast road, without working sensors, or under an order.',
  ],
  actuated: ['Actuated control ignores plans.'],
  fixed: ['Fixed-time control ignores plans, and runs the signal’s own program.'],
};

const labelTiming = ({ plan, isProgram, isAdjusted, isRunning }: SheetTiming): string =>
  `${isProgram ? 'program ' : ''}${plan}${isAdjusted ? ', adjusted' : ''}${isRunning ? ' (running)' : ''}`;

const tabulatePlans = ({ plans, phases: columns }: SignalSheet): SheetCell[][] => {
  const planned = new Set(plans.flatMap(({ splits }) => splits.map(({ phase }) => phase)));
  const ordered = new Set([...columns.flatMap(({ phase }) => phase ?? []), ...planned]);
  const phases = [...ordered].filter((phase) => planned.has(phase));
  return [
    [
      'Plan',
      'Cycle (s)',
      'Offset (s)',
      ...phases.map((one) => `Split ${one}`),
      'Sequence',
      'Coordinated',
    ],
    ...plans.map((timing) => [
      labelTiming(timing),
      timing.cycleS ?? 'free',
      timing.offsetS ?? undefined,
      ...phases.map((phase) => timing.splits.find((one) => one.phase === phase)?.splitS),
      timing.stages.map(({ stage }) => stage).join(' '),
      timing.coordinated.join(' ') || undefined,
    ]),
  ];
};

const hasValue = ([, ...cells]: readonly SheetCell[]) => cells.some((one) => one !== undefined);

const withoutEmptyColumns = (rows: SheetCell[][]): SheetCell[][] => {
  const isUsed = (rows[0] ?? []).map((_, k) => hasValue(rows.map((row) => row[k])));
  return rows.map((row) => row.filter((_, k) => isUsed[k]));
};

const tabulateIntergreens = ({ intergreens }: SignalSheet): SheetCell[][] => [
  ['From', 'Intergreen instead of yellow and all-red (s)', 'To'],
  ...Map.groupBy(intergreens, ({ from, intergreenS }) => `${from} ${intergreenS}`)
    .values()
    .map((same) => [same[0]?.from, same[0]?.intergreenS, same.map(({ to }) => to).join(' ')]),
];

const buildSignalBlock = (signal: SignalSheet): SheetBlock => {
  const { id, name, control, phases } = signal;
  return {
    title: `Signal ${id}${name === undefined ? '' : `, ${name}`} (${control})`,
    tables: [
      withoutEmptyColumns(tabulatePlans(signal)),
      tabulatePhases(PHASE_ROWS, phases).filter(hasValue),
      tabulateIntergreens(signal),
    ].filter((rows) => rows.length > 1),
    notes: CONTROL_NOTES[control],
  };
};

const describeRunning = ({ running }: TimingSheet): string => {
  if (!running) return 'no plan runs';
  return `the plan ${running.plan} runs${running.isManual ? ', and suspends the schedule' : ''}`;
};

const buildDistrictBlock = (sheet: TimingSheet): SheetBlock => {
  const { district, schedule, holidays } = sheet;
  const rows = schedule.map(({ days, time, plan }) => [days, time, plan]);
  return {
    title: `District ${district}: ${describeRunning(sheet)}`,
    tables: rows.length > 0 ? [[['Days', 'Local time', 'Plan'], ...rows]] : [],
    notes: [
      ...(rows.length > 0 ? [] : ['There is no schedule, so the leader selects the plan.']),
      ...(holidays.length > 0 ? [`Holidays: ${holidays.join(', ')}.`] : []),
      'A split includes yellow and all-red. An offset is the start of the first stage of the sequence.',
    ],
  };
};

/** Returns a block with the schedule, and then one for each signal. */
export const listSheetBlocks = (sheet: TimingSheet): SheetBlock[] => [
  buildDistrictBlock(sheet),
  ...sheet.signals.map(buildSignalBlock),
];
