/**
 * `greenwave contract`: changes the timing of a running district in two steps that the district
 * agrees on. It prints when each node was ready and when the new contract was in effect there.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printer } from '../../runtime/io/process-io.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import {
  type ContractStep,
  changeContract,
  withdrawContract,
} from '../../runtime/operator/contract-change.ts';
import { readContract } from '../../runtime/operator/contract-file.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { operatorOptions } from '../options/options.ts';
import { contractText, stepLines } from '../output/contract-text.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly withdraw?: true;
  readonly interface: string;
  readonly json?: true;
}

export const contractCommand: DocumentedCommand = new DocumentedCommand('contract')
  .argument('<file>', 'a district file, or a file with timing alone')
  .argument(
    '[district]',
    'district file (default: FILE if it is one, else districts/arterial.json)',
  )
  .option('--withdraw', 'take back a change that is half-way')
  .addOptions(operatorOptions())
  .document({
    notes: [
      'A district file brings its whole timing into force. A file with "timing" alone changes the keys that it names. The change takes two steps: first every node learns to accept both contracts, then all change over. If the command was interrupted, repeat it: it completes a change that is half-way.',
      'Absent members are named. They learn the new contract when they come back, as does every node that starts with the file of one of the last contracts. Give every node the new file all the same.',
    ],
    examples: [
      {
        does: 'Let nodes announce themselves every six seconds',
        run: `echo '{"timing": {"announceMs": 6000}}' > calmer.json\ngreenwave contract calmer.json`,
        prints: `  announceMs 5000 → 6000: at each node with the next wait that it begins
step 1 is agreed as entry 55 of term 1, after 12 ms
step 2 is agreed after 0.3 s: it is in force
…
the new contract is in force`,
      },
    ],
    exits: {
      0: 'in effect everywhere, or in force before',
      1: 'agreed, but half-way, taken back by somebody else, or not seen in effect everywhere in time',
      2: NOT_DONE,
    },
  })
  .action(async (file: string, other: string | undefined, options: Options) => {
    if (options.nats !== undefined) {
      throw new OperatorError(
        'no gateway may change the timing of a district: run this on a host of the district, without --nats',
      );
    }
    const proposed = readContract(file, other);
    const print = printer();
    const onStep = (step: ContractStep) => {
      if (!options.json) for (const line of stepLines(step)) print(line);
    };
    const result = options.withdraw
      ? await withdrawContract(proposed, options)
      : await changeContract(proposed, options, onStep);
    print(options.json ? JSON.stringify(result) : contractText(result));
    const isDone = ['changed', 'same'].includes(result.outcome);
    process.exit(isDone || (options.withdraw && result.outcome === 'withdrawn') ? 0 : 1);
  });
