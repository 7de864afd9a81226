/**
 * `greenwave rsmp-supervisor`: a minimal RSMP supervisor. Accepts connections from sites, prints
 * their messages, and sends them status requests and commands.
 */

import { createInterface } from 'node:readline';
import { serveSupervisor } from '../../gateways/rsmp/supervisor-server.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createLivePrinter } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { validateLocalAddress } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { integerInRange, interfaceOption, parseSeconds } from '../options/options.ts';
import { formatSiteMessage } from '../output/rsmp-text.ts';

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

const collect = (text: string, previous: readonly string[] = []) => [...previous, text];

export const rsmpSupervisorCommand: DocumentedCommand = new DocumentedCommand('rsmp-supervisor')
  .option('--port <number>', 'port to listen on', integerInRange(1, 65_535), PORT)
  .addOption(interfaceOption())
  .option('--do <request>', 'send this request to each site that connects (repeatable)', collect)
  .option('--for <seconds>', 'exit after this time', parseSeconds)
  .option('--cert <file>', 'enable TLS with this certificate')
  .option('--cert-key <file>', 'private key of the TLS certificate')
  .option('--json', 'print the messages from the sites as JSON lines')
  .document({
    notes: [
      'This supervisor accepts every site that connects. Use it for testing, or to ' +
        'inspect a district that has no supervisor. Enter requests on standard input or ' +
        'pass them with `--do`: `status S0001` requests a status, `watch S0001` subscribes ' +
        'to it, and `command M0002 status=True securityCode=… timeplan=1` sends a command. ' +
        'Requests go to all connected sites. A final argument in brackets selects a ' +
        'component: `status S0025 [arterial+a1=001SG001]`.',
    ],
    examples: [
      {
        does: 'Show the signal states of all sites that connect',
        run: 'greenwave rsmp-supervisor --do "watch S0001"',
        prints: 'listening on 127.0.0.1:13111',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal, or the --for time expired' },
  })
  .action(async (options: Options) => {
    const { interface: host, port, json, do: initialLines = [] } = options;
    const interfaceError = validateLocalAddress(host);
    if (interfaceError !== undefined) throw new OperatorError(interfaceError);
    const print = createLivePrinter();
    const stopped = waitForStopSignal();
    const server = await serveSupervisor({
      ...options,
      host,
      initialLines,
      onMessage: (site, message) =>
        print(json ? JSON.stringify(message) : formatSiteMessage(site, message)),
      onNotice: (site, text) => print(json ? JSON.stringify({ site, text }) : text),
    });
    if (!json) print(`listening on ${host}:${port}`);
    createInterface({ input: process.stdin }).on('line', (line) => server.execute(line, print));
    await new Promise<void>((resolve) => {
      void stopped.then(resolve);
      if (options.for !== undefined) setTimeout(resolve, options.for * 1000);
    });
    server.close();
    process.exit();
  });
