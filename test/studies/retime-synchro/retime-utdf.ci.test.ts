/** Retiming a Synchro file: what may change, what must not, and what is written. */
import { describe, expect, test } from 'vitest';
import { formatSheet } from '../../../cli/output/row-text.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { layOutSplits, readRings } from '../../../machines/signals/timing-search/search/rings.ts';
import { assert } from '../../../protocol/assert.ts';
import { toController } from '../../../studies/retime-synchro/analysis/network.ts';
import { buildAnalysisSheet } from '../../../studies/retime-synchro/output/analysis-sheet.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { renderUtdfReport } from '../../../studies/retime-synchro/output/report.ts';
import { buildControllerSheet } from '../../../studies/retime-synchro/output/sheets.ts';
import { assertSafeTiming } from '../../../studies/retime-synchro/written-check.ts';
import { protectTurns, retime, street, withPushButtons } from './street-fixture.ts';

const splitsOf = ({ signals }: ReturnType<typeof retime>) =>
  signals[0]?.phases.map(({ splitS }) => splitS.after) ?? [];
const cellsOf = (text: string, start: string) =>
  text
    .split('\n')
    .find((line) => line.startsWith(start))
    ?.split(',')
    .slice(2)
    .map(Number) ?? [];

const LAGGING_LEFTS = [
  'BRP,1,112,111,211,212,122,121,221,222',
  'Start,1,50,0,70,85,50,0,70,85',
  'End,1,70,50,85,0,70,50,85,0',
  'LocalStart,1,50,0,70,85,50,0,70,85',
];

test('only the timing of the chosen signals changes, and the neighbour is named', () => {
  const before = street(3).replaceAll('\n', ',,\r\n');
  const result = retime(before, { signals: ['1..2'], progression: 'least-delay' });
  const lines = before.split('\n');
  expect(result.text.split('\n')).toHaveLength(lines.length);
  for (const line of result.text.split('\n').filter((one, k) => one !== lines[k])) {
    expect(line).toMatch(/^(Cycle Length|Offset|MaxGreen|Start|End|LocalStart),[12],.*,,\r$/);
  }
  expect(result.delayS?.changePercent).toBeLessThan(-20);
  const mostPercent = Math.ceil(-1.5 * (result.delayS?.changePercent ?? 0));
  expect(describeOutcome(result)).toContain(`support a gain of 0 to ${mostPercent} % per trip`);
  expect(result.lostCoordination).toMatchObject([
    { id: '3', with: '2', name: 'Avenue 3 / Main Street' },
  ]);
  expect(importUtdf(result.text, { name: 'again' }).warnings).toEqual([]);
  expect(result.retiming.district.plans).toMatchObject([{ id: 'retimed', cycleS: 90 }]);
});

test.each([
  ['walk and pedestrian clearance', 'Walk,1,,7,,7,,7,,7', 28],
  ['MinSplit', 'MinSplit,1,9,20,9,31,9,20,9,20', 31],
  ['the minimum green', 'MinGreen,1,5,10,5,26.5,5,10,5,8', 32],
  ['its existing length, if that is below the minimum', 'DontWalk,1,,11,,30,,11,,15', 35],
  [
    'its existing length, if its approach has no volume',
    'Volume,1,60,140,50,0,0,0,80,900,40,60,600,60',
    35,
  ],
])('the split of a quiet street shrinks to %s', (_, row, splitS) => {
  // With equal left turns, neither ring has to wait for the other at the barrier.
  const volumes = 'Volume,1,60,100,50,60,100,60,80,900,40,60,600,60';
  const result = retime(protectTurns(withPushButtons(street(1, volumes, row))), { minS: 100 });
  expect(result.outcome).toBe('improved');
  expect(splitsOf(result)[3]).toBe(splitS);
  expect(formatSheet(buildControllerSheet(result)).includes('below its minimum of 42.5 s')).toBe(
    row.startsWith('DontWalk'),
  );
});

test.each([
  ['no-counts', 'Volume,1,0,0,0,0,0,0,0,0,0,0,0,0'],
  ['no-counts', 'Volume,1,60,,50,70,140,60,80,900,40,60,600,60'],
  ['impossible-volume', 'Volume,1,60,140,50,70,140,60,80,9000,40,60,600,60'],
  ['incomplete-lanes', 'Phase1,1,3,8,,7,4,,5,,,1,6,'],
  ['locked', 'Lock Timings,1,1'],
  ['uncoordinated', 'Control Type,1,2'],
  ['irregular-rings', 'BRP,1,112,111,211,212,121,122,221,222'],
  ['no-allowed-timing', 'MinSplit,1,20,50,15,35,20,50,15,35'],
])('a signal keeps its timing with the reason %s after %s', (code, row) => {
  const { signals, text, warnings } = retime(street(1, row));
  expect(signals[0]?.kept?.code).toBe(code);
  expect(text).toBe(street(1, row));
  expect(warnings.some(({ message }) => message.startsWith('implausible'))).toBe(
    code === 'impossible-volume',
  );
});

test.each([
  [/phase 4 is 16 s too short/, [20, 50, 15, 11.5, 20, 50, 15, 11.5]],
  [/rings do not meet/, [20, 50, 15, 35, 20, 50, 15, 30]],
  [/yellow trap/, [10, 60, 15, 35, 20, 50, 15, 35]],
])('the last check rejects an unsafe timing: %s', (message, splitsS) => {
  const rows = [...LAGGING_LEFTS, 'Lock Timings,1,1', 'Phase1,1,3,8,,7,4,,,2,,,6,'];
  const [study] = retime(street(1, ...rows)).retiming.signals;
  assert(study !== undefined, 'the street has a signal');
  const timing = toController(
    study.signal,
    layOutSplits(readRings(study.signal.timing.phases), splitsS, 0),
  );
  expect(() => assertSafeTiming(study, timing)).toThrow(message);
});

describe('searches', () => {
  test('a timing that was just found is kept', () => {
    const cycles = { minS: 30, maxS: 150 };
    const { text } = retime(street(3), cycles);
    expect(text).not.toBe(street(3));
    expect(retime(text, cycles)).toMatchObject({ outcome: 'nothing-better', text });
  });

  test('on a one-way street, the offset is about the travel time', () => {
    const rows = [1, 2].map((id) => `Volume,${id},5,100,5,5,100,5,5,1000,5,0,1,0`);
    const { signals } = retime(street(2, ...rows), { progression: 'least-delay' });
    const offsetS = signals[1]?.offsetS.after ?? 0;
    expect(Math.abs(offsetS - 1570 / 51.3)).toBeLessThan(8);
  });

  test('a cycle that would overload a lane group is used only if it is required', () => {
    const isOverloaded = (maxS: number) =>
      retime(street(1, 'Control Type,1,0'), { minS: 70, maxS }).signals[0]?.laneGroups.some(
        ({ after }) => after.volumeToCapacity > 1,
      );
    expect([70, 120].map(isOverloaded)).toEqual([true, false]);
  });

  test('an impossible volume does not affect the timing of a neighbour', () => {
    const text = street(2, 'Volume,2,60,140,50,70,140,60,80,9000,40,60,6000,60');
    const cycles = { minS: 80, maxS: 120 };
    const result = retime(text, cycles);
    expect(result.outcome).toBe('improved');
    expect(result.text).toBe(retime(text, { ...cycles, signals: ['1'] }).text);
  });

  // Main Street has five lanes of 12 ft, and 20 ft at its kerbs: 7 s of walk and 23 s of clearance.
  test.each([
    ['the time to cross the widest leg', 45, [], 36],
    ['its split, if that is too short to cross', 35, [], 35],
    ['the time to cross a median too', 45, ['Median,1,0,0,0,14'], 40],
  ])('a through phase without pedestrian times keeps %s', (_, existingS, links, splitS) => {
    const [mainS, sideS] = [85 - existingS, 100 - existingS];
    const starts = `1,100,0,${mainS},${sideS},100,0,${mainS},${sideS}`;
    const text = street(
      1,
      'Walk,1,,7,,,,7',
      'DontWalk,1,,11,,,,11',
      'Volume,1,60,100,50,60,100,60,80,900,40,60,600,60',
      `Start,${starts}`,
      `LocalStart,${starts}`,
      `End,1,0,${mainS},${sideS},100,0,${mainS},${sideS},100`,
    ).replace('[Lanes]', [...links, '[Lanes]'].join('\n'));
    const [, , arrowS, throughS] = splitsOf(retime(protectTurns(text), { minS: 100 }));
    expect(throughS).toBe(splitS);
    expect(arrowS).toBeLessThan(15);
  });

  test('a signal without counts holds its neighbours to its cycle', () => {
    const { signals } = retime(street(3, 'Volume,2,'), { minS: 110, maxS: 130 });
    expect(signals.map(({ cycleS, kept }) => [cycleS.after, kept?.code])).toEqual([
      [120, undefined],
      [120, 'no-counts'],
      [120, undefined],
    ]);
  });

  test.each([
    [0, 0, (starts: number[]) => Math.max(...starts)],
    [1, 44.5, (_: number[], endS: number) => endS - 5.5],
    [2, 50, (_: number[], endS: number) => endS],
    [3, 0, (starts: number[]) => Math.min(...starts)],
    [4, 33.5, (_: number[], endS: number) => endS - 16.5],
  ])('with Referenced To %i, the offset is the time of that point', (code, offsetS, findPointS) => {
    const rows = [
      `Referenced To,1,${code}`,
      `Offset,1,${offsetS}`,
      'LocalStart,1,',
      'PermPhase1,1,8,,,4',
      'Volume,1,60,140,50,70,140,60,200,900,40,20,500,60',
    ];
    const result = retime(street(1, ...rows));
    const [first = 0, second = 0, , , fifth = 0] = splitsOf(result);
    expect(first).not.toBe(fifth);
    const pointS =
      (cellsOf(result.text, 'Start,1')[0] ?? 0) + findPointS([first, fifth], first + second);
    expect(cellsOf(result.text, 'Offset,1')).toEqual([pointS % 90]);
  });

  test('a file with semicolons and decimal commas gives the same timing in its own format', () => {
    const convert = (text: string) => text.replaceAll(',', ';').replaceAll('.', ',');
    expect(retime(convert(street(2))).text).toBe(convert(retime(street(2)).text));
  });

  test('the other timing plans of a file stay as they are', () => {
    const [network, timing] = street(1).split(/(?=\[Timeplans])/);
    const plan = (id: string) =>
      timing?.replace(
        /^([\w ]+),(INTID|1),/gm,
        (_, record, node) => `${record},${node},${node === '1' ? id : 'PLANID'},`,
      );
    const { text } = retime(`${network}${plan('AM')}${plan('PM')}`, { plan: 'pm' });
    expect(['AM', 'PM'].map((id) => readControllers(readTables(text, id))[0]?.cycleS)).toEqual([
      120, 90,
    ]);
  });

  test('street names stay text in the sheets and the report', () => {
    const result = retime(street(2).replaceAll('Avenue 1', '=1+<b>'));
    const sheets = formatSheet([...buildControllerSheet(result), ...buildAnalysisSheet(result)]);
    expect(sheets).toContain('=1+<b>');
    expect(sheets).not.toMatch(/(^|,)"?=/m);
    const report = renderUtdfReport(result.retiming, { title: 'Street', command: [] });
    expect(report).not.toContain('<b>');
    expect(report).toContain('Highway Capacity Manual 2000');
    // The first page repeats the diagram of the new timing.
    expect(report.match(/<svg[^>]*Main Street, from signal 1 to 2/g)).toHaveLength(3);
  });
});
