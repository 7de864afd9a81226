/**
 * `greenwave watch`: shows a running district in the browser. It joins as an observer and streams
 * what it receives to the page. It changes nothing, does not vote and is in no node's view.
 */

import pc from 'picocolors';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { complain, journalNotice, livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { followedKeyring, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { watchDistrict } from '../../runtime/operator/watch-district.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import {
  districtArgument,
  insecureOption,
  interfaceOption,
  keyFileOption,
  wholeNumber,
} from '../options/options.ts';

interface Options extends KeyOptions {
  readonly interface: string;
  readonly pagePort?: number;
  readonly json?: true;
}

export const watchCommand: DocumentedCommand = new DocumentedCommand('watch')
  .addArgument(districtArgument())
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option(
    '--page-port <number>',
    'port of the page (default: the first free one)',
    wholeNumber(0, 65_535),
  )
  .option('--json', 'print journal lines; the address of the page goes to standard error')
  .document({
    notes: [
      'The page is served on this machine only. It shows what an observer can know: members, roles, terms, the log, and the stages and alarms that nodes report. Lamps and the journals of nodes are on the page of `greenwave up`.',
    ],
    examples: [
      {
        does: 'Watch the district that runs on this machine',
        run: 'greenwave watch',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal', 2: NOT_DONE },
  })
  .action(async (file: string, options: Options) => {
    const district = readDistrict(file);
    const stream = new PageStream(district, 'greenwave watch only watches');
    const print = livePrinter(options.json && journalNotice(() => 'watch'));
    const write = (line: JournalLine) => {
      if (options.json) print(JSON.stringify(line));
      stream.tell(line);
    };
    const server = await servePage(stream, { port: options.pagePort });
    const stopped = stopSignal();
    try {
      const say = options.json ? complain : print;
      say(`${district.name} is shown at ${pc.underline(server.url)} (Ctrl-C ends this)`);
      const keyring = followedKeyring(district.name, options.interface, options, say);
      await watchDistrict(district, { ...options, keyring, write, stopped });
    } finally {
      server.close();
    }
    // Timers of the observer's transport must not keep the process alive.
    process.exit();
  });
