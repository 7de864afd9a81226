/**
 * `greenwave recover`: makes one remaining node the only voter of a new cluster, offline, after a
 * majority of the district's voters is lost for good. The other nodes join that cluster when they
 * meet it.
 */

import { intersectionOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { namedKeyring } from '../../runtime/keys/keyring.ts';
import { assertOperatorOf } from '../../runtime/store/operator-key-pin.ts';
import { recover } from '../../runtime/store/recovery.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { keyFileOption } from '../options/options.ts';
import { recoveryText } from '../output/recovery-text.ts';
import { printResult } from '../output/result.ts';

interface Options {
  readonly data: string;
  readonly yes?: true;
  readonly byFile?: true;
  readonly keyFile?: string;
  readonly insecure?: true;
  readonly json?: true;
}

export const recoverCommand: DocumentedCommand = new DocumentedCommand('recover')
  .argument('<district>', 'district file')
  .argument('<node>', 'the node whose store it is; it must not be running')
  .requiredOption('--data <dir>', 'folder of the store')
  .option('--yes', 'do it; without this, only show what the store holds')
  .option(
    '--by-file',
    'start with the timing of the district file, not with what `greenwave contract` put in force',
  )
  .addOption(keyFileOption())
  .option('--insecure', 'do without the key of the operators, if it is lost')
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'First run it without `--yes` on every node that is left, and choose the node whose log ends latest: in the highest term, and there at the highest entry. Run it with `--yes` on that one only, then start all nodes as usual. The others empty their stores and join; their lamps go on as after any restart. What the log holds beyond its snapshot is kept, though it may never have been committed. What was committed and is not in this store is lost.',
      'Never do this while most voters are only unreachable. They would continue on their own, then give up all they agreed on when they meet the recovered cluster.',
      'If the node ran with `--key-file`, `--yes` takes the key of the operators: name it with `--key-file`.',
      '`--by-file` is for changes that no running district can make: stop all nodes, change all files, recover one store this way, and start all.',
    ],
    examples: [
      {
        does: 'Show what the store of a stopped node holds',
        run: 'greenwave recover districts/arterial.json n1 --data store/n1',
      },
    ],
    exits: { 0: 'shown, or done' },
  })
  .action(async (file: string, node: string, options: Options) => {
    const district = readDistrict(file);
    if (!intersectionOf(district, node)) throw new OperatorError(`${file} has no node ${node}`);
    if (options.yes) assertOperatorOf(options.data, namedKeyring(district.name, options), options);
    const result = await recover(node, options);
    printResult(result, options, () => recoveryText(node, result, options.data));
  });
