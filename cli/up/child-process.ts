/** The child processes of `greenwave up`: their arguments, their standard error and their end. */
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { cabinetSocket } from '../../cabinet/address.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { supervisedEnvironment } from '../../runtime/io/supervised.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { isPageWanted } from '../../visualizer/server/page-server.ts';
import { keyFileArguments } from '../options/options.ts';

/** Options of `greenwave up` that its nodes get unchanged. */
export interface NodeOptions extends KeyOptions {
  readonly interface: string;
  readonly ttl: number;
  readonly inspect?: string;
  readonly contents?: true;
  readonly crashes?: string;
  readonly json?: true;
  readonly page: boolean;
  readonly pagePort?: number;
}

export interface Place {
  readonly file: string;
  readonly district: District;
  /** The folder of all stores. */
  readonly data: string;
}

/** The arguments of `greenwave` for one node of the district. */
export const nodeArguments = (node: string, where: Place, options: NodeOptions): string[] => {
  const { file, district, data } = where;
  const intersection = district.intersections.find((one) => nodesOf(one).includes(node));
  const { interface: address, ttl, inspect, contents, insecure } = options;
  return [
    'node',
    file,
    node,
    '--json',
    '--interface',
    address,
    '--ttl',
    `${ttl}`,
    '--data',
    join(data, node),
    '--lamps',
    cabinetSocket(district, intersection?.id ?? ''),
    ...(inspect === undefined ? [] : ['--inspect', inspect]),
    // The page shows the contents of messages.
    ...(contents === true || isPageWanted(options) ? ['--contents'] : []),
    ...keyFileArguments(options),
    ...(insecure ? ['--insecure'] : []),
    ...crashArguments(options),
  ];
};

/** The folder for crash reports is passed on to every child. */
export const crashArguments = ({ crashes }: Pick<NodeOptions, 'crashes'>): string[] =>
  crashes === undefined ? [] : ['--crashes', crashes];

/** The arguments of `greenwave` for the lamp driver of the whole district. */
export const lampsArguments = ({ file, data }: Place, options: NodeOptions): string[] => [
  'lamps',
  file,
  '--latch',
  join(data, 'latches'),
  '--json',
  ...keyFileArguments(options),
  ...crashArguments(options),
];

/**
 * The environment of nodes and lamp driver. Only an inspector may have a certificate, and reading a
 * company's list of authorities would be a quarter of each start.
 */
export const childEnvironment = ({ inspect }: NodeOptions): NodeJS.ProcessEnv => ({
  ...supervisedEnvironment(),
  ...(inspect === undefined && { NODE_EXTRA_CA_CERTS: '' }),
});

/** How many lines of standard error are kept, to be shown when the process fails. */
const STDERR_LINES_MAX = 20;

/** How a process ended. */
export interface Ended {
  readonly name: string;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly complaints: readonly string[];
}

/** The last lines of the process's standard error. The list grows as they arrive. */
export const stderrOf = ({ stderr }: ChildProcess): readonly string[] => {
  const complaints: string[] = [];
  if (stderr) {
    createInterface({ input: stderr }).on('line', (text) => {
      complaints.push(text);
      if (complaints.length > STDERR_LINES_MAX) complaints.shift();
    });
  }
  return complaints;
};

/** Asks the process to stop, and kills it when it does not within the limit. */
export const stopChild = (child: ChildProcess | undefined, limitMs: number): Promise<void> =>
  new Promise((resolve) => {
    if (!child) return resolve();
    const limit = setTimeout(() => child.kill('SIGKILL'), limitMs);
    child.on('close', () => {
      clearTimeout(limit);
      resolve();
    });
    child.kill('SIGTERM');
  });

/** Stops all children when this process exits by itself, also at a second Ctrl-C. */
export const stopWithParent = (children: ReadonlyMap<string, ChildProcess>): void => {
  // Before other listeners, because one of them ends this process at once (`program.ts`).
  process.prependOnceListener('exit', () => {
    for (const child of children.values()) child.kill('SIGTERM');
  });
};
