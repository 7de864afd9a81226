/** The traffic tables compare and judge runs as the manual says. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { VERSION } from '../../runtime/version.ts';
import { digestModule, digestScenario } from '../../tools/bench/control/digests.ts';
import { CORRIDORS, RETIMED_CORRIDORS } from '../../tools/bench/control/networks.ts';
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
import { createCorridorRows, editElliot, SHORTFALL } from './corridor-rows.ts';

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

test('the corridor table compares adaptive control with both timings', () => {
  const text = TABLE_FORMATS.corridors(createCorridorRows());
  expect(text).toContain('| 100.0 ± 0.0 | 60.0 ± 0.0 | −40 ± 0 % | 80.0 ± 0.0 | −25 ± 0 % |');
  expect(text).toMatch(/overloaded streets, the mean.* is −40 %.*retimed.* is −25 %/s);
});

test('advance loops are compared with the existing timing and with the zones alone', () => {
  const rows = Object.entries({ Existing: 100, Adaptive: 80, 'Advance loops': 60 }).map(
    ([control, delayS]): Row => ({
      table: 'advance-loops',
      network: 'elliot-213',
      control,
      figures: { delayS: [delayS, delayS] },
    }),
  );
  expect(TABLE_FORMATS['advance-loops'](rows)).toContain('| elliot-213 | −40 ± 0 % | −25 ± 0 % |');
});

test('the corridors get a table of risks with paired intervals', () => {
  const worstMovement = {
    light: '9',
    movement: 'EBL',
    before: 30,
    after: 42,
    change: 12,
    changeMargin: 3,
  };
  const rows = createCorridorRows(({ control }) =>
    control === 'Existing'
      ? { figures: { dilemmaZonePercent: [2, 3], arrivalsOnGreenPercent: [60, 70] } }
      : {
          figures: { dilemmaZonePercent: [1, 4], arrivalsOnGreenPercent: [50, 60] },
          worstMovement,
        },
  );
  expect(TABLE_FORMATS.corridors(rows)).toContain(
    '| 2.5 → 2.5 (0.0 ± 12.7) |  | **65.0 → 55.0 (−10.0 ± 0.0)** |  |  |  | EBL at 9: 30.0 → 42.0 (+12.0 ± 3.0) |',
  );
});

test('an overloaded street stays in the table, marked, and is left out of its means', () => {
  const text = TABLE_FORMATS.corridors(
    createCorridorRows(editElliot('Existing', { ...SHORTFALL, figures: { delayS: [900, 900] } })),
  );
  expect(text).toContain('| Elliot Road, **overloaded** (213, 215, 216, 219) | 900.0');
  expect(text).toContain(`is −40 %. Delay falls significantly on ${CORRIDORS.length - 1} of`);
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
  const tables = ['corridors', 'networks', 'maps'] as const;
  const mixed = [measure(1, ...tables), measure(2, 'maps'), measure(3, 'corridors')].reduce(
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

test.each<[string, Row[], RegExp]>([
  [
    'a corridor loses much',
    createCorridorRows(editElliot('Adaptive', { figures: { delayS: [111, 111] } })),
    /elliot-213, Adaptive: delayS rises/,
  ],
  [
    'a corridor gains a risk that it did not have',
    createCorridorRows(({ control }) => ({
      figures: { strandedTurns: control === 'Adaptive' ? [1, 1] : [0, 0] },
    })),
    /elliot-213, Adaptive: strandedTurns rises/,
  ],
  [
    'the corridors gain too little',
    createCorridorRows(
      ({ control }) => control === 'Adaptive' && { figures: { delayS: [99, 99] } },
    ),
    /corridors: the mean gain is below/,
  ],
  [
    'too few streets serve their counts',
    createCorridorRows(({ network }) => network !== 'elliot-213' && SHORTFALL),
    /only 1 streets are not overloaded/,
  ],
])('a target of the corridors is missed if %s', (_, rows, message) => {
  expect(listMissedTargets(rows)).toContainEqual(expect.stringMatching(message));
});

test('the published results meet every target', () => {
  expect(listMissedTargets(readResults().rows)).toEqual([]);
});

test('every published table has been measured for this release', () => {
  const { conditions, earlier = {} } = readResults();
  expect(conditions.version).toBe(VERSION);
  expect(earlier).toEqual({});
});

test('a street that keeps its timing lowers the mean gain of retime', () => {
  const listMisses = (keptCount: number) =>
    listMissedTargets(
      CORRIDORS.flatMap(({ name }, k) =>
        createRows('synchro-retiming', name, { delayS: [10, 10] }, { delayS: [9, 9] }).slice(
          0,
          k < keptCount ? 1 : 2,
        ),
      ),
      createCorridorRows(),
    );
  expect(listMisses(Math.floor(CORRIDORS.length / 2) - 1)).toEqual([]);
  expect(listMisses(Math.ceil(CORRIDORS.length / 2) + 1)).toEqual([
    'synchro-retiming: the mean gain is below 5 %',
  ]);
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
