/** The sockets of live feeds. Their names have a mark, so that they can be listed. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { statusSocket } from '../../../cabinet/host/address.ts';
import { hasSocketFiles, listSecretPipes } from '../../../platform/local-socket.ts';
import { discoveryDefault } from '../../../protocol/cluster/timing.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';

/** As long as `.sock`, so that the path stays within the limit of a socket. */
const SUFFIX = '.feed';

export const feedSocket = (district: Pick<District, 'name' | 'discovery'>, node: string): string =>
  `${statusSocket(district, node).replace(/\.sock$/, '')}${SUFFIX}`;

const listSockets = (): string[] => {
  if (!hasSocketFiles()) return listSecretPipes();
  const folder = dirname(feedSocket({ name: '', discovery: discoveryDefault }, ''));
  return readdirSync(folder).map((name) => join(folder, name));
};

/** Lists the feed sockets of this user's nodes, including those that killed nodes have left. */
export const listFeedSockets = (): string[] => {
  try {
    return listSockets().filter((path) => path.endsWith(SUFFIX));
  } catch {
    // No node has created the directory yet.
    return [];
  }
};
