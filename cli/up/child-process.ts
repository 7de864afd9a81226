/**
 * Helpers for the child processes of `greenwave up`: arguments, capture of standard error, and
 * shutdown.
 */
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { cabinetSocket } from '../../cabinet/host/address.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { requestStop } from '../../runtime/io/child-processes.ts';
import { supervisedEnvironment } from '../../runtime/io/supervision.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import { isWebUiEnabled } from '../../visualizer/server/page-server.ts';
import { keyFileArguments, networkArguments } from '../options/options.ts';
import { NO_TIMING_WARNINGS } from '../options/timing-warnings.ts';
import { selectNodeKey } from './node-keys.ts';

/** Options of `greenwave up` that are passed through to its nodes. */
export interface NodeOptions extends KeyOptions, NetworkOptions {
  /** The directory of the boards' key files. Undefined if all nodes share `keyFile`. */
  readonly boardKeys?: string | undefined;
  readonly ttl: number;
  readonly inspect?: string;
  readonly contents?: true;
  readonly crashes?: string;
  readonly json?: true;
  readonly ui: boolean;
  readonly pagePort?: number;
}

export interface DistrictFiles {
  readonly file: string;
  readonly district: District;
  /** Parent directory of the data directories of all nodes. */
  readonly data: string;
}

/** Returns the `greenwave` arguments that start one node of the district. */
export const nodeArguments = (
  node: string,
  files: DistrictFiles,
  options: NodeOptions,
): string[] => {
  const { file, district, data } = files;
  const intersection = district.intersections.find((one) => nodesOf(one).includes(node));
  const { ttl, inspect, contents, insecure } = options;
  return [
    'node',
    file,
    node,
    '--json',
    ...networkArguments(options),
    '--ttl',
    `${ttl}`,
    '--data',
    join(data, node),
    '--lamps',
    cabinetSocket(district, intersection?.id ?? ''),
    ...(inspect === undefined ? [] : ['--inspect', inspect]),
    // Record message payloads in the journal if the web UI is served, because it displays them.
    ...(contents === true || isWebUiEnabled(options) ? ['--contents'] : []),
    ...keyFileArguments(selectNodeKey(node, options)),
    ...(insecure ? ['--insecure'] : []),
    ...crashArguments(options),
    ...NO_TIMING_WARNINGS,
  ];
};

/** Returns the arguments that pass the crash report directory on to a child process. */
export const crashArguments = ({ crashes }: Pick<NodeOptions, 'crashes'>): string[] =>
  crashes === undefined ? [] : ['--crashes', crashes];

/** Returns the `greenwave` arguments that start the lamp driver for the whole district. */
export const lampsArguments = ({ file, data }: DistrictFiles, options: NodeOptions): string[] => [
  'lamps',
  file,
  '--latch',
  join(data, 'latches'),
  '--json',
  ...keyFileArguments(options),
  ...crashArguments(options),
  ...NO_TIMING_WARNINGS,
];

/**
 * Returns the environment for the nodes and the lamp driver. Clears `NODE_EXTRA_CA_CERTS` unless an
 * inspector is used: no other connection uses TLS, and loading a corporate CA bundle takes a
 * quarter of the startup time.
 */
export const childEnvironment = ({ inspect }: NodeOptions): NodeJS.ProcessEnv => ({
  ...supervisedEnvironment(),
  ...(inspect === undefined && { NODE_EXTRA_CA_CERTS: '' }),
});

/** Number of standard error lines that are retained for display if the process fails. */
const STDERR_LINES_MAX = 20;

/** The exit status of a child process, with the last lines of its standard error. */
export interface ChildExit {
  readonly name: string;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stderrLines: readonly string[];
}

/** A process that is still loading has no handlers for these signals yet. */
const STOP_REQUESTS: readonly ChildExit['signal'][] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** True if the process has ended because it was asked to. */
export const isGracefulExit = ({ code, signal }: ChildExit): boolean =>
  code === 0 || STOP_REQUESTS.includes(signal);

/**
 * Captures the last lines of a child's standard error. The returned array is updated as lines
 * arrive.
 */
export const captureStderr = ({ stderr }: ChildProcess): readonly string[] => {
  const lines: string[] = [];
  if (stderr) {
    createInterface({ input: stderr }).on('line', (text) => {
      lines.push(text);
      if (lines.length > STDERR_LINES_MAX) lines.shift();
    });
  }
  return lines;
};

/** Asks the child to stop, and kills it if it has not exited within `timeoutMs`. */
export const stopChild = (child: ChildProcess | undefined, timeoutMs: number): Promise<void> =>
  new Promise((resolve) => {
    if (!child) return resolve();
    const timeout = setTimeout(() => {
      child.kill('SIGKILL');
      // A process that the child started may keep these open, which would prevent `close`.
      child.stdout?.destroy();
      child.stderr?.destroy();
    }, timeoutMs);
    child.on('close', () => {
      clearTimeout(timeout);
      resolve();
    });
    requestStop(child);
  });

/** Asks all children to stop when this process exits, including after an error. */
export const stopWithParent = (children: ReadonlyMap<string, ChildProcess>): void => {
  // Prepend this listener, because the `exit` listener in `program.ts` terminates the process
  // immediately.
  process.prependOnceListener('exit', () => {
    for (const child of children.values()) requestStop(child);
  });
};
