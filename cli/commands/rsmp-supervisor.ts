/**
 * `greenwave rsmp-supervisor`: a small control room for RSMP. Sites connect to it; it shows what they
 * say, asks them, and gives them commands.
 */

import { createInterface } from 'node:readline';
import { serveSupervisor } from '../../integrations/rsmp/supervisor-server.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { absence } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { interfaceOption, seconds, wholeNumber } from '../options/options.ts';
import { siteMessageText } from '../output/rsmp-text.ts';

const PORT = 13_111;

interface Options {
  readonly port: number;
  readonly interface: string;
  readonly do?: readonly string[];
  readonly for?: number;
  readonly cert?: string;
  readonly certKey?: string;
  readonly json?: true;
}

const collected = (text: string, before: readonly string[] = []) => [...before, text];

export const rsmpSupervisorCommand: DocumentedCommand = new DocumentedCommand('rsmp-supervisor')
  .option('--port <number>', 'port to listen on', wholeNumber(1, 65_535), PORT)
  .addOption(interfaceOption())
  .option('--do <words>', 'say this to each site that connects; may be repeated', collected)
  .option('--for <seconds>', 'end after this time', seconds)
  .option('--cert <file>', 'use TLS, with this certificate')
  .option('--cert-key <file>', 'private key of that certificate')
  .option('--json', 'print the messages of the sites as JSON lines')
  .document({
    notes: [
      'It is for tests, and to look at a district without a control room: it takes every site that connects. Type, or give with `--do`: `status S0001` asks, `watch S0001` asks to be told of changes, `command M0002 status=True securityCode=… timeplan=1` orders. All connected sites get it. A last word in brackets names a component: `status S0025 [arterial+a1=001SG001]`.',
    ],
    examples: [
      {
        does: 'Show the signals of all sites that connect',
        run: 'greenwave rsmp-supervisor --do "watch S0001"',
        prints: 'listens on 127.0.0.1:13111',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal, or its time is over' },
  })
  .action(async (options: Options) => {
    const { interface: host, port, json, do: initialLines = [] } = options;
    const absent = absence(host);
    if (absent !== undefined) throw new OperatorError(absent);
    const print = livePrinter();
    const stopped = stopSignal();
    const server = await serveSupervisor({
      ...options,
      host,
      initialLines,
      onMessage: (site, message) =>
        print(json ? JSON.stringify(message) : siteMessageText(site, message)),
      onNotice: (site, text) => print(json ? JSON.stringify({ site, text }) : text),
    });
    if (!json) print(`listens on ${host}:${port}`);
    createInterface({ input: process.stdin }).on('line', (line) => server.execute(line, print));
    await new Promise<void>((resolve) => {
      void stopped.then(resolve);
      if (options.for !== undefined) setTimeout(resolve, options.for * 1000);
    });
    server.close();
    process.exit();
  });
