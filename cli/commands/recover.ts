/**
 * `greenwave recover`: offline recovery after a majority of the voters is permanently lost. Makes
 * one surviving node the only voter of a new cluster. The other nodes join that cluster when they
 * discover it.
 */

import { restoreOwnership } from '../../platform/file-owner.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { locateDefaultStore } from '../../runtime/district/store/default-store.ts';
import { recoverStore } from '../../runtime/district/store/recovery.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { loadOptionalKeyring } from '../../runtime/keys/keyring.ts';
import { assertCanRecover } from '../../runtime/store/operator-key-pin.ts';
import { dataOption } from '../options/data-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { keyFileOption } from '../options/options.ts';
import { formatRecoveryResult } from '../output/recovery-text.ts';
import { printResult } from '../output/result.ts';

interface Options {
  readonly data?: string;
  readonly yes?: true;
  readonly byFile?: true;
  readonly keyFile?: string;
  readonly insecure?: true;
  readonly json?: true;
}

export const recoverCommand: DocumentedCommand = new DocumentedCommand('recover')
  .argument('<district>', 'district file')
  .argument('<node>', 'node whose data to recover; it must be stopped')
  .addOption(dataOption())
  .option('--yes', 'perform the recovery; without this option, only show the contents of the store')
  .option(
    '--by-file',
    'use the timing from the district file instead of the timing set with `greenwave contract`',
  )
  .addOption(keyFileOption())
  .option('--insecure', 'recover without a key, if all that permit it are lost')
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'First run the command without `--yes` on every surviving node, and choose the node ' +
        'with the most recent log: the highest term, then the highest index. Run the command ' +
        'with `--yes` on that node only, then start all nodes as usual. The other nodes ' +
        'hand over any later commands and join the new cluster; their lamps behave as after any ' +
        'restart. Log entries after the snapshot are kept, even though they may never have ' +
        'been committed. Commands that no surviving node has stored are lost.',
      'Never run a recovery while a majority of the voters is merely unreachable. Those ' +
        'voters would keep running as a separate cluster, with its own orders and plan, ' +
        'until they discover the recovered cluster.',
      'If the node ran with `--key-file`, `--yes` requires a key with the permission `recover`. Pass it with `--key-file`. ' +
        'Without `--data`, the default store of a node that ran with a key or `--insecure` is found only with one of these options.',
      'docs/operate/installation.md#change-the-cluster-timeouts says when to use `--by-file`.',
    ],
    examples: [
      {
        does: 'Show the contents of a stopped node’s store',
        run: 'greenwave recover districts/arterial.json n1 --data store/n1',
      },
    ],
    exits: { 0: 'the contents of the store were printed, or the recovery succeeded' },
  })
  .action(async (file: string, node: string, given: Options) => {
    const district = readDistrict(file);
    const options = { ...given, data: given.data ?? locateDefaultStore(given, district, node) };
    if (!intersectionOf(district, node)) throw new OperatorError(`${file} has no node ${node}`);
    if (options.yes)
      assertCanRecover(options.data, loadOptionalKeyring(district.name, options), options);
    const result = await recoverStore(node, options).finally(() => {
      if (options.yes) restoreOwnership(options.data);
    });
    printResult(result, options, () => formatRecoveryResult(node, result, options.data));
  });
