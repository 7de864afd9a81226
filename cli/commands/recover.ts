/**
 * `greenwave recover`: offline recovery after a majority of the voters is permanently lost. Makes
 * one surviving node, or one member of a replicated actor, the only voter of a new cluster. The
 * others join that cluster when they discover it.
 */

import { restoreOwnership } from '../../platform/file-owner.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { locateDefaultStore } from '../../runtime/district/store/default-store.ts';
import { recoverStore } from '../../runtime/district/store/recovery.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { loadOptionalKeyring } from '../../runtime/keys/keyring.ts';
import { recoverActor } from '../../runtime/replicated-actor/recovery.ts';
import { assertCanRecover } from '../../runtime/store/operator-key-pin.ts';
import { dataOption } from '../options/data-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { keyFileOption } from '../options/options.ts';
import { formatActorRecovery, formatRecoveryResult } from '../output/recovery-text.ts';
import { printResult } from '../output/result.ts';

interface Options {
  readonly data?: string;
  readonly yes?: true;
  readonly byFile?: true;
  readonly keyFile?: string;
  readonly insecure?: true;
  readonly json?: true;
}

const recoverMember = async ({ data, ...options }: Options): Promise<void> => {
  if (data === undefined)
    throw new OperatorError(
      'give a district file and a node, or --data with the store of a replicated actor’s member',
    );
  if (options.byFile) throw new OperatorError('--by-file needs a district file and a node');
  const founds = options.yes === true;
  // An application's keys are shared ones, which name no district.
  if (founds) assertCanRecover(data, loadOptionalKeyring('application', options), options);
  const result = await recoverActor(data, { founds }).finally(
    () => founds && restoreOwnership(data),
  );
  if (founds || options.json) return printResult(result, options, formatActorRecovery);
  process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);
  printError(formatActorRecovery(result));
};

export const recoverCommand: DocumentedCommand = new DocumentedCommand('recover')
  .argument('[district]', 'district file; omit it for a replicated actor')
  .argument('[node]', 'node whose data to recover; it must be stopped')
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
      'For a replicated actor, give only `--data`, with a member’s directory or a backup of it. The command prints the state as JSON. ' +
        'After `--yes`, start the other members with empty directories (docs/reference/replicated-actor.md#recover-from-one-store).',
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
  .action(async (file: string | undefined, node: string | undefined, given: Options) => {
    if (file === undefined) return recoverMember(given);
    if (node === undefined)
      throw new OperatorError(
        `give the node after the district file, or for a replicated actor, only --data ${file}`,
      );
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
