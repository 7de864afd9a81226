/**
 * `greenwave watch`: shows a running district in the web UI. The command is an observer that
 * streams the messages it receives to the browser, together with the journals of the nodes on this
 * host. It does not vote or become a cluster member. With `--operate`, it also signs the commands
 * of the page with its key, which never reaches the browser.
 */

import { styleText } from 'node:util';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { watchDistrict } from '../../runtime/district/operator/watch-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { generateToken } from '../../runtime/http/local-user.ts';
import { createLivePrinter, journalNotice, printError } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import {
  assertOperator,
  type KeyOptions,
  loadAndWatchKeyring,
} from '../../runtime/keys/keyring.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import { createDistrictService } from '../../visualizer/server/district-service.ts';
import { followLocalJournals } from '../../visualizer/server/local-journals.ts';
import { describeOperator } from '../../visualizer/server/operator-identity.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { type DistrictService, PageStream } from '../../visualizer/server/page-stream.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { byOption, findUserName } from '../options/district-connection.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import {
  insecureOption,
  integerInRange,
  keyFileOption,
  networkOptions,
} from '../options/options.ts';

interface Options extends KeyOptions, NetworkOptions {
  readonly operate?: true;
  readonly by?: string;
  readonly pagePort?: number;
  readonly json?: true;
}

export const watchCommand: ClusterCommand = new ClusterCommand('watch')
  .addDistrictArgument()
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option('--operate', 'let the web UI give the commands that the key permits')
  .addOption(byOption())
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
      'Without `--operate`, the web UI is read-only. With it, whoever has the printed address ' +
        'can use the key on this host until the command stops.',
    ],
    examples: [
      {
        does: 'Watch the district on this machine',
        run: 'greenwave watch',
        isEndless: true,
      },
      {
        does: 'Operate it from the web UI',
        run: 'greenwave watch --operate',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action(async (file: string | undefined, options: Options) => {
    const { operate, by: user = findUserName() } = options;
    if (options.by !== undefined && !operate)
      throw new OperatorError('--by can only be used with --operate');
    const print = createLivePrinter(options.json && journalNotice(() => 'watch'));
    const log = options.json ? printError : print;
    const stopped = waitForStopSignal();
    const district = await Promise.race([watchCommand.selectDistrict(file), stopped]);
    if (!district) process.exit();
    const keyring = loadAndWatchKeyring(district.name, options.interface, options, log);
    if (operate) assertOperator(keyring, options);
    const control = operate && {
      token: generateToken(),
      readOperator: () => describeOperator(user, keyring),
    };
    const service = Promise.withResolvers<DistrictService>();
    const stream = new PageStream(
      district,
      control ?? 'greenwave watch sends no commands without --operate',
      () => service.promise,
    );
    const server = await servePage(stream, { port: options.pagePort, ...control });
    const journals = followLocalJournals(district, stream);
    const write = (line: JournalLine) => {
      if (options.json) print(JSON.stringify(line));
      journals.appendObserved(line);
    };
    try {
      const url = operate ? `${server.url}&view=signals` : server.url;
      log(`Web UI: ${styleText('underline', url)} (press Ctrl-C to stop)`);
      await watchDistrict(district, {
        ...options,
        keyring,
        user,
        needsHistory: true,
        write,
        stopped,
        onContactChange: (problem) => {
          log(`${problem ?? 'The district responds again'}.`);
          stream.setContactProblem(problem);
        },
        onJoined: (observer) => service.resolve(createDistrictService({ district, observer })),
      });
    } finally {
      journals.close();
      server.close();
    }
    // Exit explicitly, because the timers of the network transport would keep the process alive.
    process.exit();
  });
