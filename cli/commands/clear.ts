/**
 * `greenwave clear`: ends a latch to flashing after an operator has looked at the lamps.
 *
 * It asks the lamp driver, so that the result that it prints is the driver's own. Where no driver
 * runs, it removes the latch that the driver left.
 */

import { readDistrict } from '../../runtime/files/district-file.ts';
import { clearLatch } from '../../runtime/operator/clear-latch.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument, keyFileOption } from '../options/options.ts';
import { clearText } from '../output/clear-text.ts';
import { printResult } from '../output/result.ts';

interface Options {
  readonly socket?: string;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly json?: true;
}

export const clearCommand: DocumentedCommand = new DocumentedCommand('clear')
  .argument('<intersection>', 'which intersection')
  .addArgument(districtArgument())
  .option('--socket <path>', 'Unix socket of the lamp driver (default: that of the intersection)')
  .option('--latch <dir>', 'folder of the latch, if no driver runs (default: in the state folder)')
  .addOption(keyFileOption())
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'Look at the lamps first, and repair what is wrong: an intersection is latched to flashing when conflicting lamps were lit, or when lamps did not do what they were told. After the latch is cleared the driver shows steady red, then follows its nodes again. It refuses while it still sees the fault.',
      'A driver that was started with `--key-file` obeys operators only: name their key with `--key-file`, or give it by standard input: `--key-file - < town.operator.key`.',
    ],
    examples: [
      {
        does: 'Clear the latch of a3',
        run: 'greenwave clear a3',
        prints: 'a3 is not latched: nothing to clear.',
      },
    ],
    exits: {
      0: 'cleared, or nothing was latched',
      1: 'refused, or the driver did not answer',
    },
  })
  .action(async (id: string, file: string, options: Options) => {
    const district = readDistrict(file);
    chosenIntersections(file, district, [id]);
    const result = await clearLatch(district, id, options);
    printResult(result, options, clearText);
    if (result.refused !== undefined) process.exitCode = 1;
  });
