/**
 * `greenwave acknowledge`: tells everybody that somebody sees to a standing alarm. Each node that has
 * such an alarm keeps the name with it, until the alarm ends.
 */
import { userInfo } from 'node:os';
import type { HeardAs } from '../../protocol/cluster/event.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import type { NatsOptions } from '../options/nats-options.ts';
import { districtArgument, operatorOptions } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';

/** How often nodes are told, because a datagram may be lost, and for how long. In milliseconds. */
const AGAIN_MS = 500;
const TELL_MS = 3_000;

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
    const { by = userInfo().username, json } = options;
    /** The nodes that have an alarm about it, by the kind of the alarm. */
    const found = new Map<string, Set<string>>();
    const onEvent = (event: { readonly type: string }) => {
      if (event.type !== 'node.alarms') return;
      const { from, alarms } = event as HeardAs<'node.alarms'>;
      for (const { alarm, about: what = from, by: seer } of alarms) {
        if (what === about && seer === by)
          found.set(alarm, (found.get(alarm) ?? new Set()).add(from));
      }
    };
    await withDistrict(readDistrict(file), { ...options, onEvent }, async (observer) => {
      for (let k = 0; k < TELL_MS / AGAIN_MS && found.size === 0; k += 1) {
        observer.acknowledge(about, by);
        await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
      }
    });
    const alarms = [...found].map(([alarm, nodes]) => ({ alarm, nodes: [...nodes].sort() }));
    const list = alarms.map(({ alarm, nodes }) => `${alarm} (${nodes.join(', ')})`).join(', ');
    const text =
      alarms.length > 0 ? `${by} sees to ${about}: ${list}` : `no alarm is about ${about}`;
    process.stdout.write(`${json ? JSON.stringify({ about, by, alarms }) : text}\n`);
    // Timers of the observer's transport must not keep the process alive.
    process.exit(alarms.length > 0 ? 0 : 1);
  });
