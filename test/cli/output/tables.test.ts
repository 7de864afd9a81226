/** Tests that the commands' tables survive a terminal of 80 columns, and the printer that wraps text. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { formatBreakdown } from '../../../cli/output/breakdown-text.ts';
import { ChannelTable } from '../../../cli/output/inputs-view.ts';
import { formatPreemptionCall } from '../../../cli/output/preemption-text.ts';
import { formatRetiming } from '../../../cli/output/retime-text.ts';
import { formatUtdfRetiming } from '../../../cli/output/retime-utdf-text.ts';
import { formatMeasureTable } from '../../../cli/output/row-text.ts';
import { fitToTerminal } from '../../../runtime/io/fitted-text.ts';
import type { StreamName } from '../../../runtime/io/text-layout.ts';
import { computeMeans, type StudyRow } from '../../../studies/comparison/means.ts';
import type { RunFigures } from '../../../studies/drive/summary/run-figures.ts';
import { formatStudyTables } from '../../../studies/runner/study-table.ts';
import { readTable } from '../../gateways/inputs/fixtures.ts';
import { lock, retime, street } from '../../studies/retime-synchro/street-fixture.ts';
import { useTerminal } from './terminal-size.ts';

const LONG_STREET = 'Martin Luther King Junior Memorial Boulevard';

const retiming = retime(lock(street(2)).replaceAll('Main Street', LONG_STREET));

const approach = {
  name: 'north-east',
  street: LONG_STREET,
  vehicles: 612,
  meanDelayS: 104.25,
  meanQueueVehicles: 12.5,
  p95QueueVehicles: 31,
  maxQueueVehicles: 40,
};
const figures = {
  classes: [{ vehicleClass: 'bus', vehicles: 12, meanDelayS: 30, meanStops: 1.5 }],
  intersections: [{ id: 'x1', vehicles: 1200, meanDelayS: 61, approaches: [approach] }],
} as unknown as RunFigures;

const estimate = (mean: number) => ({ mean, margin: 10.5 });
const sumoRetiming = {
  scenario: 'town.sumocfg',
  outcome: 'improved',
  seeds: [1, 2],
  intersections: [],
  warnings: [],
  files: {},
  comparison: {
    meanPeopleDelayS: {
      filed: estimate(240),
      candidate: estimate(120),
      difference: estimate(-120),
      changePercent: estimate(-50),
    },
  },
} as unknown as Parameters<typeof formatRetiming>[0];

const formatChannels = () => {
  const entry = { kind: 'loop', lane: 'N_0', source: 'io', input: 0 };
  const wiring = readTable([entry], { io: { url: 'modbus://127.0.0.1' } });
  const table = new ChannelTable(wiring);
  const reason = 'the connection to 127.0.0.1:502 was refused, so check the address';
  table.apply({ t: 0, wiring: wiring.channels[0]!, kind: 'failed', fault: 'noActivity', reason });
  return table.format(0).join('\n');
};

const studyRuns = ['filed', 'adaptive'].flatMap((control, k) =>
  [1, 2].map((seed) => ({
    scenario: 'main-street',
    control,
    seed,
    meanDelayS: 200 - 50 * k + seed,
    longestRedS: 120,
    teleports: 0,
    intersections: [],
    classes: [{ vehicleClass: 'bus', vehicles: 1, meanDelayS: 90, meanStops: 0 }],
  })),
) as unknown as StudyRow[];

const call = {
  intersection: 'x1',
  group: 'north',
  greenMs: 9000,
  waitedFor: [],
  nodes: ['north-east-corner-cabinet', 'south-west-corner-cabinet'].map((node) => ({
    node,
    takenMs: 12,
    gaveMs: 4000,
    litMs: 9000,
  })),
} as unknown as Parameters<typeof formatPreemptionCall>[0];

/** Returns the lines of a table, from its headings up to the first line that matches `end`. */
const findTable = (text: string, heading: string, end: RegExp): string[] => {
  const lines = [...stripVTControlCharacters(text).split('\n'), ''];
  const rest = lines.slice(lines.findIndex((line) => line.includes(heading)));
  const length = rest.findIndex((line) => end.test(line));
  return rest.slice(0, length).filter((line) => !line.startsWith('├'));
};

/** Reads the words of each column as a person does: between the gaps that all lines share. */
const readColumns = (lines: readonly string[]): string[][] => {
  const spaced = lines.map((line) => line.replaceAll('│', '  '));
  const width = Math.max(...spaced.map(({ length }) => length));
  const ink = Array.from({ length: width }, (_, k) =>
    spaced.some((l) => l[k]?.trim()) ? 'x' : ' ',
  );
  return [...ink.join('').matchAll(/x+( x+)*/g)].map(({ index, 0: { length } }) =>
    spaced.flatMap((line) => line.slice(index, index + length).match(/\S+/g) ?? []),
  );
};

interface Case {
  readonly name: string;
  readonly format: () => string;
  /** The first word of a heading. */
  readonly heading: string;
  readonly end?: RegExp;
  readonly stream?: StreamName;
}

const formatUtdf = () => formatUtdfRetiming(retiming, []);

test.each<Case>([
  { name: 'the streets of a Synchro retiming', format: formatUtdf, heading: 'Bandwidth' },
  { name: 'the signals of a Synchro retiming', format: formatUtdf, heading: 'offset (s)' },
  {
    name: 'a SUMO retiming',
    format: () => formatRetiming(sumoRetiming),
    heading: 'filed',
    end: /^means/,
  },
  { name: 'a breakdown', format: () => formatBreakdown(figures).join('\n'), heading: 'queue' },
  { name: 'the input channels', format: formatChannels, heading: 'Channel' },
  {
    name: 'a study',
    format: () => formatStudyTables(computeMeans(studyRuns), studyRuns),
    heading: 'main-street',
    end: /^└/,
  },
  {
    name: 'a preemption, which --json prints to standard error,',
    format: () => formatPreemptionCall(call, 'stderr'),
    heading: 'received',
    end: /^└/,
    stream: 'stderr',
  },
])(
  'in 80 columns, the table of $name has every word under its heading',
  ({ format, heading, end = /^$/, stream = 'stdout' }) => {
    const piped = findTable(format(), heading, end);
    expect(Math.max(...piped.map(({ length }) => length))).toBeGreaterThan(80);
    useTerminal(80, stream);
    const shown = findTable(fitToTerminal(format(), stream), heading, end);
    expect(shown.filter(({ length }) => length > 80)).toEqual([]);
    expect(readColumns(shown)).toEqual(readColumns(piped));
  },
);

test('in a pipe, a table without a frame has one line for each row', () => {
  const approaches = [{ ...approach, name: 'N', street: 'Elm' }];
  const intersections = figures.intersections.map((one) => ({ ...one, approaches }));
  expect(formatBreakdown({ ...figures, intersections } as unknown as RunFigures).join('\n')).toBe(`
class  vehicles  delay (s)  stops
bus          12       30.0    1.5

intersection, approach  vehicles  delay (s)  queue (vehicles): mean  95 %  max
x1                          1200       61.0
  from N (Elm)               612      104.3                    12.5    31   40
`);
});

const named = retime(street(2).replaceAll('Main Street', '中央通り東京都千代田区丸の内一丁目'));

test.each([80, 60])('in %d columns, a long name divides no figure of a retiming', (columns) => {
  const listPairs = () =>
    formatUtdfRetiming(named, [])
      .match(/\S+ → \S+/g)
      ?.sort();
  const piped = listPairs();
  expect(piped?.length).toBeGreaterThan(5);
  useTerminal(columns);
  expect(listPairs()).toEqual(piped);
});

test.each([
  [80, ['TimeStamp', 'DeviceId', 'Phase']],
  [40, ['TimeStamp', 'DeviceId']],
])('in %d columns, each part of a measure’s table begins with %j', (width, keys) => {
  const values = ['Green_Time', 'Green_Occupancy', 'Red_Occupancy', 'Split_Failure'];
  const columns = ['TimeStamp', 'DeviceId', 'Phase', ...values];
  const row = { TimeStamp: new Date(0), DeviceId: '12', Phase: 2 };
  useTerminal(width);
  const lines = formatMeasureTable({ name: 'split_failures', title: '', columns }, [row]).split(
    '\n',
  );
  const heads = lines.filter((line) => line.includes('TimeStamp'));
  expect(heads.length).toBeGreaterThan(1);
  for (const head of heads) expect(head.match(/\w+/g)?.slice(0, keys.length)).toEqual(keys);
  expect(lines.filter(({ length }) => length > width)).toEqual([]);
});
