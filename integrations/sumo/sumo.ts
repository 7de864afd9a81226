/**
 * Starts a SUMO process and connects to it as its only client: SUMO ends when one of its clients is
 * killed, and stops for all when one is silent.
 *
 * Errors that SUMO prints become the reason for which pending requests fail, because the connection
 * alone would only say that it was closed.
 *
 * SUMO never outlives its client. It is asked to close, then gets SIGTERM, then SIGKILL, by its
 * process id. It is killed when this process exits, and when this process is killed, SUMO ends
 * because the connection is lost.
 *
 * SUMO listens on every address of the host, and has no option against that; it stops listening as
 * soon as this client is connected.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { SumoError } from './error.ts';
import { type Environment, findSumo, type SumoProgram } from './program.ts';
import { TraciClient } from './traci/client.ts';
import type { Version } from './traci/commands.ts';
import { TraciError } from './traci/error.ts';
import { connectTo, pipeOver } from './traci/socket.ts';
import { type SumoWarning, WarningCollector } from './warnings.ts';

export interface SumoOptions {
  /** As on SUMO's command line: `['-c', 'town.sumocfg', '--seed', '1']`. */
  readonly args: readonly string[];
  /** Where the program is looked for, and the environment that it gets. */
  readonly environment: Environment;
  /** With or without a window. Default without. */
  readonly program?: Extract<SumoProgram, 'sumo' | 'sumo-gui'>;
  /** How long SUMO may take until it listens; it loads the scenario after that. */
  readonly listenMsMax?: number;
  readonly answerMsMax?: number;
  /** How long SUMO may take to end on request: it writes its outputs then. */
  readonly closeMsMax?: number;
}

/** How a process ended. */
export interface Ending {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The end of its standard error. */
  readonly errors: string;
  readonly warnings: readonly SumoWarning[];
}

/** A running SUMO. */
export interface Sumo {
  readonly client: TraciClient;
  readonly pid: number;
  readonly version: Version;
  readonly ended: Promise<Ending>;
  /** Ends the simulation and the process. Resolves when the process has ended; never rejects. */
  close(): Promise<Ending>;
}

const LISTEN_MS_MAX = 10_000;
const CLOSE_MS_MAX = 30_000;
/** The interval between attempts to connect. */
const CONNECT_RETRY_MS = 20;
/** From SIGTERM to SIGKILL, and from the end of a connection to the end of its process. */
const EXIT_MS_MAX = 2000;
/** Ports to try: another program may take a free port before SUMO does. */
const PORTS_MAX = 3;
/** Added to the duration of each step; the window has a field to change it. */
const GUI_DELAY_MS = '50';
const ERRORS_CHARACTERS_MAX = 16_384;

/** Starts SUMO and connects. When it rejects with `SumoError`, it leaves no process behind. */
export const startSumo = async (options: SumoOptions): Promise<Sumo> => {
  const file = findSumo(options.program ?? 'sumo', options.environment);
  for (let attempt = 1; ; attempt++) {
    const sumo = new SumoProcess(file, options, await freePort());
    try {
      return await handshake(sumo, options);
    } catch (error) {
      await sumo.kill();
      const { errors } = await sumo.ended;
      if (!/address already in use/i.test(errors) || attempt === PORTS_MAX)
        throw toSumoError(error);
    }
  }
};

/** Errors of the connection, told as what has become of SUMO. */
export const toSumoError = (error: unknown): unknown => {
  if (!(error instanceof TraciError)) return error;
  return new SumoError(error.fault === 'closed' ? error.message : `SUMO: ${error.message}`);
};

const handshake = async (life: SumoProcess, options: SumoOptions): Promise<Sumo> => {
  const { closeMsMax = CLOSE_MS_MAX, answerMsMax } = options;
  const socket = await life.connect(options.listenMsMax ?? LISTEN_MS_MAX);
  const client = new TraciClient({
    open: pipeOver(socket, (why) => life.explainEnding(why)),
    ...(answerMsMax !== undefined && { answerMsMax }),
  });
  const version = await client.greet();
  const close = async () => {
    const isClosing = await Promise.race([client.close(), patience(closeMsMax)]);
    await Promise.race([life.ended, patience(isClosing ? closeMsMax : EXIT_MS_MAX)]);
    await life.kill();
    return life.ended;
  };
  return { client, pid: life.pid, version, ended: life.ended, close };
};

/** A wait that does not keep the process running. */
const patience = (ms: number): Promise<false> => wait(ms, false, { ref: false });

class SumoProcess {
  readonly ended: Promise<Ending>;
  readonly #child: ChildProcess;
  readonly #port: number;
  #errors = '';
  readonly #warnings = new WarningCollector();
  #ending: Ending | undefined;

  constructor(file: string, options: SumoOptions, port: number) {
    this.#port = port;
    const child = spawn(file, [...options.args, ...ownArguments(options, port)], {
      env: options.environment as NodeJS.ProcessEnv,
      stdio: ['ignore', 'ignore', 'pipe'],
      // A Ctrl-C in a terminal reaches the whole process group at once; SUMO must not end before
      // this process asks it to.
      detached: true,
    });
    this.#child = child;
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(-ERRORS_CHARACTERS_MAX);
      this.#warnings.write(text);
    });
    const killNow = () => void child.kill('SIGKILL');
    process.prependListener('exit', killNow);
    this.ended = new Promise((resolve) => {
      const end = (code: number | null, signal: NodeJS.Signals | null) => {
        process.off('exit', killNow);
        this.#ending ??= { code, signal, errors: this.#errors, warnings: this.#warnings.list() };
        resolve(this.#ending);
      };
      child.once('close', end).once('error', ({ message }) => {
        this.#errors = `Error: ${file}: ${message}`;
        end(null, null);
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Resolves when SUMO has accepted the connection. */
  async connect(msMax: number): Promise<Socket> {
    const tooLate = Date.now() + msMax;
    while (!this.#ending) {
      const socket = await connectTo(this.#port).catch(() => undefined);
      if (socket) return socket;
      if (Date.now() > tooLate) throw new SumoError(`SUMO does not listen after ${msMax} ms`);
      await wait(CONNECT_RETRY_MS);
    }
    throw new SumoError(endingText(this.#ending));
  }

  /** Why the connection ended, from the error output if the process ends in time. */
  async explainEnding(why: string): Promise<string> {
    await Promise.race([this.ended, patience(EXIT_MS_MAX)]);
    return this.#ending ? endingText(this.#ending) : why;
  }

  async kill(): Promise<void> {
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      if (this.#ending) return;
      this.#child.kill(signal);
      await Promise.race([this.ended, patience(EXIT_MS_MAX)]);
    }
    await this.ended;
  }
}

/** Options that this client needs, after those of the caller. */
const ownArguments = ({ args, program }: SumoOptions, port: number): string[] => [
  '--remote-port',
  `${port}`,
  '--num-clients',
  '1',
  '--no-step-log',
  'true',
  // Without its data folder SUMO would download the schemas, and reject every file where it cannot.
  ...(args.includes('--xml-validation') ? [] : ['--xml-validation', 'never']),
  // A scenario with `random` would have another seed in each run.
  ...(args.includes('--seed') ? ['--random', 'false'] : []),
  // A window is there to be watched; at full speed an hour would be over in a moment.
  ...(program === 'sumo-gui' ? ['--start', '--quit-on-end', '--delay', GUI_DELAY_MS] : []),
];

const endingText = ({ code, signal, errors }: Ending): string => {
  const how = signal ? `was ended by ${signal}` : `ended with code ${code}`;
  const [assertion] = errors.match(/^.*: Assertion .* failed.*/m) ?? [];
  if (assertion !== undefined) {
    return `SUMO ${how} at a fault of its own; try another --seed, or a newer SUMO:\n  ${assertion}`;
  }
  const lines = errors.split('\n').filter(Boolean);
  // The lines after an error that begin with a blank belong to it.
  const complaints = errors.match(/^Error.*(\n .*)*/gm)?.flatMap((one) => one.split('\n')) ?? [];
  const words = (complaints.length > 0 ? complaints : lines).slice(-10).join('\n  ');
  // Some options make SUMO write a file and end, such as `save-configuration`.
  const cause = words === '' && code === 0 ? '; an option of the scenario told it to' : '';
  return `SUMO ${how}${cause}${words && `:\n  ${words}`}`;
};

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
};
