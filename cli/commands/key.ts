/**
 * `greenwave key`: administers the keys of a district. The forms for shared keys (`key FILE`,
 * `rotate`, `repair` and `limit`) remain for districts that have not migrated.
 */

import { createKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import {
  repairKeys,
  rotateKeys,
} from '../../runtime/district/keys/administration/shared-key-rotation.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { formatCreatedKeys, formatRotationResult } from '../output/key-text.ts';
import { printOutput, printResult } from '../output/result.ts';
import { addCommand } from './key/add.ts';
import { initCommand } from './key/init.ts';
import { limitCommand } from './key/limit.ts';
import { listCommand } from './key/list.ts';
import { disableSharedCommand, migrateCommand } from './key/migrate.ts';
import { revokeCommand } from './key/revoke.ts';

const SHARED_KEYS_GROUP = 'Commands for shared keys, until a district has migrated:';

export const keyCommand: DocumentedCommand = new DocumentedCommand('key')
  .enablePositionalOptions()
  .argument('<file>', 'without a command: shared key file to create')
  .option(
    '--no-operator',
    'with FILE: do not create an operator key; anyone who has the file can then issue commands',
  )
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'Each board, person and gateway has a key of its own, with a name and permissions. An ' +
        'offline root appoints administrators, who add and revoke the other keys. Key files are ' +
        'created with mode 600, and are rejected if other users can read them. See ' +
        'docs/operate/security.md, and the help of each command.',
      'Shared keys work until a district has migrated. `greenwave key FILE` creates FILE for all ' +
        'nodes, and a second file with .operator before the extension. `greenwave key rotate` ' +
        'replaces their secret in three steps: pass all files, and after each step copy them to ' +
        'their hosts and wait until every node has reloaded them. A restricted key of ' +
        '`greenwave key limit` is revoked by leaving it out of all three steps. Nothing revokes ' +
        'the shared operator key except `greenwave key migrate` and `greenwave key disable-shared`.',
      'A FILE without a dot or a slash is refused if it resembles a command, such as `lst` or ' +
        '`help`. To create a file with such a name, write `./lst`.',
    ],
    examples: [
      {
        does: 'Create the root and the first administrator of the bundled district',
        run: 'greenwave key init',
        prints:
          'Created root.key: the root, which appoints and revokes administrators; move it to offline storage\n' +
          'Created admin.key: administrator admin@…',
      },
      {
        does: 'Create a key for each of its boards',
        run: 'greenwave key add --all-boards --offline --key-file admin.key',
        prints: `Created n1.key: board n1@…
…`,
      },
      {
        does: 'Show the keys that this computer knows',
        run: 'greenwave key list --offline --key-file admin.key',
      },
    ],
    exits: { 0: 'the keys were created or updated' },
  })
  .action((file: string, options: { operator: boolean; json?: true }) => {
    printResult(createKeys(file, options.operator), options, formatCreatedKeys);
  });

// Commander gives `--json` to `key` itself, even if it follows a subcommand.
keyCommand.hook('preSubcommand', (key, subcommand) => {
  if (key.getOptionValue('json')) subcommand.setOptionValue('json', true);
});

for (const command of [
  initCommand,
  addCommand,
  listCommand,
  revokeCommand,
  migrateCommand,
  disableSharedCommand,
])
  keyCommand.addCommand(command);

keyCommand
  .command('rotate')
  .helpGroup(SHARED_KEYS_GROUP)
  .description(
    'Perform the next of three steps that replace the shared secret, but not the operator key',
  )
  .argument('<files...>', 'node and operator key files of one district')
  .option('--json', 'print the result as JSON')
  .action((files: string[], options: { json?: true }) => {
    printResult(rotateKeys(files), options, formatRotationResult);
  });

keyCommand
  .command('repair')
  .helpGroup(SHARED_KEYS_GROUP)
  .description('Copy the current keys into key files that missed a rotation step')
  .argument('<newest>', 'key file that the nodes use')
  .argument('<files...>', 'outdated key files of the same district')
  .action((newest: string, files: string[]) => {
    repairKeys(newest, files);
    for (const file of files) printOutput(`Updated ${file} with the keys from ${newest}.`);
  });

keyCommand.addCommand(limitCommand.helpGroup(SHARED_KEYS_GROUP));
