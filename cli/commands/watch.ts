/**
 * `greenwave watch`: shows a running district in the web UI. The command is a read-only observer
 * that streams the messages it receives to the browser, together with the journals of the nodes on
 * this host. It does not vote or become a cluster member.
 */

import { styleText } from 'node:util';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { watchDistrict } from '../../runtime/district/operator/watch-district.ts';
import { createLivePrinter, journalNotice, printError } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { type KeyOptions, loadAndWatchKeyring } from '../../runtime/keys/keyring.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import { followLocalJournals } from '../../visualizer/server/local-journals.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import {
  insecureOption,
  integerInRange,
  keyFileOption,
  networkOptions,
} from '../options/options.ts';

interface Options extends KeyOptions, NetworkOptions {
  readonly pagePort?: number;
  readonly json?: true;
}

export const watchCommand: ClusterCommand = new ClusterCommand('watch')
  .addDistrictArgument()
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option(
    '--page-port <number>',
    'port of the web UI (default: the first free port)',
    integerInRange(0, 65_535),
  )
  .option('--json', 'print the journal as JSON lines, and the URL of the web UI to standard error')
  .document({
    notes: [
      'The web UI is served on localhost only. It shows the information ' +
        'available to an observer: members, roles, terms, the replicated log, ' +
        'and the stages and alarms that nodes report. For the nodes that you run on this ' +
        'host, it also shows the live machines, lamps and messages. `--json` prints only what ' +
        'the observer receives.',
    ],
    examples: [
      {
        does: 'Watch the district on this machine',
        run: 'greenwave watch',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action(async (file: string | undefined, options: Options) => {
    const print = createLivePrinter(options.json && journalNotice(() => 'watch'));
    const log = options.json ? printError : print;
    const stopped = waitForStopSignal();
    const district = await Promise.race([watchCommand.selectDistrict(file), stopped]);
    if (!district) process.exit();
    const stream = new PageStream(district, 'greenwave watch sends no commands');
    const server = await servePage(stream, { port: options.pagePort });
    const journals = followLocalJournals(district, stream);
    const write = (line: JournalLine) => {
      if (options.json) print(JSON.stringify(line));
      journals.appendObserved(line);
    };
    try {
      log(`Web UI: ${styleText('underline', server.url)} (press Ctrl-C to stop)`);
      const keyring = loadAndWatchKeyring(district.name, options.interface, options, log);
      await watchDistrict(district, { ...options, keyring, write, stopped });
    } finally {
      journals.close();
      server.close();
    }
    // Exit explicitly, because the timers of the network transport would keep the process alive.
    process.exit();
  });
