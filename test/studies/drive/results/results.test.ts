/**
 * The results of a run are read regardless of the scenario's output options, and the scenario's own
 * output files are still written.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { Results } from '../../../../studies/drive/results/results.ts';
import { removeFolder } from '../../../remove-folder.ts';

const DONE = '    <tripinfo id="a" depart="0.00" arrival="33.00" duration="33.00" timeLoss="4.00"';
const EMISSIONS = '        <emissions CO2_abs="1000000"/>';
const UNFINISHED =
  '    <tripinfo id="b" depart="9.00" arrival="-1.00" duration="9.00" timeLoss="2.00"/>';
const trips = (...elements: string[]) => `<tripinfos>\n${elements.join('\n')}\n</tripinfos>\n`;
const STATISTICS = '<statistics>\n    <teleports total="3"/>\n</statistics>\n';

/**
 * Fakes a SUMO run with the given options, and reads its results. `prefix` is SUMO's
 * `output-prefix`.
 */
const run = async (options: Record<string, string>, prefix = '', times = 1) => {
  const around = mkdtempSync(join(tmpdir(), 'greenwave-results-'));
  onTestFinished(() => removeFolder(around));
  const own = join(around, 'own');
  mkdirSync(own);
  const scenario = {
    file: join(around, 'town.sumocfg'),
    values: new Map(Object.entries(options)),
    network: '',
    additional: [],
    routes: [],
    beginS: 0,
    roads: { edges: new Map(), junctions: [], connections: [], programs: [] },
  };
  const results = await Results.in(own, scenario);
  const done = Array.from({ length: times }, () => [`${DONE}>`, EMISSIONS, '    </tripinfo>']);
  const text = trips(...done.flat(), UNFINISHED);
  for (const [option, content] of [
    ['--tripinfo-output', text],
    ['--statistic-output', STATISTICS],
    ['--summary-output', '<summary/>'],
  ] as const) {
    const path = results.args[results.args.indexOf(option) + 1] ?? '';
    writeFileSync(join(dirname(path), `${prefix}${path.slice(dirname(path).length + 1)}`), content);
  }
  return { around, results, figures: await results.read() };
};

const FIGURES = { vehicles: 2, arrived: 1, meanDelayS: 3, co2Kg: 1, teleports: 3 };

test('an output prefix does not change the results', async () => {
  expect((await run({})).figures).toMatchObject(FIGURES);
  const prefixed = await run({ 'output-prefix': 'run1_' }, 'run1_');
  expect(prefixed.figures).toMatchObject(FIGURES);
});

test('large tripinfo files are parsed and copied in chunks', async () => {
  const { around, figures } = await run({ tripinfo: 'trips.xml' }, '', 5000);
  expect(figures).toMatchObject({ vehicles: 5001, arrived: 5000, co2Kg: 5000 });
  const copied = readFileSync(join(around, 'trips.xml'), 'utf8');
  expect(copied).toBe(trips(...Array.from({ length: 5000 }, () => `${DONE}/>`)));
});

test('delays are not rounded to whole seconds', async () => {
  expect((await run({ precision: '0' })).results.args.join(' ')).toContain('--precision 2');
  expect((await run({ precision: '6' })).results.args).not.toContain('--precision');
});

test('the scenario’s output files omit data that the scenario did not request', async () => {
  const options = { tripinfo: 'trips.xml', 'statistic-output': 's.xml', 'output-prefix': 'x_' };
  const { around } = await run(options, 'x_');
  expect(readFileSync(join(around, 'x_trips.xml'), 'utf8')).toBe(trips(`${DONE}/>`));
  expect(readFileSync(join(around, 'x_s.xml'), 'utf8')).toBe(STATISTICS);
});

test('the scenario’s output files contain all requested data, and are compressed if they end in .gz', async () => {
  const { around } = await run({
    'tripinfo-output': 'trips.xml.gz',
    'tripinfo-output.write-unfinished': 'true',
    'device.emissions.probability': '1',
  });
  expect(gunzipSync(readFileSync(join(around, 'trips.xml.gz'))).toString()).toBe(
    trips(`${DONE}>`, EMISSIONS, '    </tripinfo>', UNFINISHED),
  );
});

test('an output that cannot be written is reported before the run', async () => {
  await expect(run({ 'tripinfo-output': 'none/trips.xml' })).rejects.toThrow(
    /cannot write the scenario's output file .*none[\\/]trips\.xml \(/,
  );
});

test('an output to stdout does not create a file', async () => {
  const { around } = await run({ 'tripinfo-output': 'stdout' });
  expect(existsSync(join(around, 'stdout'))).toBe(false);
});
