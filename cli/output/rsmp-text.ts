/** Formats the RSMP messages that `greenwave rsmp-supervisor` receives. */
import type { Told } from '../../integrations/rsmp/session/supervisor.ts';

const BITS = [
  'manual control',
  'no communication',
  'failure',
  'priority 2 alarm',
  'priority 3 alarm',
  'in use',
  'dark',
  'not connected',
];

export const siteMessageText = (site: string, message: Told): string => {
  const at = message.cId === site ? site : `${site} ${message.cId}`;
  switch (message.type) {
    case 'AggregatedStatus':
      return `${at}: ${BITS.filter((_, k) => message.se[k]).join(', ') || 'no state'}`;
    case 'Alarm':
      return `${at}: alarm ${message.aCId} ${message.aS ?? message.aSp}`;
    case 'CommandResponse':
      return `${at}: ${itemsText(message.rvs.map(({ cCI, n, v }) => ({ code: cCI, n, value: v })))}`;
    default:
      return `${at}: ${itemsText(message.sS.map(({ sCI, n, s }) => ({ code: sCI, n, value: s })))}`;
  }
};

interface Item {
  readonly code: string;
  readonly n: string;
  readonly value: unknown;
}

const itemsText = (items: readonly Item[]): string =>
  items
    // Omit security codes from the output.
    .filter(({ n }) => !/securityCode/i.test(n))
    .map(({ code, n, value }, k) => {
      const name = code === items[k - 1]?.code ? n : `${code} ${n}`;
      return `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`;
    })
    .join(', ');
