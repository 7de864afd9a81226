/** The traffic tables compare and judge runs as the manual says. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { VERSION } from '../../runtime/version.ts';
import { digestModule, digestScenario } from '../../tools/bench/control/digests.ts';
import { RETIMED_CORRIDORS } from '../../tools/bench/control/networks.ts';
import { compareWithRelease } from '../../tools/bench/control/release-comparison.ts';
import {
  conditionsOf,
  type Results,
  type Row,
  readResults,
  replaceTables,
} from '../../tools/bench/control/results.ts';
import { STUDY_TABLES, type TableName } from '../../tools/bench/control/table-list.ts';
import { TABLE_FORMATS } from '../../tools/bench/control/table-text.ts';
import { listMissedTargets } from '../../tools/bench/control/targets.ts';
import { openRunCache } from '../../tools/bench/run-cache.ts';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { removeFolder } from '../remove-folder.ts';

type Figures = Row['figures'];

const createRows = (table: TableName, network: string, before: Figures, after: Figures): Row[] => [
  { table, network, control: 'Existing', figures: before },
  { table, network, control: 'Adaptive', figures: after },
];

const createFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-tables-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

test('a table pairs runs by seed, marks only significant rises, and counts jams', () => {
  const rows = createRows(
    'networks',
    'cologne3',
    { delayS: [10, 20, 30], stops: [1, 2, 3], collisions: [1, 2, 3], teleports: [0, 2, 3] },
    { delayS: [12, 22, 32], stops: [3, 2, 4], collisions: [3, 4, 5], teleports: [3, 9, 0] },
  );
  expect(TABLE_FORMATS.networks(rows)).toContain(
    '| cologne3 | 20.0 ± 24.8 | 22.0 ± 24.8 | **+10 ± 0 %** | 2.00 → 3.00 | **2.0 → 4.0** | 1 → 2 |',
  );
});

test('a second baseline gets columns and a sentence, and no target applies to it', () => {
  const insert = (control: string, delayS: number[]) => (row: Row) =>
    row.control === 'Existing' ? [row, { ...row, control, figures: { delayS } }] : [row];
  const networks = createRows(
    'networks',
    'acosta',
    { delayS: [50, 50] },
    { delayS: [22, 22] },
  ).flatMap(insert('sumo-actuated', [20, 20]));
  expect(TABLE_FORMATS.networks(networks)).toContain('| −56 ± 0 % | 20.0 ± 0.0 | **+10 ± 0 %** |');
  expect(TABLE_FORMATS.networks(networks)).toMatch(/actuation.* is \+10 %/s);
  expect(listMissedTargets(networks)).toEqual([]);
});

test('the collisions of `sumo-actuated` get a column only if they were measured', () => {
  const insert = (control: string, figures: Figures) => (row: Row) =>
    row.control === 'Existing' ? [row, { ...row, control, figures }] : [row];
  const networks = createRows('networks', 'acosta', { collisions: [9, 9] }, { collisions: [5, 5] });
  const actuated = networks.flatMap(insert('sumo-actuated', { collisions: [7, 8] }));
  expect(TABLE_FORMATS.networks(networks)).not.toContain('Collisions under');
  expect(TABLE_FORMATS.networks(actuated)).toContain('| 9.0 → 5.0 | 7.5 |');
});

test('a measurement replaces only its tables, and the others keep their version', () => {
  const measure = (version: number, ...tables: TableName[]): Results => ({
    conditions: { version: `${version}`, sumo: '1.15.0' },
    rows: tables.flatMap((table) => createRows(table, 'a', {}, { delayS: [version] })),
  });
  const tables = ['failures', 'networks', 'maps'] as const;
  const mixed = [measure(1, ...tables), measure(2, 'maps'), measure(3, 'failures')].reduce(
    replaceTables,
  );
  expect(mixed.rows.flatMap(({ figures }) => figures.delayS ?? [])).toEqual([3, 1, 2]);
  expect(tables.map((table) => conditionsOf(mixed, table).version)).toEqual(['3', '1', '2']);
  expect(replaceTables(mixed, measure(3, 'networks', 'maps')).earlier).toEqual({});
});

test('the comparison with a release names significant losses and new jams, and omits new networks', () => {
  const create = (name: string, delayS: number[], teleports = [0, 0]) =>
    createRows('networks', name, { delayS: [99, 99] }, { delayS, teleports });
  const released = [...create('acosta', [10, 30]), ...create('pasubio', [30, 10])];
  const rows = [
    ...create('acosta', [12, 32]),
    ...create('pasubio', [24, 4], [0, 3]),
    ...create('cologne3', [500, 500]),
  ];
  expect(compareWithRelease(released, rows)).toEqual([
    `2 public networks against ${PREVIOUS_RELEASE.version}: mean delay 20.0 → 18.0 s (−10 ± 0 %); ` +
      'significantly worse: acosta (+10 ± 0 %); more runs jam: pasubio (0 → 1)',
  ]);
});

test('a run that differs from the release only by the rounding of its results is no loss', () => {
  const create = (delayS: number[]) => createRows('networks', 'acosta', {}, { delayS });
  expect(compareWithRelease(create([10, 30]), create([10.0004, 30.0004]))).toEqual([
    expect.stringContaining('significantly worse: none'),
  ]);
});

test.each<[string, Row[], RegExp]>([
  [
    'a map loses much',
    createRows('maps', 'taipei-cars', { delayS: [10, 10] }, { delayS: [12, 12] }),
    /taipei-cars.*delayS rises by more than 15 %/,
  ],
  [
    'a map has new teleports',
    createRows('maps', 'taipei-cars', { teleports: [0, 0] }, { teleports: [0, 1] }),
    /taipei-cars.*teleports/,
  ],
  [
    'a retiming adds stops in one direction',
    createRows(
      'synchro-retiming',
      'rural-93',
      { backwardStops: [1, 1] },
      { backwardStops: [2, 2] },
    ),
    /rural-93.*backwardStops/,
  ],
  [
    'a run is invalid',
    [{ table: 'networks', network: 'acosta', control: 'Adaptive', figures: {}, problem: 'unsafe' }],
    /acosta, Adaptive: unsafe/,
  ],
])('a target is missed if %s', (_, rows, message) => {
  expect(listMissedTargets(rows)).toEqual([expect.stringMatching(message)]);
});

test('the published results meet every target', () => {
  expect(listMissedTargets(readResults().rows)).toEqual([]);
});

test('every published table has been measured for this release', () => {
  const { conditions, earlier = {} } = readResults();
  expect(conditions.version).toBe(VERSION);
  expect(earlier).toEqual({});
});

test('the published results have every network, control and seed', () => {
  const expected = Object.entries(STUDY_TABLES).flatMap(([table, one]) =>
    one.networks.flatMap(({ name }) =>
      Object.keys(one.controls).map((control) => `${table} ${name} ${control} ${one.seedCount}`),
    ),
  );
  // A street that keeps its timing is not simulated.
  const retimed = RETIMED_CORRIDORS.map(({ name }) =>
    expect.stringMatching(`^synchro-retiming ${name} Existing (5|undefined)$`),
  );
  const published = readResults().rows.map(
    ({ table, network, control, figures }) =>
      `${table} ${network} ${control} ${figures.delayS?.length}`,
  );
  expect(published).toEqual(expect.arrayContaining([...expected, ...retimed]));
});

test('a stored run is reused for equal inputs only, and a failed one is not stored', async () => {
  const folder = createFolder();
  await expect(openRunCache(folder)('a', () => Promise.reject(new Error('cut')))).rejects.toThrow();
  expect(await openRunCache(folder)('a', async () => 1)).toBe(1);
  expect(await openRunCache(folder)('a', async () => 2)).toBe(1);
  expect(await openRunCache(folder)('b', async () => 3)).toBe(3);
});

test("a scenario's digest covers all its files, but not their comments", () => {
  const folder = createFolder();
  const digestWith = (routes: string) => {
    writeFileSync(join(folder, 'town.rou.xml'), routes);
    return digestScenario(join(folder, 'town.sumocfg'));
  };
  const digest = digestWith('<!-- Monday --><routes/>');
  expect(digestWith('<!-- Tuesday --><routes/>')).toBe(digest);
  expect(digestWith('<!-- Monday --><routes><trip/></routes>')).not.toBe(digest);
});

test("a module's digest covers what it imports, and no other code", () => {
  const folder = createFolder();
  const digestWith = (files: Record<string, string>) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return digestModule(join(folder, 'worker.ts'));
  };
  const digest = digestWith({
    'worker.ts': "import type { Options } from './command.ts';\nimport { run } from './run.ts';",
    'run.ts': "import './worker.ts'; await import('./planner.ts');",
    'planner.ts': '1',
    'command.ts': '1',
  });
  expect(digestWith({ 'command.ts': '2' })).toBe(digest);
  expect(digestWith({ 'planner.ts': '2' })).not.toBe(digest);
});
