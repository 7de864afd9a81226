/** Formats the log lines of `greenwave centre`. */

import pc from 'picocolors';
import type { CentreLine } from '../../integrations/nats/centre/run-centre.ts';

/**
 * Replaces control characters, so that text from remote districts cannot inject terminal escape
 * sequences.
 */
const plain = (text: string): string => text.replaceAll(/\p{Cc}/gu, '�');

export const centreText = (line: CentreLine): string => {
  switch (line.kind) {
    case 'page':
      return `Web UI: ${pc.underline(line.text)} (press Ctrl-C to stop)`;
    case 'server':
      return line.text;
    case 'district':
      return `discovered district ${pc.bold(plain(line.name))}`;
    case 'refused':
      return pc.yellow(plain(`rejected a message from ${line.name}: ${line.reason}`));
    case 'happening': {
      const { name, happening } = line;
      const { kind, text, node, sinceMs } = happening;
      const since = sinceMs === undefined ? '' : ` (since ${new Date(sinceMs).toISOString()})`;
      const who = node === undefined ? name : `${name} ${node}`;
      return `${pc.bold(plain(who))} ${kind}: ${plain(text)}${since}`;
    }
  }
};
