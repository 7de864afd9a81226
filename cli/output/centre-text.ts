/** Formats the log lines of `greenwave centre`. */

import { styleText } from 'node:util';
import type { CentreLine } from '../../gateways/city/centre/run-centre.ts';

/**
 * Replaces control characters, so that text from remote districts cannot inject terminal escape
 * sequences.
 */
const sanitise = (text: string): string => text.replaceAll(/\p{Cc}/gu, '�');

export const formatCentreLine = (line: CentreLine): string => {
  switch (line.kind) {
    case 'page':
      return `Web UI: ${styleText('underline', line.text)} (press Ctrl-C to stop)`;
    case 'server':
      return line.text;
    case 'district':
      return `discovered district ${styleText('bold', sanitise(line.name))}`;
    case 'refused':
      return styleText('yellow', sanitise(`rejected a message from ${line.name}: ${line.reason}`));
    case 'happening': {
      const { name, happening } = line;
      const { kind, text, node, sinceMs, by } = happening;
      const since = sinceMs === undefined ? '' : ` (since ${new Date(sinceMs).toISOString()})`;
      const author = by === undefined ? '' : `, by ${by}`;
      const source = node === undefined ? name : `${name} ${node}`;
      return `${styleText('bold', sanitise(source))} ${kind}: ${sanitise(text + author)}${since}`;
    }
  }
};
