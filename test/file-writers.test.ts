/** Keeps new code from writing an output without `writeOutputFiles`, which protects edited files. */
import { expect, test } from 'vitest';
import { importsOf, readFolder, type Source } from './source-text.ts';

const PRODUCT_FOLDERS = [
  'actors',
  'cabinet',
  'cli',
  'formats',
  'gateways',
  'library',
  'platform',
  'runtime',
  'simulation',
  'studies',
  'transport',
  'xstate-tools',
];

/** The files and folders that may write by themselves, by what they write. */
const WRITERS = {
  'the outputs, under the rule': [
    'runtime/files/file-replacement.ts',
    'runtime/files/output-file.ts',
    'runtime/files/output-spool.ts',
    'runtime/files/system-errors.ts',
  ],
  'standard output': ['runtime/io/output-errors.ts'],
  'a live log, into a file that must not exist': [
    'gateways/ntcip/virtual-controller/run-controller.ts',
  ],
  'the reports that a scenario requests from SUMO': ['studies/drive/results/results.ts'],
  'keys, which only the commands for keys change': ['runtime/keys/'],
  'the state of a running program': [
    'cabinet/',
    'gateways/rsmp/gateway/',
    'platform/durable-file.ts',
    'platform/local-socket.ts',
    'runtime/district/expected-sensors.ts',
    'runtime/district/store/alarm-file.ts',
    'runtime/io/disk-job.ts',
    'runtime/district/lamp-driver/bulb-records.ts',
    'runtime/store/',
  ],
  'temporary files': [
    'cli/up/',
    'formats/sumo/import/street-map.ts',
    'formats/sumo/io/device-parameters.ts',
    'formats/sumo/io/folder-links.ts',
    'formats/sumo/junction-scenario.ts',
    'runtime/files/pipe-copy.ts',
    'studies/drive/program-recording.ts',
    'studies/drive/simulator/running-scenario.ts',
    'studies/random-towns/',
    'studies/retime-sumo/plain-run.ts',
    'studies/scenario/network.ts',
    'xstate-tools/test-generator/command/job-process.ts',
    'xstate-tools/test-generator/command/module-job.ts',
    'xstate-tools/test-generator/command/vitest-program.ts',
  ],
};

const WRITING_IMPORT =
  /import \{[^}]*\b(writeFile|appendFile|createWriteStream|copyFile|cp|rename|link|symlink|truncate)(Sync)?\b[^}]*\} from 'node:fs/;
const OPENING_TO_WRITE = /\bopen(Sync)?\(.*, '(w|a|r\+)/;

const writesFiles = (source: Source): boolean =>
  WRITING_IMPORT.test(source.code) ||
  OPENING_TO_WRITE.test(source.code) ||
  importsOf(source).some(({ to }) => /\/(durable-file|file-replacement)\.ts$/.test(to));

const writers = PRODUCT_FOLDERS.flatMap(readFolder)
  .filter(writesFiles)
  .map(({ path }) => path);
const allowed = Object.values(WRITERS).flat();

test('only the listed modules write files by themselves', () => {
  expect(writers.filter((path) => !allowed.some((one) => path.startsWith(one)))).toEqual([]);
});

test('every listed module writes files', () => {
  expect(allowed.filter((one) => !writers.some((path) => path.startsWith(one)))).toEqual([]);
});
