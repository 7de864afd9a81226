/**
 * Remembers the hosts of a node's peers in a file next to its store. They serve as additional seed
 * peers, so that a district without multicast finds itself after a power cut even if no configured
 * seed returns. The file is only a hint: peers are authenticated as usual, and damaged lines are
 * ignored.
 */
import { readFile } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { replaceFile } from '../../platform/durable-file.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { parseSeed, SEEDS_MAX } from '../../transport/seed-peers/seed-peers.ts';
import { formatWriteError } from '../files/system-errors.ts';

export interface KnownPeers {
  /** Returns the configured seeds, followed by the most recently learned hosts. */
  seeds(): string[];
  record(event: BusEvent): void;
  /** Resolves when the file is up to date. */
  flush(): Promise<void>;
}

const isUsableHost = (host: string): boolean => {
  try {
    return isIPv4(parseSeed(host).host);
  } catch {
    return false;
  }
};

export const openKnownPeers = async (
  data: string,
  configured: readonly string[],
  report: (message: string) => void,
): Promise<KnownPeers> => {
  const file = join(data, 'PEERS');
  let stored = await readFile(file, 'utf8').catch(() => '');
  // Each line is `HOST NODE`, as in /etc/hosts. The newest comes first.
  let peers = stored
    .split('\n')
    .map((line) => line.trim().split(' '))
    .flatMap(([host = '', peer = '']) => (isUsableHost(host) ? [{ host, peer }] : []));
  let writing = Promise.resolve();
  const write = async () => {
    const text = peers.map(({ host, peer }) => `${host} ${peer}\n`).join('');
    if (text === stored) return;
    stored = text;
    await replaceFile(file, text).catch((error) =>
      report(`${formatWriteError(file, error)}; after a power cut, a seed peer must be running`),
    );
  };
  return {
    seeds: () =>
      [...new Set([...configured, ...peers.map(({ host }) => host)])].slice(0, SEEDS_MAX),
    record: (event) => {
      if (event.type !== 'membership.joined' || !isUsableHost(event.host)) return;
      const { host, peer } = event;
      if (peers.some((known) => known.peer === peer && known.host === host)) return;
      peers = [{ host, peer }, ...peers.filter((known) => known.peer !== peer)].slice(0, SEEDS_MAX);
      writing = writing.then(write);
    },
    flush: () => writing,
  };
};
