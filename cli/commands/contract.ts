/**
 * `greenwave contract`: changes the cluster configuration (timing parameters) of a running district
 * by committing two log entries: prepare, then switch. Prints when each node was ready and when it
 * applied the new configuration.
 */

import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import {
  type ContractStep,
  changeContract,
  withActiveContract,
  withdrawContract,
} from '../../runtime/district/operator/contract-change.ts';
import { readContract } from '../../runtime/district/operator/contract-file.ts';
import {
  connectDirectly,
  type DistrictSession,
} from '../../runtime/district/operator/district-session.ts';
import type { Observer } from '../../runtime/district/operator/observer.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { auditOptions, findUserName } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { createProgressPrinter, runOperatorCommand } from '../options/operator-command.ts';
import { operatorOptions } from '../options/options.ts';
import { formatContractResult, formatContractStep } from '../output/contract-text.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly withdraw?: true;
  readonly interface: string;
  readonly by?: string;
  readonly json?: true;
}

export const contractCommand: ClusterCommand = new ClusterCommand('contract', {
  adHocRefusal: 'their timing parameters are fixed',
})
  .argument('<file>', 'district file, or a file that contains only a "timing" object')
  .addDistrictArgument({ firstDefault: 'FILE if it is a district file' })
  .option('--withdraw', 'roll back a pending change')
  .addOptions(auditOptions())
  .addOptions(operatorOptions())
  .document({
    notes: [
      'A district file replaces all timing parameters. A file that contains only "timing" ' +
        'changes the listed keys. The change has two steps: first every node prepares to ' +
        'accept both configurations, then all nodes switch to the new one. If the command is ' +
        'interrupted, run it again to complete the pending change.',
      'The output lists the nodes that were unreachable during the change. They receive the ' +
        'new configuration when they rejoin. A node also receives the new configuration if ' +
        'its district file still contains a recently replaced one. You should still deploy ' +
        'the new file to every node.',
    ],
    examples: [
      {
        does: 'Set the announcement interval to six seconds',
        run: `echo '{"timing": {"announceMs": 6000}}' > calmer.json\ngreenwave contract calmer.json`,
        prints: `  announceMs 5000 → 6000: takes effect on each node when it next starts the timer
step 1 committed as entry 55 of term 1, after 12 ms
step 2 committed after 0.3 s: the change is in effect
…
the new configuration is in effect`,
      },
    ],
    exits: {
      0: 'the configuration is in effect on all nodes, or was already in effect',
      1:
        'the change was committed, but is still pending, was withdrawn by ' +
        'another operator, or was not confirmed by all nodes in time',
      2: USAGE_OR_DISTRICT_ERROR,
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (file: string, districtFile: string | undefined, options: Options) => {
    if (options.nats !== undefined) {
      throw new OperatorError(
        'the cluster configuration cannot be changed through a gateway; run ' +
          'this command on a host in the district, without --nats',
      );
    }
    const proposed = await readContract(file, districtFile, () =>
      contractCommand.selectDistrict(districtFile),
    );
    const print = createProgressPrinter(options);
    const onStep = (step: ContractStep) => print(formatContractStep(step).join('\n'));
    const joinOptions = { ...options, user: options.by ?? findUserName() };
    const prepare = (session: DistrictSession<Observer>) =>
      options.withdraw
        ? withdrawContract(session)
        : {
            ...changeContract(session, proposed, onStep),
            undo: [
              { name: 'contract', operands: [file], options: { '--withdraw': true as const } },
            ],
          };
    const { result, finish } = await withActiveContract(proposed.district, (district) =>
      runOperatorCommand({ connect: connectDirectly(district, joinOptions), prepare }, options, {
        file: districtFile,
        inForce: ({ outcome }) => (outcome === 'half-way' ? 'Step 1 stays in force.' : undefined),
      }),
    );
    const doneOutcomes = options.withdraw ? ['withdrawn'] : ['changed', 'same'];
    finish(doneOutcomes.includes(result.outcome) ? 0 : 1, result, formatContractResult(result));
  });
