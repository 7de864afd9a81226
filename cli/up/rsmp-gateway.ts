/**
 * Runs the RSMP gateway that `greenwave up --supervisor` starts alongside the district. This
 * gateway is read-only. To accept commands from a supervisor, run `greenwave rsmp` separately.
 */
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { startGreenwave } from '../../runtime/io/process-io.ts';
import { supervisedEnvironment } from '../../runtime/io/supervision.ts';
import { keyFileArguments, networkArguments } from '../options/options.ts';
import type { SocketAddress } from '../options/rsmp-options.ts';
import { captureStderr, type DistrictFiles, type NodeOptions, stopChild } from './child-process.ts';

/**
 * Delay before restarting a gateway process that has exited. A running gateway reconnects by
 * itself.
 */
const RESTART_DELAY_MS = 10_000;
const STOP_TIMEOUT_MS = 4_000;

export interface GatewayOptions
  extends Pick<NodeOptions, 'interface' | 'peers' | 'keyFile' | 'insecure'> {
  /** The addresses of the RSMP supervisors, the primary one first. */
  readonly supervisor: readonly SocketAddress[];
}

type Files = Pick<DistrictFiles, 'file' | 'data'>;

const formatHostPort = ({ host, port }: SocketAddress): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

const gatewayArguments = ({ file, data }: Files, options: GatewayOptions): string[] => [
  'rsmp',
  file,
  '--state',
  join(data, 'rsmp-state'),
  ...options.supervisor.flatMap((address) => ['--supervisor', formatHostPort(address)]),
  ...networkArguments(options),
  ...keyFileArguments(options),
  ...(options.insecure ? ['--insecure'] : []),
];

export class RsmpGateway {
  readonly #args: readonly string[];
  readonly #onExit: (message: string) => void;
  #child: ChildProcess | undefined;
  #restartTimer: NodeJS.Timeout | undefined;
  #isStopping = false;

  /**
   * Starts the gateway process. `onExit` is called with the reason whenever it exits unexpectedly;
   * the district keeps running.
   */
  constructor(files: Files, options: GatewayOptions, onExit: (message: string) => void) {
    this.#args = gatewayArguments(files, options);
    this.#onExit = onExit;
    this.#start();
  }

  #start(): void {
    const child = startGreenwave(this.#args, {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      env: supervisedEnvironment(),
    });
    this.#child = child;
    const stderrLines = captureStderr(child);
    child.on('close', () => {
      this.#child = undefined;
      if (this.#isStopping) return;
      this.#onExit(['the RSMP gateway exited', ...stderrLines].join('\n  '));
      this.#restartTimer = setTimeout(() => this.#start(), RESTART_DELAY_MS);
    });
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    await stopChild(this.#child, STOP_TIMEOUT_MS);
  }
}
