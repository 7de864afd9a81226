/**
 * `greenwave generate`: writes tests of XState machines, made from the machines themselves, and
 * reports how much of each chart they cover. It takes the machines of Greenwave and those of any
 * module.
 */

import { findMachines } from '../../integrations/generated-tests/machine-modules.ts';
import { generateTests, isComplete } from '../../integrations/generated-tests/test-files.ts';
import { assertUpToDate, writeFiles } from '../../runtime/files/generated-files.ts';
import { assertWritableFile, makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { printer } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { coverageLines, coverageTable } from '../output/coverage-text.ts';

interface Options {
  readonly output: string;
  readonly check?: true;
  readonly coverage?: true;
  readonly chart?: string;
  readonly json?: true;
}

export const generateCommand: DocumentedCommand = new DocumentedCommand('generate')
  .argument(
    '[machine...]',
    'modules that export machines, or machines of Greenwave (default: all of these)',
  )
  .option('-o, --output <dir>', 'folder to write to', 'test/generated')
  .option('--check', 'write nothing; fail if a file there is out of date')
  .option('--coverage', 'write nothing; show how much of each chart is covered')
  .option('--chart <file>', 'also write the coverage to a file for the page')
  .option('--json', 'print what is covered as JSON lines')
  .document({
    examples: [
      {
        does: 'Show how much of the election machine its tests cover',
        run: 'greenwave generate election --coverage',
        prints: `┌──────────┬──────────┬─────────────┬────────────────┬──────┬────────────────────────┐
│ machine  │ states   │ transitions │ guard outcomes │ rows │ steps tried            │
├──────────┼──────────┼─────────────┼────────────────┼──────┼────────────────────────┤
│ election │ 10 of 10 │ 55 of 55    │ 102 of 102     │ 350  │ 10,105, at most 9 deep │
└──────────┴──────────┴─────────────┴────────────────┴──────┴────────────────────────┘`,
      },
      {
        does: 'Write tests for your own machine',
        run: 'greenwave generate ./machine.js -o test',
        needs: 'a module that exports a machine',
      },
    ],
    exits: {
      0: 'everything is covered, or has a reason why not',
      1: 'something is not covered, and has no reason',
    },
  })
  .action(async (names: readonly string[], options: Options) => {
    const { chart, output, check, coverage } = options;
    if (!check && !coverage) {
      makeWritableFolder(output);
      if (chart !== undefined) assertWritableFile(chart);
    }
    const { suites, files } = generateTests(await findMachines(names, output), options);
    if (!coverage && check) assertUpToDate(files, 'run this without --check');
    if (!coverage && !check) writeFiles(files);
    const print = printer();
    if (options.json) for (const line of coverageLines(suites)) print(JSON.stringify(line));
    else print(coverageTable(suites));
    if (!suites.every((one) => isComplete(one.coverage))) process.exitCode = 1;
  });
