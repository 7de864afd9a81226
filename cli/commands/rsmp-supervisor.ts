/**
 * `greenwave rsmp-supervisor`: a small control room for RSMP. Sites connect to it; it shows what they
 * say, asks them, and gives them commands.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { createServer as createTlsServer } from 'node:tls';
import { readFrames } from '../../integrations/rsmp/gateway/frames.ts';
import { SupervisorSession, type Told } from '../../integrations/rsmp/session/supervisor.ts';
import { contentOf } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { absence } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { interfaceOption, seconds, wholeNumber } from '../options/options.ts';

const PORT = 13_111;
const WATCHDOG_MS = 30_000;
const SITES_MAX = 1_000;
/** How fast sites are heard. */
const PACE = { most: 1_000, everyMs: 100 };
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;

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
    const { interface: host, port, json, do: wishes = [] } = options;
    const absent = absence(host);
    if (absent !== undefined) throw new OperatorError(absent);
    const print = livePrinter();
    const sites = new Map<Socket, SupervisorSession>();
    const serve = (socket: Socket) => {
      const say = (text: string) => print(json ? JSON.stringify({ site: site.site, text }) : text);
      const site: SupervisorSession = new SupervisorSession({
        newId: randomUUID,
        timestamp: () => new Date().toISOString(),
        write: (text) => {
          socket.write(`${text}\f`);
          if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
        },
        close: () => socket.end(),
        ready: (id) => {
          say(`${id} is connected`);
          for (const wish of wishes) tell(site, wish, say);
        },
        told: (message) => print(json ? JSON.stringify(message) : textOf(site.site, message)),
        refused: (reason) => say(`${site.site} refuses: ${reason}`),
      });
      sites.set(socket, site);
      readFrames(socket, (text) => site.receive(text), PACE);
      socket.on('error', () => {});
      socket.on('close', () => {
        sites.delete(socket);
        if (site.site !== '') say(`${site.site} is gone`);
      });
    };
    const { cert, certKey } = options;
    const server =
      cert === undefined
        ? createServer(serve)
        : createTlsServer({ cert: contentOf(cert), key: contentOf(certKey ?? cert) }, serve);
    server.maxConnections = SITES_MAX;
    const watching = setInterval(() => {
      for (const site of sites.values()) site.watch();
    }, WATCHDOG_MS);
    const over = new Promise<void>((resolve) => {
      onStopSignal(resolve);
      if (options.for !== undefined) setTimeout(resolve, options.for * 1000);
    });
    await new Promise<void>((resolve, reject) => {
      server.once('error', ({ message }) =>
        reject(new OperatorError(`${message}; name another port by --port`)),
      );
      server.listen(port, host, resolve);
    });
    if (!json) print(`listens on ${host}:${port}`);
    createInterface({ input: process.stdin }).on('line', (line) => {
      for (const site of sites.values()) tell(site, line, print);
    });
    await over;
    clearInterval(watching);
    process.exit();
  });

const HELP = 'say: status CODE, watch CODE, or command CODE name=value …; a component in brackets';

/** Does what a line asks for. */
const tell = (site: SupervisorSession, line: string, say: (text: string) => void): void => {
  const [, text = '', component] = /^(.*?)(?:\s*\[([^\]]+)\])?\s*$/s.exec(line) ?? [];
  const [verb, code = '', ...rest] = text.trim().split(/\s+/);
  const problem = (() => {
    switch (verb) {
      case 'status':
        return site.ask(code, component);
      case 'watch':
        return site.subscribe(code, component);
      case 'command': {
        const pairs = rest.map((word): [string, string] => {
          const at = word.indexOf('=');
          return [word.slice(0, Math.max(0, at)), word.slice(at + 1)];
        });
        return site.order(code, Object.fromEntries(pairs), component);
      }
      default:
        return verb === '' ? undefined : HELP;
    }
  })();
  if (problem !== undefined) say(problem);
};

const BITS = [
  'manual control',
  'no communication',
  'failure',
  'alarm of priority 2',
  'alarm of priority 3',
  'in use',
  'dark',
  'not connected',
];

const textOf = (site: string, message: Told): string => {
  const at = message.cId === site ? site : `${site} ${message.cId}`;
  switch (message.type) {
    case 'AggregatedStatus':
      return `${at}: ${BITS.filter((_, k) => message.se[k]).join(', ') || 'no state'}`;
    case 'Alarm':
      return `${at}: alarm ${message.aCId} ${message.aS ?? message.aSp}`;
    case 'CommandResponse':
      return `${at}: ${itemsText(message.rvs.map(({ cCI, n, v }) => ({ code: cCI, n, value: v })))}`;
    default:
      return `${at}: ${itemsText(message.sS.map(({ sCI, n, s }) => ({ code: sCI, n, value: s })))}`;
  }
};

interface Item {
  readonly code: string;
  readonly n: string;
  readonly value: unknown;
}

const itemsText = (items: readonly Item[]): string =>
  items
    // Whoever looks on need not learn the codes.
    .filter(({ n }) => !/securityCode/i.test(n))
    .map(({ code, n, value }, k) => {
      const name = code === items[k - 1]?.code ? n : `${code} ${n}`;
      return `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`;
    })
    .join(', ');
