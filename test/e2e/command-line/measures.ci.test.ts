/**
 * Tests `greenwave measures` from the command line: its output, the files that it writes, and its
 * warnings about missing input.
 */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';
import { asEconolite } from '../../formats/event-log/log-writers.ts';
import { ROOT } from '../../source-text.ts';
import { Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());
for (const name of ['main-street.csv', 'detectors.csv']) {
  copyFileSync(join(ROOT, 'examples/event-log', name), sandbox.path(name));
}

const measures = async (line: string, code = 0) => {
  const process = sandbox.start('measures', ...line.split(' '));
  expect(await process.ended(), process.stderr).toBe(code);
  return process;
};

const TERMINATIONS = [
  'TimeStamp,DeviceId,Phase,PerformanceMeasure,Total',
  '2026-05-12 08:00:00,12,2,ForceOff,12',
];

test('a single measure is printed as one CSV table', async () => {
  const { stdout, stderr } = await measures('main-street.csv --measure terminations --csv');
  expect(stdout.split('\n').slice(0, 2)).toEqual(TERMINATIONS);
  expect(stderr).toMatch(
    /^main-street.csv: read as CSV; [\d,]+ events of device 12 from [^\n]+\n$/,
  );
});

test('with several measures, each table is preceded by the measure’s name', async () => {
  const { stdout } = await measures('main-street.csv --measure terminations has_data --csv');
  const [one, other] = stdout.split('\n\n').map((table) => table.split('\n'));
  expect(one?.slice(0, 3)).toEqual(['terminations', ...TERMINATIONS]);
  expect(other?.slice(0, 2)).toEqual(['has_data', 'TimeStamp,DeviceId']);
});

test('with --json, each row is an object that includes the measure’s name', async () => {
  const { stdout } = await measures('main-street.csv --measure terminations --json');
  expect(JSON.parse(stdout.split('\n')[0] ?? '')).toEqual({
    measure: 'terminations',
    TimeStamp: '2026-05-12T08:00:00',
    DeviceId: 12,
    Phase: 2,
    PerformanceMeasure: 'ForceOff',
    Total: 12,
  });
});

test('with --output, each measure is written to its own file', async () => {
  await measures('main-street.csv --detectors detectors.csv --output all');
  expect(readdirSync(sandbox.path('all'))).toContain('split_failures.csv');
  const text = readFileSync(sandbox.path('all/terminations.csv'), 'utf8');
  expect(text.split('\n').slice(0, 2)).toEqual(TERMINATIONS);
  await measures('main-street.csv --measure terminations --json --output all');
  const [first = ''] = readFileSync(sandbox.path('all/terminations.jsonl'), 'utf8').split('\n');
  expect(JSON.parse(first)).toMatchObject({ DeviceId: 12, Total: 12 });
});

test('measures that lack required input are reported as skipped, with a remedy', async () => {
  const alone = await measures('main-street.csv');
  expect(alone.stderr).toContain(
    'skipped arrival_on_green, split_failures, yellow_red: use --detectors to specify a file',
  );
  expect(alone.stderr).toContain(
    'skipped detector_health: at least 14 days of logs are required to compare days',
  );
  const log = readFileSync(sandbox.path('main-street.csv'), 'utf8');
  sandbox.file('no-offs.csv', log.replace(/^.*,81,.*\n/gm, ''));
  const withoutOffs = await measures('no-offs.csv --detectors detectors.csv');
  expect(withoutOffs.stderr).toContain(
    'skipped split_failures: the logs have no events with code 81',
  );
  const other = await measures('main-street.csv --detectors detectors.csv --device 7');
  expect(other.stderr).not.toContain('specify a file');
  sandbox.file('others.csv', 'DeviceId,Phase,Function,Parameter\n7,2,Advance,1\n');
  const others = await measures('main-street.csv --detectors others.csv');
  expect(others.stderr).toContain('others.csv lists detectors for 7, but the logs are from 12');
  sandbox.file('two.csv', `${log}2026-05-12 08:29:00,5,1,2\n`);
  const two = await measures('two.csv --detectors detectors.csv');
  expect(two.stderr).toContain(
    'detectors.csv lists no detectors for 5; measures that require detectors',
  );
});

test('an empty log is reported, and the remaining logs are measured', async () => {
  sandbox.file('quiet.csv', 'TimeStamp,DeviceId,EventId,Parameter\n');
  const both = await measures('quiet.csv main-street.csv --measure terminations --csv');
  expect(both.stderr).toMatch(/^quiet.csv has no events\nmain-street.csv: read as CSV[^\n]+\n$/);
  expect(both.stdout.split('\n').slice(0, 2)).toEqual(TERMINATIONS);
  sandbox.file('power-cut.dat', '');
  const alone = await measures('quiet.csv power-cut.dat', 2);
  expect(alone.stderr).toContain('power-cut.dat has no events');
  expect(alone.stderr).toContain('the logs contain no events; specify other log files');
});

test('a device name that a spreadsheet would interpret as a formula is escaped', async () => {
  const log = readFileSync(sandbox.path('main-street.csv'), 'utf8');
  sandbox.file('formula.csv', log.replaceAll(',12,', ',=1+1,'));
  const { stdout } = await measures('formula.csv --measure has_data --csv');
  expect(stdout).toContain(`2026-05-12 08:00:00,"'=1+1"\n`);
});

test.each([
  ['none.csv', 'none.csv does not exist'],
  ['.', '. is a directory, not a file'],
  ['main-street.csv --measure splat', 'Valid measures are has_data, actuations, '],
  ['main-street.csv --bin 7', 'It must be one of 5, 10, 15, 20, 30, 60.'],
  ['main-street.csv --detectors main-street.csv', 'main-street.csv:1 has no column'],
  ['detectors.csv', 'Did you mean `greenwave measures LOGS --detectors detectors.csv`?'],
  [
    'main-street.csv --output main-street.csv/x',
    'cannot be written: a component of the path is not',
  ],
  ['main-street.csv --json --csv', "option '--json' cannot be used with option '--csv'"],
])('greenwave measures %s fails with an error message', async (line, message) => {
  const { stderr, stdout } = await measures(line, 2);
  expect(stderr).toContain(message);
  expect(stderr).not.toMatch(/^ {4}at /m);
  expect(stdout).toBe('');
});

test('memory use does not grow with the length of the log', async () => {
  const begin = Date.UTC(2026, 4, 12);
  const names = Array.from({ length: 30 }, (_, hour) => {
    const from = begin + hour * 3_600_000;
    // At eight events per second, the 30 hours of logs would need 50 MB if all events were held in
    // memory.
    const events = Array.from({ length: 28_800 }, (_, k): LogEvent => {
      return { at: from + k * 125, device: '', code: 81 + (k % 2), parameter: (k >> 1) % 60 };
    });
    const name = `12_${new Date(from).toISOString().slice(0, 13).replace('T', '-')}00.dat`;
    writeFileSync(sandbox.path(name), asEconolite(from, events));
    return name;
  });
  const args = ['measures', ...names, '--measure', 'actuations', 'timeline', '--csv'];
  const process = sandbox.launch(args, { flags: ['--max-old-space-size=24'] });
  expect(await process.ended(120_000), process.stderr).toBe(0);
  // Each hour has 14,400 vehicles across 60 detectors, so each detector counts 60 vehicles per
  // 15-minute bin.
  const rows = process.stdout.split('\n').filter((line) => /,12,\d+,60$/.test(line));
  expect(rows).toHaveLength(30 * 4 * 60);
});
