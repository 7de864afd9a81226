/**
 * `greenwave clear`: clears a latched fault after an operator has inspected the lamps. The command
 * sends the request to the lamp driver and prints the driver's response. If no driver is running,
 * the command deletes the file in which the driver persisted the fault. With
 * `--accept-lost-orders`, it instead asks the node to end its wait at start-up.
 */

import { completeObstacle, formatObstacle } from '../../protocol/district/status/obstacle.ts';
import { isWaiting } from '../../protocol/district/status/startup-status.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import { type ClearResult, clearLatch } from '../../runtime/district/operator/clear-latch.ts';
import { withoutLink } from '../../runtime/district/operator/command-runner.ts';
import { endWait, findLocalNode } from '../../runtime/district/operator/end-wait.ts';
import { findCabinetObstacles } from '../../runtime/district/operator/obstacles.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { readInvocation } from '../options/invocation.ts';
import { runOperatorCommand } from '../options/operator-command.ts';
import { keyFileOption, parseSocketPath } from '../options/options.ts';
import { formatClearResult, formatEndWaitResult } from '../output/clear-text.ts';

interface Options {
  readonly socket?: string;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly acceptLostOrders?: true;
  readonly json?: true;
}

export const clearCommand: ClusterCommand = new ClusterCommand('clear', {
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
  .option(
    '--latch <dir>',
    'directory that stores latched faults, used if no lamp driver is running (default: ' +
      'in the state directory)',
  )
  .option(
    '--accept-lost-orders',
    'instead of clearing a latch, let a cabinet that may have lost an order show greens; check first that nobody relies on a flash or dark order',
  )
  .addOption(keyFileOption())
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'Inspect the lamps and repair the fault first. An intersection is latched to flashing ' +
        'when conflicting lamps were lit or when lamps did not follow their commands. After ' +
        'the latch is cleared, the lamp driver shows steady red and then accepts commands from ' +
        'its nodes again. The driver rejects the request while it still detects the fault.',
      'A lamp driver that was started with `--key-file` requires a key with the permission ' +
        '`clear` for this intersection, also while the driver is stopped. Pass the key file with ' +
        '`--key-file`, or on standard input: `--key-file - < ann.key`.',
      'A cabinet that may have lost an order, for example with a damaged store, shows no green until a ' +
        'peer supplies it. Where no peer can, `--accept-lost-orders` ends that wait, and also that ' +
        'of a board whose host lacks its address. It needs the running node and the same key, but no ' +
        'network. It overrides no latch, retirement or lease, and not ' +
        '`--wait-for-district`.',
    ],
    examples: [
      {
        does: 'Clear the latch at a3',
        run: 'greenwave clear a3',
        prints: `a3 was latched to flashing: a technician switched the signals to flash at the cabinet
Cleared: the intersection shows steady red, then resumes normal control.`,
      },
    ],
    exits: {
      0: 'the latch was cleared, or the intersection was not latched; with --accept-lost-orders, the node does not wait',
      1: 'the lamp driver or the node rejected the request or did not respond',
    },
  })
  .action(async (id: string, file: string | undefined, options: Options) => {
    const district = await clearCommand.selectDistrict(file, [id]);
    selectIntersections(nameDistrictSource(file, district), district, [id]);
    if (options.acceptLostOrders) {
      const { result, finish } = await runOperatorCommand(endWait(district, id, options), options, {
        file,
      });
      return finish(result.refused === undefined ? 0 : 1, result, formatEndWaitResult(result));
    }
    let cleared: ClearResult = {
      intersection: id,
      isRunning: false,
      reason: null,
      isCleared: false,
    };
    const send = async () => {
      cleared = await clearLatch(district, id, options);
    };
    const prepare = () => ({
      send,
      result: () => cleared,
      undo: [{ name: 'flash', operands: [id] }],
    });
    // `greenwave flash` takes no key.
    const { keyFile: _, ...flashOptions } = options;
    const { finish } = await runOperatorCommand({ connect: withoutLink, prepare }, flashOptions, {
      file,
    });
    const node = await findLocalNode(district, id);
    const { status: startup = '', awaitsAddress } = node ?? {};
    // An order or a preemption decides what the signals show once the latch is cleared.
    const obstacles = findCabinetObstacles({ id, node, driver: undefined })
      .filter(({ kind }) => kind === 'order' || kind === 'preemption' || kind === 'nodeLost')
      .map((one) => completeObstacle(one, readInvocation(file, {})));
    const result = {
      ...cleared,
      ...(isWaiting(startup) && { startup }),
      ...(awaitsAddress && { awaitsAddress }),
      ...(obstacles.length > 0 && { obstacles }),
    };
    const text = [formatClearResult(result), ...obstacles.map(formatObstacle)].join('\n');
    finish(result.refused === undefined ? 0 : 1, result, text);
  });
