/** Variants of the UTDF file `main-street.csv`, and their import. */
import { readFileSync } from 'node:fs';
import { validateImport } from '../../../formats/import/import-result.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';

export const mainStreet = readFileSync(new URL('main-street.csv', import.meta.url), 'utf8');

const NEIGHBOURS: Readonly<Record<string, string>> = {
  Phase2: 'Phase1',
  InhibitMax: 'BRP',
  PedCalls: 'BRP',
  DualEntry: 'BRP',
  Name: 'Speed',
};

/**
 * Replaces rows of the file. Each new row, such as `Recall,1,0,2`, replaces the last row with the
 * same record name and node. A record that the file lacks, such as `Phase2`, is added.
 */
export const withRows = (...rows: readonly string[]): string =>
  rows.reduce((text, row) => {
    const [record = '', node] = row.split(',');
    const lines = text.split('\n');
    const neighbour = /^(num)?Detect/.test(record) ? 'Phase1' : NEIGHBOURS[record];
    const at = lines.findLastIndex((line) => line.startsWith(`${neighbour ?? record},${node},`));
    if (at < 0) throw new Error(`main-street.csv has no row for ${row}`);
    return lines.toSpliced(at, neighbour ? 0 : 1, row).join('\n');
  }, mainStreet);

/** Rows that make left turn 1 of node 1 lag, while left turn 5 still leads. */
export const LEAD_LAG = [
  'BRP,1,112,111,211,212,121,122,221,222',
  'Start,1,50,12.5,63,75,12.5,27.5,63,75',
  'End,1,63,50,75,12.5,27.5,63,75,12.5',
  'LocalStart,1,37.5,0,50.5,62.5,0,15,50.5,62.5',
];

/** Imports and validates a file. Returns the parts of the result that describe node `id`. */
export const importNode = (text: string, id = '1') => {
  const { district, warnings } = validateImport('main', importUtdf(text, { name: 'main' }));
  const intersection = district.intersections.find((one) => one.id === id);
  return {
    district,
    intersection,
    messages: warnings.map(({ message }) => message),
    group: (name: string) => intersection?.groups.find((one) => one.id === name),
    greens: intersection?.programs?.[0]?.timetable?.greens ?? {},
    parts: (district.plans ?? []).map((plan) => plan.intersections.find((one) => one.id === id)),
  };
};
