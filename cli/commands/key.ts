/**
 * `greenwave key`: makes the keys of a district, and rotates them in three steps while it runs.
 */

import { makeKeys } from '../../runtime/keys/key-creation.ts';
import { repair, rotate } from '../../runtime/keys/key-rotation.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { madeText, rotatedText } from '../output/key-text.ts';
import { printResult } from '../output/result.ts';
import { limitCommand } from './limited-key.ts';

export const keyCommand: DocumentedCommand = new DocumentedCommand('key')
  .enablePositionalOptions()
  .argument('<file>', 'key file to make')
  .option('--no-operator', 'make no key for operators: whoever has the key file may command')
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'FILE is for nodes, and for people who only watch. It holds the secret of the district, and what verifies operators. The file with .operator before its ending is for operators: it also holds what they sign with. Copy the first to each host in a safe way (scp), and the second to no node. Both have mode 600, and are refused when others may read them.',
      '`greenwave key rotate` replaces the secret while the district runs, in three steps. After each, copy all files to all hosts and wait until every node reports that it has taken them (within seconds). Step 1 adds a new key, which is accepted beside the old one. Step 2 signs with the new key and still accepts the old one. Step 3 removes the old one.',
      '`greenwave key limit` makes a key for a gateway or a colleague who may order some things only. Nodes know it at once, and refuse whatever it may not. To take it back, rotate the keys without its file.',
      'A file that missed a step no longer fits, and its owner is locked out. `greenwave key repair` gives it the keys of the file that the nodes use.',
    ],
    examples: [
      {
        does: 'Make town.key and town.operator.key',
        run: 'greenwave key town.key',
        prints: `Key 1f0c2a9b is made.
  town.key  for nodes (--key-file)
  town.operator.key  for operators: plan, order, contract, preempt, priority, clear, recover`,
      },
      {
        does: 'Do the next step of a rotation',
        run: 'greenwave key rotate town.key town.operator.key',
      },
      {
        does: 'Make a key that may only choose plans and give orders, at a3',
        run: 'greenwave key limit town.operator.key rsmp.key --commands order,plan --intersection a3',
        prints: 'rsmp.key is made, for order, plan at a3. Name it too when you rotate keys.',
      },
      {
        does: 'Let operators in again whose file missed a step',
        run: 'greenwave key repair town.key town.operator.key',
        prints: 'town.operator.key has the keys of town.key.',
      },
    ],
    exits: { 0: 'made, or the step is done' },
  })
  .action((file: string, options: { operator: boolean; json?: true }) => {
    printResult(makeKeys(file, options.operator), options, madeText);
  });

keyCommand
  .command('rotate')
  .description('Do the next step of a rotation in all these files alike')
  .argument('<files...>', 'key files of one district: of nodes and of operators')
  .option('--json', 'print one JSON object')
  .action((files: string[], options: { json?: true }) => {
    printResult(rotate(files), options, rotatedText);
  });

keyCommand
  .command('repair')
  .description('Give files that missed a step of a rotation the keys of one that did not')
  .argument('<newest>', 'key file that the nodes use')
  .argument('<files...>', 'key files of the same district that do not fit any more')
  .action((newest: string, files: string[]) => {
    repair(newest, files);
    for (const file of files) process.stdout.write(`${file} has the keys of ${newest}.\n`);
  });

keyCommand.addCommand(limitCommand);
