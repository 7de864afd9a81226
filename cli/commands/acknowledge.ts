/**
 * `greenwave acknowledge`: tells everybody that somebody sees to a standing alarm. Each node that has
 * such an alarm keeps the name with it, until the alarm ends.
 */

import { userInfo } from 'node:os';
import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { AlarmAcknowledgement } from '../../runtime/operator/alarm-acknowledgement.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { districtArgument, operatorOptions } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';
import { printResult } from '../output/result.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly interface: string;
  readonly by?: string;
  readonly json?: true;
}

export const acknowledgeCommand: DocumentedCommand = new DocumentedCommand('acknowledge')
  .argument('<about>', 'what is wrong: an intersection, a sensor or a node, as in greenwave status')
  .addArgument(districtArgument())
  .option('--by <name>', 'who sees to it (default: your user name)')
  .addOptions(operatorOptions())
  .document({
    notes: [
      'The alarm stays until its cause is gone. Its name is then in `greenwave status`, the journal and the metrics, so that nobody else goes there as well. An alarm that comes again is not acknowledged.',
    ],
    examples: [
      {
        does: 'Say that Ann sees to the node n4',
        run: 'greenwave acknowledge n4 --by ann',
        prints: 'ann sees to n4: nodeLost (n1, n2, n3, n5, n6)',
      },
    ],
    exits: { 0: 'the alarm is acknowledged', 1: 'there is no such alarm', 2: NOT_DONE },
  })
  .action(async (about: string, file: string, options: Options) => {
    const { by = userInfo().username } = options;
    const acknowledgement = new AlarmAcknowledgement(about, by);
    const joining = { ...options, onEvent: acknowledgement.record };
    const alarms = await withDistrict(readDistrict(file), joining, (client) =>
      acknowledgement.send(client),
    );
    const list = alarms.map(({ alarm, nodes }) => `${alarm} (${nodes.join(', ')})`).join(', ');
    const text =
      alarms.length > 0 ? `${by} sees to ${about}: ${list}` : `no alarm is about ${about}`;
    printResult({ about, by, alarms }, options, () => text);
    // Timers of the observer's transport must not keep the process alive.
    process.exit(alarms.length > 0 ? 0 : 1);
  });
