/** Counts in several files and of several days, and the Synchro file that has them. */
import { describe, expect, test } from 'vitest';
import { createDateReader } from '../../../formats/synchro/counts/count-dates.ts';
import { addCounts } from '../../../formats/synchro/counts/counted-hours.ts';
import { applyPeakHour, describePeakHour } from '../../../formats/synchro/counts/peak-hour.ts';
import { parseVolumeFile } from '../../../formats/synchro/counts/volume-file.ts';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { writeVolumes } from '../../../formats/synchro/volume-writer.ts';
import { generateUtdfStreet } from '../../../tools/bench/utdf-street.ts';

const STREET = generateUtdfStreet(2);
const withRow = (row: string) => STREET.replace('[Timeplans]', `${row}\n[Timeplans]`);
const HEADER = 'DATE,TIME,INTID,EBT,WBT';
/** An hour from noon, in which every quarter has the same counts. */
const hour = (date: string, node: number, cells: string) =>
  ['1200', '1215', '1230', '1245'].map((time) => `${date},${time},${node},${cells}`).join('\n');
const WEEK = [
  HEADER,
  hour('10/13/2026', 1, '100,10'),
  hour('10/14/2026', 1, '110,10'),
  hour('10/15/2026', 1, '150,10'),
  hour('10/17/2026', 1, '200,10'),
].join('\n');

const apply = (texts: readonly string[], days?: string, street = STREET) => {
  const warnings: string[] = [];
  const files = texts.map((text, k) => parseVolumeFile(text, undefined, `file-${k + 1}`));
  const result = applyPeakHour(
    readTables(street),
    { files, nodes: ['1', '2'], days: days?.split(',') },
    ({ place, message }) => warnings.push(`${place}: ${message}`),
  );
  const volumeOf = (node: string, key = 'ebt') =>
    readLaneColumns(result.tables, node).find((one) => one.key === key)?.volumeVph;
  return {
    ...result,
    volumeOf,
    text: describePeakHour(result.peakHour),
    warnings: warnings.join('\n'),
  };
};

describe('dates', () => {
  test.each([
    '10/13/2026',
    '10/13/26',
    '13/10/2026',
    '2026-10-13',
    '2026-10-13 00:00:00',
    '20261013',
    '13.10.2026',
    '13-Oct-26',
    'Tuesday, October 13, 2026',
    '46308',
  ])('%s is a Tuesday', (date) => {
    expect(createDateReader([date])(date)).toMatchObject({ iso: '2026-10-13', weekday: 'Tuesday' });
  });

  test.each([
    [['3/4/2026'], 'Wednesday 3/4/2026 (4 March)'],
    [['3/4/2026', '13/4/2026'], 'Friday 3/4/2026 (3 April)'],
    [['2/30/2026'], '2/30/2026'],
    [['46308'], 'Tuesday 2026-10-13'],
  ])('the first of %j is named %s', (dates, label) => {
    expect(dates.map(createDateReader(dates))[0]?.label).toBe(label);
  });

  test.each([
    [['6/10/2026'], '“6/10/2026” was read as 2026-06-10 (month first)'],
    [['10/13/2026', '10/6/2026', '14/10/2026'], '“10/6/2026” was read as 2026-06-10 (day first)'],
    [['6/10/2026', '13/10/2026'], undefined],
    [['10/6/2026', '10/13/2026'], undefined],
    [['6/6/2026', '6.10.2026'], undefined],
  ])('%j causes the warning %s', (dates, warning) => {
    const { warnings } = apply(dates.map((date) => `${HEADER}\n${hour(date, 1, '100,10')}`));
    expect(/“.*first\)/.exec(warnings)?.[0]).toBe(warning);
  });
});

test.each([0, 126, 127, 16_383, 100_000])('a count of %i is stored exactly', (count) => {
  const { rows } = parseVolumeFile(`${HEADER}\n${hour('10/13/2026', 1, `${count},`)}`);
  const last = rows.listRows('1', () => true).at(-1);
  expect(last).toMatchObject({ line: 5, minute: 765, date: '10/13/2026' });
  expect(addCounts(last ? [last.counts] : [])).toEqual(new Map([['ebt', count]]));
});

describe('several days', () => {
  test.each<[string, Record<string, number>, string | undefined, number]>([
    ['typical weekdays', { '10/12': 10, '10/13': 100, '10/15': 120, '10/17': 200 }, undefined, 440],
    ['a Friday before a Saturday', { '10/16': 100, '10/17': 200 }, undefined, 400],
    ['a Saturday if there is no other day', { '10/17': 200 }, undefined, 800],
    ['several weeks of one count', { '10/15': 100, '10/20': 120 }, undefined, 440],
    ['a recount', { '10/13': 200, '10/20': 100 }, undefined, 400],
    ['a recount on a Friday', { '10/13': 200, '11/20': 100 }, undefined, 400],
    ['no recount on a Saturday', { '10/13': 200, '11/21': 100 }, undefined, 800],
    ['a recount on the chosen weekdays', { '10/13': 200, '10/20': 100 }, 'tue..thu', 400],
    ['an older count by its date', { '10/13': 200, '10/20': 100 }, '2026-10-13,2026-10-20', 600],
  ])('give %s', (_, counts, days, volumeVph) => {
    const rows = Object.entries(counts).map(([day, count]) =>
      hour(`${day}/2026`, 1, `${count},10`),
    );
    const { volumeOf, warnings } = apply([[HEADER, ...rows].join('\n')], days);
    expect(volumeOf('1')).toBe(volumeVph);
    expect(warnings).not.toContain('the mean omits');
  });

  test('keep the nodes and the times of day that a recount does not cover', () => {
    const old = [HEADER, hour('10/13/2026', 1, '200,10'), hour('10/13/2026', 2, '150,10')].join(
      '\n',
    );
    const recount = `${HEADER}\n${hour('11/17/2026', 1, '100,10')}`;
    const { volumeOf, warnings } = apply([old, recount]);
    expect([volumeOf('1'), volumeOf('2')]).toEqual([400, 600]);
    expect(warnings).not.toContain('is busier');
    expect(apply([old, recount.replaceAll(',12', ',07')]).volumeOf('1')).toBe(800);
  });

  test('give the busiest one on request, and name its weekday', () => {
    const { volumeOf, text } = apply([WEEK], 'busiest');
    expect(volumeOf('1')).toBe(800);
    expect(text).toContain('on Saturday 10/17/2026 (of 4 counted days)');
  });

  test.each([
    ['tue..thu', 480, 'mean of Tuesday 10/13/2026, Wednesday 10/14/2026, Thursday 10/15/2026'],
    ['Mon-Fri', 480, 'mean of Tuesday'],
    ['sat..tue', 600, 'mean of Tuesday 10/13/2026, Saturday'],
    ['2026-10-14..10/15/2026', 520, 'mean of Wednesday'],
    ['tuesday,2026-10-13', 400, 'on Tuesday 10/13/2026'],
  ])('give %s a volume of %i', (days, volumeVph, description) => {
    const { volumeOf, text } = apply([WEEK], days);
    expect(volumeOf('1')).toBe(volumeVph);
    expect(text).toContain(description);
  });

  test('give a mean without the day that has a gap, and name that day', () => {
    const { volumeOf, warnings } = apply([WEEK.replace(/^10\/15\/2026,1230.*$/m, '')], 'tue..thu');
    expect(volumeOf('1')).toBe(420);
    expect(warnings).toMatch(/^1: the mean omits .*Thursday 10\/15\/2026$/m);
  });

  test('give the mean of an hour that most days have, and name a busier hour of one day', () => {
    const morning = hour('10/15/2026', 1, '300,10').replaceAll(',12', ',07');
    const { volumeOf, warnings } = apply([`${WEEK}\n${morning}`], 'tue..thu');
    expect(volumeOf('1')).toBe(480);
    expect(warnings).toMatch(/07:00 to 08:00 on Thursday .* \(1240 against 520 .* fewer days/);
  });

  test('keep their peak hour although one day has a gap in it', () => {
    const mornings = WEEK.replaceAll(',12', ',07').replace(/\d+,10$/gm, '50,10');
    const gapped = WEEK.replace(/^10\/15\/2026,1230.*$/m, '');
    expect(apply([gapped, mornings], 'tue..thu').peakHour.from).toBe('12:00');
  });

  test('give the day that all nodes have, and name a busier day that one lacks', () => {
    const { volumeOf, warnings } = apply(
      [`${WEEK}\n${hour('10/13/2026', 2, '100,10')}`],
      'busiest',
    );
    expect(volumeOf('1')).toBe(400);
    expect(warnings).toMatch(/on Saturday .* busier at INTID 1 \(840 against 440 .* fewer nodes/);
    expect(warnings).toMatch(/^file-1: the counts of Wednesday .* Saturday \S+ are not used/m);
  });

  test('name neither the days that the user excluded, nor an hour that is not busier', () => {
    expect(apply([WEEK], 'tue..thu').warnings).not.toMatch(/not used/);
  });

  test.each([
    ['fri', WEEK, /fri selects no counted day; the counts have Tuesday/],
    ['workday', WEEK, /“workday” instead of a weekday/],
    ['tue', WEEK.replaceAll('10/17/2026', 'day 4'), /needs dates .* “day 4”/],
  ])('cannot be chosen by %s', (days, text, message) => {
    expect(() => apply([text], days)).toThrow(message);
  });
});

describe('several files', () => {
  const first = `${HEADER}\n${hour('10/13/2026', 1, '100,10')}`;
  const second = `DATE,TIME,INTID,WBT,EBT\n${hour('2026-10-13', 2, '20,200')}`;

  test.each([
    ['apart', [first, second]],
    ['joined', [`${first}\n${second}`]],
    ['from a table of a Synchro file', [first, `${STREET}[Volume]\n${second}\n${STREET}`]],
    ['twice', [first, second, first]],
    ['with hourly counts', [first, '60 Minute Counts\nDATE;TIME;INTID;EBT\n13.10.2026;1200;2;800']],
  ])('are all read %s, whatever their columns and dates look like', (_, texts) => {
    const { volumeOf, peakHour } = apply(texts);
    expect([volumeOf('1'), volumeOf('2'), peakHour.dates]).toEqual([400, 800, ['10/13/2026']]);
  });

  test('may each have some movements of a node', () => {
    const { volumeOf } = apply([first, `DATE,TIME,INTID,NBT\n${hour('10/13/2026', 1, '7')}`]);
    expect([volumeOf('1'), volumeOf('1', 'nbt')]).toEqual([400, 28]);
  });

  test('are refused with the cause if the movements of a node have different dates', () => {
    expect(() => apply([first, `DATE,TIME,INTID,NBT\n${hour('10/14/2026', 1, '7')}`])).toThrow(
      /file-1, on Tuesday 10\/13\/2026: no row with that DATE and TIME has NBT/,
    );
  });

  test.each([
    [
      `${HEADER}\n${hour('9/16/2026', 1, '900,10')}`,
      /^file-2: the counts of Wednesday .* not used/m,
    ],
    [first.replaceAll(',12', ',17').replaceAll(',100,', ',9,'), /^file-2: .* Tuesday .* not used/m],
    [second.replaceAll(',2,', ',22,'), /^file-2: the counts for INTID 22 are not used/m],
    [
      `${second}\n${hour('10/13/2026', 1, '10,99')}`,
      /^1: .*two different rows .* line 2 of file-1/m,
    ],
    [
      '60 min\nDATE,TIME,INTID,EBT\n10/13/2026,1200,2,800',
      /^2: .*peak hour factors of the Synchro/m,
    ],
  ])('name what they do not apply: %#', (text, warning) => {
    expect(apply([first, text]).warnings).toMatch(warning);
  });
});

test('a growth factor that the counts replace is named', () => {
  expect(apply([WEEK], undefined, withRow('Growth,1,,,,,,,,120')).warnings).toContain(
    'Growth of EBT',
  );
});

test.each([
  [withRow('Midblock,1,0,0,0,0,0,0,0,40'), 'Midblock in [Lanes] is not applied: EBT 40'],
  [withRow('Lane Group Flow,1,65,*300'), 'Lane Group Flow in [Lanes] is not applied: NBT *300'],
  [STREET.replace('Metric,0', 'Metric,0\ngrowth,1.2'), 'growth of 1.2 in [Network] is not applied'],
])('traffic in the Synchro file that is not applied is named: %#', (text, warning) => {
  expect(parseSynchroInput(text, { signals: ['1'] }).warnings).toEqual([
    { place: '1', message: expect.stringContaining(warning) },
  ]);
});

test.each([
  ['as generated', STREET],
  ['with growth', withRow('Growth,1,110,110,110,110,110,110,110,110,110,110,110,110')],
  ['without peak hour factors', STREET.replace(/^PHF,.*\n/gm, '').replaceAll('\n', '\r\n')],
  ['without volumes', STREET.replace(/^Volume,.*\n/gm, '')],
  ['with short rows of zeros', STREET.replace(/^Volume,1,.*/m, 'Volume,1,0,0')],
  ['with decimal commas', STREET.replaceAll(',', ';').replaceAll('.', ',')],
])('a Synchro file %s has the traffic of the study once the counts are written', (_, street) => {
  const { tables } = apply([WEEK.replace('1215,1,200', '1215,1,300')], 'sat', street);
  const written = writeVolumes(street, tables);
  for (const node of ['1', '2'])
    expect(readLaneColumns(readTables(written), node)).toEqual(readLaneColumns(tables, node));
  expect(readLaneColumns(readTables(written), '1')[7]).toMatchObject({
    volumeVph: 900,
    peakHourFactor: 0.76,
  });
  const omitCounts = (text: string) => text.replace(/^(Volume|PHF|Growth)[,;]1[,;].*\r?\n/gm, '');
  expect(omitCounts(written)).toBe(omitCounts(street));
});
