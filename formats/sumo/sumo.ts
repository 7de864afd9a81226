/**
 * Starts a SUMO process and connects to it as its only TraCI client. With several clients, SUMO
 * exits when one is killed, and blocks all of them when one is unresponsive.
 *
 * Pending requests are rejected with the errors that SUMO prints, because the socket only reports
 * that it was closed.
 *
 * SUMO never outlives its client. It is stopped with a close command, then SIGTERM, then SIGKILL,
 * sent to its process id. It is killed when this process exits. If this process is killed, SUMO
 * exits because it loses the connection.
 *
 * SUMO listens on all interfaces of the host and has no option to restrict this. It stops listening
 * as soon as this client has connected.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { WITHOUT_CTRL_C } from '../../runtime/io/child-processes.ts';
import { SumoError } from './io/error.ts';
import { type Environment, findSumo, type SumoExecutable } from './io/executables.ts';
import { FolderLinks } from './io/folder-links.ts';
import { TraciClient } from './traci/client.ts';
import type { Version } from './traci/commands.ts';
import { TraciError } from './traci/error.ts';
import { connectTo, createSocketPipe } from './traci/socket.ts';
import { type SumoWarning, WarningCollector } from './warnings.ts';

export interface SumoOptions {
  /** SUMO's command-line arguments, such as `['-c', 'town.sumocfg', '--seed', '1']`. */
  readonly args: readonly string[];
  /** The environment of the SUMO process, which is also used to locate the executable. */
  readonly environment: Environment;
  /** The executable to run. Default: `sumo`, which has no GUI. */
  readonly program?: Extract<SumoExecutable, 'sumo' | 'sumo-gui'>;
  /** Timeout for SUMO to start listening. SUMO loads the scenario afterwards. */
  readonly listenMsMax?: number;
  readonly answerMsMax?: number;
  /** Timeout for SUMO to write its outputs and exit after the close command. */
  readonly closeMsMax?: number;
}

/** The exit status and error output of a SUMO process. */
export interface SumoExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The tail of the process's standard error. */
  readonly errors: string;
  readonly warnings: readonly SumoWarning[];
}

/** A running SUMO process and its TraCI client. */
export interface Sumo {
  readonly client: TraciClient;
  readonly pid: number;
  readonly version: Version;
  readonly ended: Promise<SumoExit>;
  /**
   * Closes the simulation and stops the process. Resolves once the process has exited; never
   * rejects.
   */
  close(): Promise<SumoExit>;
}

const LISTEN_MS_MAX = 10_000;
const CLOSE_MS_MAX = 30_000;
/** Interval between connection attempts. */
const CONNECT_RETRY_MS = 20;
/** Time to wait for the process to exit after a signal, or after its connection has closed. */
const EXIT_MS_MAX = 2000;
/**
 * Maximum number of ports to try, because another process may bind a free port before SUMO does.
 */
const PORT_ATTEMPTS_MAX = 3;
/** Delay that `sumo-gui` adds to each step. The user can change it in the GUI. */
const GUI_DELAY_MS = '50';
const STDERR_CHARACTERS_MAX = 16_384;

/** Starts SUMO and connects to it. On failure, stops the process and rejects with `SumoError`. */
export const startSumo = async (options: SumoOptions): Promise<Sumo> => {
  const file = findSumo(options.program ?? 'sumo', options.environment);
  for (let attempt = 1; ; attempt++) {
    const sumo = new SumoProcess(file, options, await findFreePort());
    try {
      return await handshake(sumo, options);
    } catch (error) {
      await sumo.kill();
      const { errors } = await sumo.ended;
      if (!/address already in use/i.test(errors) || attempt === PORT_ATTEMPTS_MAX)
        throw toSumoError(error);
    }
  }
};

/** Converts a `TraciError` to a `SumoError`. Other errors are returned unchanged. */
export const toSumoError = (error: unknown): unknown => {
  if (!(error instanceof TraciError)) return error;
  return new SumoError(error.fault === 'closed' ? error.message : `SUMO: ${error.message}`);
};

const handshake = async (sumoProcess: SumoProcess, options: SumoOptions): Promise<Sumo> => {
  const { closeMsMax = CLOSE_MS_MAX, answerMsMax } = options;
  const socket = await sumoProcess.connect(options.listenMsMax ?? LISTEN_MS_MAX);
  const client = new TraciClient({
    open: createSocketPipe(socket, (reason) => sumoProcess.explainDisconnect(reason)),
    ...(answerMsMax !== undefined && { answerMsMax }),
  });
  const version = await client.handshake();
  const close = async () => {
    const isClosing = await Promise.race([client.close(), timeout(closeMsMax)]);
    await Promise.race([sumoProcess.ended, timeout(isClosing ? closeMsMax : EXIT_MS_MAX)]);
    await sumoProcess.kill();
    return sumoProcess.ended;
  };
  return { client, pid: sumoProcess.pid, version, ended: sumoProcess.ended, close };
};

/** Resolves with false after `ms`, using a timer that does not keep the process alive. */
const timeout = (ms: number): Promise<false> => wait(ms, false, { ref: false });

class SumoProcess {
  readonly ended: Promise<SumoExit>;
  readonly #child: ChildProcess;
  readonly #port: number;
  #errors = '';
  readonly #warnings = new WarningCollector();
  #exit: SumoExit | undefined;

  constructor(file: string, options: SumoOptions, port: number) {
    this.#port = port;
    const links = new FolderLinks(options.args);
    const child = spawn(file, [...links.args, ...buildClientArguments(options, port)], {
      env: options.environment as NodeJS.ProcessEnv,
      stdio: ['ignore', 'ignore', 'pipe'],
      // SUMO must keep running until this process closes it.
      ...WITHOUT_CTRL_C,
      windowsHide: options.program !== 'sumo-gui',
    });
    this.#child = child;
    child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      const text = links.restorePaths(chunk);
      this.#errors = (this.#errors + text.replaceAll('\r', '')).slice(-STDERR_CHARACTERS_MAX);
      this.#warnings.write(text);
    });
    const killNow = () => {
      child.kill('SIGKILL');
      links.remove();
    };
    process.prependListener('exit', killNow);
    this.ended = new Promise((resolve) => {
      const end = (code: number | null, signal: NodeJS.Signals | null) => {
        process.off('exit', killNow);
        links.remove();
        this.#exit ??= { code, signal, errors: this.#errors, warnings: this.#warnings.list() };
        resolve(this.#exit);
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

  /**
   * Retries connecting until SUMO accepts. Rejects with `SumoError` on timeout or if SUMO exits.
   */
  async connect(msMax: number): Promise<Socket> {
    const deadlineMs = Date.now() + msMax;
    while (!this.#exit) {
      const socket = await connectTo(this.#port).catch(() => undefined);
      if (socket) return socket;
      if (Date.now() > deadlineMs)
        throw new SumoError(`SUMO did not start listening within ${msMax} ms`);
      await wait(CONNECT_RETRY_MS);
    }
    throw new SumoError(describeExit(this.#exit));
  }

  /**
   * Returns the reason why the connection closed. If SUMO exits before a timeout, the reason is
   * taken from its standard error.
   */
  async explainDisconnect(reason: string): Promise<string> {
    await Promise.race([this.ended, timeout(EXIT_MS_MAX)]);
    return this.#exit ? describeExit(this.#exit) : reason;
  }

  async kill(): Promise<void> {
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      if (this.#exit) return;
      this.#child.kill(signal);
      await Promise.race([this.ended, timeout(EXIT_MS_MAX)]);
    }
    await this.ended;
  }
}

/**
 * Returns the SUMO command-line options that this client needs. They are appended to the caller's
 * arguments.
 */
const buildClientArguments = ({ args, program }: SumoOptions, port: number): string[] => [
  '--remote-port',
  `${port}`,
  '--num-clients',
  '1',
  '--no-step-log',
  'true',
  // Without its data directory, SUMO would download the XML schemas, and reject every file when
  // offline.
  ...(args.includes('--xml-validation') ? [] : ['--xml-validation', 'never']),
  // Override the scenario's `random` option, which would make SUMO use a different seed in each
  // run.
  ...(args.includes('--seed') ? ['--random', 'false'] : []),
  // Slow the GUI down, because at full speed a simulated hour passes too quickly to watch.
  ...(program === 'sumo-gui' ? ['--start', '--quit-on-end', '--delay', GUI_DELAY_MS] : []),
];

const describeExit = ({ code, signal, errors }: SumoExit): string => {
  const status = signal ? `was terminated by ${signal}` : `exited with code ${code}`;
  const [assertion] = errors.match(/^.*: Assertion .* failed.*/m) ?? [];
  if (assertion !== undefined) {
    return `SUMO ${status} because of an internal error; try another --seed or a newer SUMO:\n  ${assertion}`;
  }
  const lines = errors.split('\n').filter(Boolean);
  // Indented lines after an error line are part of that error.
  const errorLines = errors.match(/^Error.*(\n .*)*/gm)?.flatMap((one) => one.split('\n')) ?? [];
  const details = (errorLines.length > 0 ? errorLines : lines).slice(-10).join('\n  ');
  // Some options, such as `save-configuration`, make SUMO write a file and exit.
  const cause =
    details === '' && code === 0 ? '; an option in the scenario made it exit early' : '';
  return `SUMO ${status}${cause}${details && `:\n  ${details}`}`;
};

const findFreePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
};
