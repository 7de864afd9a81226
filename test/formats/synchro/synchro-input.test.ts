/** The choice of signals in a Synchro file, and the peak hour of a volume file. */
import { expect, test } from 'vitest';
import { applyPeakHour, type DayPeriod } from '../../../formats/synchro/counts/peak-hour.ts';
import { parseVolumeFile } from '../../../formats/synchro/counts/volume-file.ts';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { generateUtdfStreet } from '../../../tools/bench/utdf-street.ts';

const street = generateUtdfStreet(3);

test.each([
  [{ street: ['main st.'] }, ['1', '2', '3']],
  [{ street: ['Ave 2'], signals: ['3'] }, ['2', '3']],
  [{ signals: ['1..2'] }, ['1', '2']],
])('%j chooses the signals %j', (options, ids) => {
  expect(parseSynchroInput(street, options).ids).toEqual(ids);
});

test('an unknown street or number is rejected with those that the file has', () => {
  expect(() => parseSynchroInput(street, { street: ['Maine'] })).toThrow(/has Main Street$/);
  expect(() => parseSynchroInput(street, { signals: ['1', '9'] })).toThrow(
    /9; the file has 1, 2, 3/,
  );
});

const TIMES = ['0700', '0715', '0730', '0745', '0800', '0815'];
const COUNTS = [
  'Turning Movement Count,\n15 Minute Counts,\nDATE,TIME,INTID,EBT,WBT',
  ...[10, 100, 200, 100, 100, 20].map((count, k) => `3/4/2026,="${TIMES[k]}",1,${count},*,`),
  ...[60, 50, 50, 50, 50, 50].map((count, k) => `3/4/2026,="${TIMES[k]}",2,${count},*,`),
].join('\n');

const apply = (text: string, period?: DayPeriod) => {
  const warnings: string[] = [];
  const counts = { files: [parseVolumeFile(text)], nodes: ['1', '2', '3'], period };
  const { tables, peakHour } = applyPeakHour(readTables(street), counts, ({ place, message }) =>
    warnings.push(`${place} ${message}`),
  );
  const find = (node: string, key: string) =>
    readLaneColumns(tables, node).find((one) => one.key === key);
  return { peakHour, find, warnings: warnings.join('\n') };
};

test.each([
  ['as exported', COUNTS],
  ['with times as numbers', COUNTS.replace(/="0(\d+)"/g, '$1')],
  [
    'with clock times and semicolons',
    COUNTS.replace(/="0(\d)(\d+)"/g, '$1:$2:00 AM').replaceAll(',', ';'),
  ],
  ['with a total and a note', `${COUNTS}\nTotal,,18,840\nCounted in 2026`],
  ['without titles', COUNTS.slice(COUNTS.indexOf('DATE'))],
  ['from different days', COUNTS.replace(/^3\/4(?=.*",2,)/gm, '3/5')],
])('counts %s give all nodes one peak hour', (_, text) => {
  const { peakHour, find } = apply(text);
  expect(peakHour).toMatchObject({ from: '07:15', until: '08:15', nodes: ['1', '2'] });
  expect(find('1', 'ebt')).toMatchObject({ volumeVph: 500, peakHourFactor: 0.63 });
  expect(find('2', 'ebt')).toMatchObject({ volumeVph: 200, peakHourFactor: 1 });
});

test('a movement or a node that was not counted keeps its older volume, with a warning', () => {
  const { find, warnings } = apply(COUNTS);
  expect([find('1', 'wbt')?.volumeVph, find('3', 'ebt')?.volumeVph]).toEqual([600, 900]);
  expect(warnings).toMatch(/^1 .*no count for WBT/m);
  expect(warnings).toMatch(/^3 .*no complete counts/m);
});

test('the peak hour has no gap, and lies within the period', () => {
  expect(apply(COUNTS.replace('0715",2,50', '0715",2,*')).peakHour.from).toBe('07:30');
  expect(apply(COUNTS, { fromMinute: 420, untilMinute: 480 }).peakHour.from).toBe('07:00');
});

test.each([
  [',200,', ',#REF!,', /line 6 has EBT “#REF!”/],
  [',200,', ',1.000,', /thousands separator/],
  ['0730', '0790', /line 6 has TIME/],
  ['INTID', 'NODE', /no header/],
  ['15 Minute', '60 Minute', /15 minutes apart/],
])('counts in which %s became %s are rejected with the cause', (good, bad, message) => {
  expect(() => apply(COUNTS.replace(good, bad))).toThrow(message);
});
