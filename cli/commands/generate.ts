/**
 * `greenwave generate`: generates tests from XState machine definitions and reports the coverage of
 * each statechart. Accepts Greenwave's own machines and machines exported by any module.
 */

import { assertUpToDate, writeFiles } from '../../runtime/files/generated-files.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertWritableFile, makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import { createProgressPrinter } from '../../xstate-tools/test-generator/command/progress.ts';
import {
  assertKnownMachines,
  generateTests,
  isCoverageComplete,
} from '../../xstate-tools/test-generator/command/test-files.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { integerInRange } from '../options/options.ts';
import {
  formatCoverageTable,
  formatTestLocation,
  toCoverageLines,
} from '../output/coverage-text.ts';

interface Options {
  readonly output: string;
  readonly check?: true;
  readonly coverage?: true;
  readonly chart?: string;
  readonly maxSteps?: number;
  readonly json?: true;
}

export const generateCommand: DocumentedCommand = new DocumentedCommand('generate')
  .argument(
    '[machine...]',
    'JavaScript or TypeScript modules that export machines, or names of Greenwave machines (default: all Greenwave machines)',
  )
  .option('-o, --output <dir>', 'output directory', 'test/generated')
  .option('--check', 'do not write files; fail if a generated file is out of date')
  .option('--coverage', 'do not write files; show the coverage of each statechart')
  .option('--chart <file>', 'also write the coverage to this file, for the web UI')
  .option(
    '--max-steps <count>',
    'limit of each search, in steps (default: 200000, and less for a large statechart)',
    integerInRange(1, 100_000_000),
  )
  .option('--json', 'print the coverage as JSON lines')
  .document({
    examples: [
      {
        does: 'Show the test coverage of the election machine',
        run: 'greenwave generate election --coverage',
        prints: `┌──────────┬──────────┬─────────────┬────────────────┬──────┬─────────────────────┐
│ machine  │ states   │ transitions │ guard outcomes │ rows │ steps explored      │
├──────────┼──────────┼─────────────┼────────────────┼──────┼─────────────────────┤
│ election │ 10 of 10 │ 55 of 55    │ 102 of 102     │ 346  │ 10,105, max depth 9 │
└──────────┴──────────┴─────────────┴────────────────┴──────┴─────────────────────┘`,
      },
      {
        does: 'Generate tests for your own machine',
        run: 'greenwave generate ./machine.js -o test',
        needs: 'a module that exports a machine',
      },
    ],
    exits: {
      0: 'every statechart element is covered or declared unreachable',
      1: 'a statechart element is neither covered nor declared unreachable, or a declaration is outdated',
    },
  })
  .action(async (names: readonly string[], options: Options) => {
    const { chart, output, check, coverage } = options;
    const isDryRun = Boolean(check || coverage);
    assertKnownMachines(names);
    if (!isDryRun) {
      makeWritableFolder(output);
      if (chart !== undefined) assertWritableFile(chart);
    }
    const report = createProgressPrinter(printError);
    const { suites, files, failures, notes } = await generateTests(names, {
      ...options,
      isDryRun,
      report,
    });
    for (const note of notes) printError(note);
    if (!coverage && check) assertUpToDate(files, 'run this command without --check');
    const written = isDryRun ? [] : writeFiles(files, { kind: 'generated test' });
    const print = createPrinter();
    if (options.json) for (const line of toCoverageLines(suites)) print(JSON.stringify(line));
    else if (suites.length > 0) print(formatCoverageTable(suites));
    if (!isDryRun && !options.json) {
      for (const file of written) print(`wrote ${file}`);
      if (written.length === 0 && files.size > 0) print('no file has changed');
      if (suites.length > 0) print(formatTestLocation(output));
    }
    if (failures.length > 0) throw new OperatorError(failures.join('\n'));
    if (!suites.every((generated) => isCoverageComplete(generated.coverage))) process.exitCode = 1;
  });
