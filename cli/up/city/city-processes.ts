/**
 * The child processes and the temporary directory of `greenwave up --city`. None of them may
 * outlive this process, even if it is killed with SIGKILL:
 * - Greenwave commands exit when their IPC channel closes (`runtime/io/supervision.ts`).
 * - `nats-server` has no such feature, so a shell stops it when its standard input closes.
 * - Another shell removes the directory when this process and all children have closed a pipe.
 * - Windows ends the children itself, but the directory of a killed process remains there.
 *
 * Each child has its own process group. Otherwise Ctrl-C in the terminal would stop them all at
 * once, instead of in order.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { HAS_SIGNALS, WITHOUT_CTRL_C } from '../../../runtime/io/child-processes.ts';
import { startGreenwave } from '../../../runtime/io/process-io.ts';
import { supervisedEnvironment } from '../../../runtime/io/supervision.ts';
import { captureStderr, stopChild } from '../child-process.ts';

const REMOVE_AT_END_OF_INPUT = 'read -r _; rm -rf -- "$1"';
const SERVE_UNTIL_END_OF_INPUT =
  'exec 4<&0; (read -r _ <&4; kill $$) >/dev/null 2>&1 & exec nats-server -c "$1"';
const NATS_INFO_TAG = ' [INF] ';
const NATS_VERSION_MIN = { major: 2, minor: 9 };
const INSTALL_HINT =
  'Install it with "apt-get install nats-server" (Debian, Ubuntu) or "brew install nats-server", ' +
  'or download it from https://github.com/nats-io/nats-server/releases and add it to PATH';

/** Debian installs the server in /usr/sbin, which is not in the PATH of ordinary users. */
const natsEnvironment = (): NodeJS.ProcessEnv => ({
  ...process.env,
  PATH: [process.env['PATH'], '/usr/sbin'].filter(Boolean).join(delimiter),
});

/** Throws `OperatorError`, with installation instructions, unless a suitable server is found. */
export const requireNatsServer = (env = natsEnvironment()): void => {
  const { major, minor } = NATS_VERSION_MIN;
  const needs = `--city needs nats-server ${major}.${minor} or later`;
  const { error, stdout } = spawnSync('nats-server', ['--version'], { env, encoding: 'utf8' });
  if (error) throw new OperatorError(`${needs}, which was not found. ${INSTALL_HINT}`);
  const [version, foundMajor, foundMinor] = /(\d+)\.(\d+)\.\d+/.exec(stdout) ?? [];
  if (Number(foundMajor) < major || (Number(foundMajor) === major && Number(foundMinor) < minor))
    throw new OperatorError(`${needs}, but found ${version}. ${INSTALL_HINT}`);
};

export class CityProcesses {
  readonly folder = mkdtempSync(join(tmpdir(), 'greenwave-city-'));
  readonly #cleaner = HAS_SIGNALS
    ? spawn('/bin/sh', ['-c', REMOVE_AT_END_OF_INPUT, 'sh', this.folder], {
        stdio: ['pipe', 'ignore', 'ignore'],
        detached: true,
      })
    : undefined;
  readonly #stopping = new WeakSet<ChildProcess>();
  readonly #running = new Set<ChildProcess>();
  readonly #onFailure: (child: ChildProcess, message: string) => void;

  /** `onFailure` is called when a child exits unexpectedly, or with an error while it stops. */
  constructor(onFailure: (child: ChildProcess, message: string) => void) {
    this.#onFailure = onFailure;
  }

  startServer(name: string, config: string): ChildProcess {
    const [program, args] = HAS_SIGNALS
      ? ['/bin/sh', ['-c', SERVE_UNTIL_END_OF_INPUT, 'sh', config]]
      : ['nats-server', ['-c', config]];
    const child = spawn(program, args, {
      stdio: ['pipe', 'ignore', 'pipe', this.#cleaner?.stdin],
      env: natsEnvironment(),
      ...WITHOUT_CTRL_C,
    });
    // The server exits with code 1 on SIGTERM.
    return this.#watch(name, child, { stopCodes: [0, 1] });
  }

  /** Starts a Greenwave command, and passes each line of its standard output to `onLine`. */
  startCommand(name: string, args: readonly string[], onLine?: (text: string) => void) {
    const child = startGreenwave(args, {
      stdio: ['ignore', onLine ? 'pipe' : 'ignore', 'pipe', 'ipc', this.#cleaner?.stdin],
      // Event logs and crash reports are stored under XDG_STATE_HOME.
      env: {
        ...supervisedEnvironment(),
        XDG_STATE_HOME: join(this.folder, 'state'),
        FORCE_COLOR: '0',
      },
      ...WITHOUT_CTRL_C,
    });
    if (onLine && child.stdout) createInterface({ input: child.stdout }).on('line', onLine);
    return this.#watch(name, child, { stopCodes: [0] });
  }

  /** Stops those of `children` that are running, and kills them after `timeoutMs`. */
  async stop(children: Iterable<ChildProcess>, timeoutMs: number): Promise<void> {
    const running = [...children].filter((child) => this.#running.has(child));
    for (const child of running) this.#stopping.add(child);
    await Promise.all(running.map((child) => stopChild(child, timeoutMs)));
  }

  /** Stops all remaining children, and removes the directory. */
  async close(timeoutMs: number): Promise<void> {
    await this.stop(this.#running, timeoutMs);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    this.#cleaner?.stdin.destroy();
    this.#cleaner?.unref();
  }

  /** `stopCodes` are the exit codes that are normal after a request to stop. */
  #watch(name: string, child: ChildProcess, { stopCodes }: { stopCodes: number[] }): ChildProcess {
    this.#running.add(child);
    const stderrLines = captureStderr(child);
    child.on('close', (code, signal) => {
      this.#running.delete(child);
      if (
        this.#stopping.has(child) &&
        (code === null ? signal === 'SIGTERM' : stopCodes.includes(code))
      )
        return;
      const how = signal ? `was terminated by ${signal}` : `exited with code ${code}`;
      const problems = stderrLines.filter((text) => !text.includes(NATS_INFO_TAG));
      this.#onFailure(child, [`${name} ${how}`, ...problems].join('\n  '));
    });
    return child;
  }
}
