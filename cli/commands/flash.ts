/** `greenwave flash`: lets a technician at the cabinet switch the signals to flash, without a node. */

import { cabinetSocket } from '../../cabinet/host/address.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import {
  type CabinetFlashResult,
  flashAtCabinet,
} from '../../runtime/district/operator/cabinet-flash.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { readInvocation } from '../options/invocation.ts';
import { runOperatorCommand } from '../options/operator-command.ts';
import { parseSocketPath } from '../options/options.ts';
import { printResult } from '../output/result.ts';

interface Options {
  readonly socket?: string;
  readonly json?: true;
}

const formatResult = (
  { intersection, refused }: CabinetFlashResult,
  invocation: Invocation,
): string =>
  refused === undefined
    ? `${intersection} flashes until you run: ${formatLocalCommand({ name: 'clear', operands: [intersection] }, invocation)}`
    : `${intersection} may still be cycling: ${refused}`;

export const flashCommand: ClusterCommand = new ClusterCommand('flash', {
  toleratesMistakes: true,
  search: 'host',
})
  .argument('<intersection>', 'intersection id')
  .addDistrictArgument()
  .option(
    '--socket <path>',
    'Unix socket of the lamp driver (default: the intersection’s socket)',
    parseSocketPath,
  )
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'Run this command on the cabinet’s host. It needs no node, network or key, so it also ends a ' +
        'fallback cycle. The lamp driver completes every minimum green and clearance, and then ' +
        'latches to flashing. Neither a returning node nor a restart ends the flash: only ' +
        '`greenwave clear` does, which needs a key that permits `clear` if the driver has a key file.',
      'At a shared intersection, only the signals of this cabinet are switched. From elsewhere in ' +
        'the district, use `greenwave order INTERSECTION flash`.',
    ],
    examples: [
      {
        does: 'Switch a3 to flash',
        run: 'greenwave flash a3',
        prints: '…a3 flashes until you run: greenwave clear a3',
      },
    ],
    exits: { 0: 'the signals flash', 1: 'the lamp driver rejected the request or did not respond' },
  })
  .action(async (id: string, file: string | undefined, options: Options) => {
    const district = await flashCommand.selectDistrict(file, [id]);
    selectIntersections(nameDistrictSource(file, district), district, [id]);
    const command = flashAtCabinet(options.socket ?? cabinetSocket(district, id), id);
    const format = (result: CabinetFlashResult) =>
      formatResult(result, readInvocation(file, options));
    try {
      const { result, finish } = await runOperatorCommand(command, options, {
        file,
        committed: ({ isFlashing }) => (isFlashing ? undefined : `${id}: the greens are ending`),
        inForce: () => 'The request stays in force: the signals flash once the greens have ended.',
      });
      finish(result.isFlashing ? 0 : 1, result, format(result));
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
      printResult({ intersection: id, isFlashing: false, refused: error.message }, options, format);
      process.exitCode = 1;
    }
  });
