/** Formats the log lines of `greenwave centre`. */

import pc from 'picocolors';
import type { CentreLine } from '../../integrations/nats/centre/run-centre.ts';

/** What others wrote cannot command the terminal. */
const plain = (text: string): string => text.replaceAll(/\p{Cc}/gu, '�');

export const centreText = (line: CentreLine): string => {
  switch (line.kind) {
    case 'page':
      return `The page: ${pc.underline(line.text)} (Ctrl-C ends this)`;
    case 'server':
      return line.text;
    case 'district':
      return `${pc.bold(plain(line.name))} is there`;
    case 'refused':
      return pc.yellow(plain(`refused from ${line.name}: ${line.reason}`));
    case 'happening': {
      const { name, happening } = line;
      const { kind, text, node, sinceMs } = happening;
      const since = sinceMs === undefined ? '' : ` (since ${new Date(sinceMs).toISOString()})`;
      const who = node === undefined ? name : `${name} ${node}`;
      return `${pc.bold(plain(who))} ${kind}: ${plain(text)}${since}`;
    }
  }
};
