/** What a reviewer needs to check a study: volumes, and figures at every level. */
import { expect, test } from 'vitest';
import { buildAnalysisSheet } from '../../../studies/retime-synchro/output/analysis-sheet.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { renderUtdfReport } from '../../../studies/retime-synchro/output/report.ts';
import { buildControllerSheet } from '../../../studies/retime-synchro/output/sheets.ts';
import { retimeWith, street } from './street-fixture.ts';

const analyse = (text: string) => retimeWith(text, { analyseOnly: true });
const render = ({ retiming }: ReturnType<typeof analyse>) =>
  renderUtdfReport(retiming, { title: 'Study', command: [] }).replace(/(\s*<[^>]+>)+/g, ' ');
const result = analyse(street(1, 'Growth,1,,,,,,,,110', 'PHF,1,1,1,1,1,1,1,1,0.87,0.8,1,1,1'));

test('a file that is only analysed keeps its text, although a search would change it', () => {
  expect(analyse(street(1)).text).toBe(street(1));
  expect(retimeWith(street(1), {}).text).not.toBe(street(1));
  expect(describeOutcome(result)).toContain('was analysed, without a search');
});

test('the report has each volume with its peak hour factor, and the movements of a lane group', () => {
  expect(render(result)).toContain('EB Main Street 80 (1.00) 990 (0.87) 40 (0.80) 1110');
  expect(render(result)).toContain('EBT Main Street EBT 990 + EBR 40 2 1188');
});

test('the delay of an approach and of the intersection is the mean of their rows, by flow', () => {
  const [header = [], ...rows] = buildAnalysisSheet(result);
  const read = (row: typeof header, heading: string) => row[header.indexOf(heading)];
  const select = (level: string, approach?: string) =>
    rows.filter(
      (row) => read(row, 'level') === level && (!approach || read(row, 'approach') === approach),
    );
  for (const [level, approach] of [['approach', 'EB Main Street'], ['intersection']] as const) {
    const [total = []] = select(level, approach);
    const list = (heading: string, from = 'lane group') =>
      select(from, approach).map((row) => Number(read(row, heading)));
    const add = (values: number[]) => values.reduce((a, b) => a + b);
    const [flows, delays] = [list('flow (veh/h)'), list('delay after (s)')];
    const meanS = add(flows.map((flow, k) => flow * (delays[k] ?? 0))) / add(flows);
    expect(Math.abs(Number(read(total, 'delay after (s)')) - meanS)).toBeLessThan(0.1);
    expect(read(total, 'median queue after (ft)')).toBe(
      Math.max(...list('median queue after (ft)')),
    );
    expect(read(total, 'volume (veh/h)')).toBe(add(list('volume (veh/h)', 'movement')));
    expect(render(result)).toContain(`${add(flows)} ${read(total, 'delay after (s)')}`);
  }
});

test('the timing sheets name the phases whose fixed force-off needs the maximum to be inhibited', () => {
  const fixed = street(1).replace(/^BRP/m, 'InhibitMax,1,0,1,0,1,0,1,0,1\nBRP');
  const note = 'Inhibit the maximum of phases 4, 8 ';
  expect(render(analyse(fixed))).toContain(note);
  expect(buildControllerSheet(analyse(fixed)).join()).toContain(note);
  expect(render(result)).not.toContain('Inhibit');
  expect(render(analyse(fixed.replace('Control Type,1,3', 'Control Type,1,0')))).not.toContain(
    'Inhibit',
  );
});
