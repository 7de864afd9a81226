/**
 * Creates NATS servers from the configuration files in docs/city.md, substituting the ports and
 * directories of a test.
 */
import { mkdirSync } from 'node:fs';
import { NatsServer } from '../../../tools/bench/city/nats-server.ts';
import type { Sandbox } from '../processes.ts';

interface ServerOptions {
  readonly port: number;
  /** The port on which the central server accepts connections from the districts' leaf servers. */
  readonly leafPort: number;
  /**
   * Additional substitutions in the configuration file, as pairs of search text and replacement.
   */
  readonly changes?: readonly (readonly [string, string])[];
}

export const createDocumentedServer = (
  sandbox: Sandbox,
  settings: string,
  { port, leafPort, changes = [] }: ServerOptions,
): NatsServer => {
  const folder = sandbox.path(`nats-${port}`);
  mkdirSync(folder);
  const all = [
    ['127.0.0.1:4222', `127.0.0.1:${port}`],
    ['0.0.0.0:7422', `127.0.0.1:${leafPort}`],
    ['centre.example:7422', `127.0.0.1:${leafPort}`],
    ['/var/lib/nats', folder],
    ...changes,
  ] as const;
  const text = all.reduce((now, [from, to]) => now.replaceAll(from, to), settings);
  return new NatsServer(port, folder, text);
};
