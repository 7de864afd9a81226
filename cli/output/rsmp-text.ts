/** Formats the RSMP messages that `greenwave rsmp-supervisor` receives. */
import type { SiteReport } from '../../gateways/rsmp/session/supervisor.ts';

const STATUS_BIT_LABELS = [
  'manual control',
  'no communication',
  'failure',
  'priority 2 alarm',
  'priority 3 alarm',
  'in use',
  'dark',
  'not connected',
];

export const formatSiteMessage = (site: string, message: SiteReport): string => {
  const source = message.cId === site ? site : `${site} ${message.cId}`;
  switch (message.type) {
    case 'AggregatedStatus':
      return `${source}: ${STATUS_BIT_LABELS.filter((_, k) => /^true$/i.test(`${message.se[k]}`)).join(', ') || 'no state'}`;
    case 'Alarm':
      return `${source}: alarm ${message.aCId} ${message.aS ?? message.aSp}`;
    case 'CommandResponse':
      return `${source}: ${formatItems(message.rvs.map(({ cCI, n, v }) => ({ code: cCI, n, value: v })))}`;
    default:
      return `${source}: ${formatItems(message.sS.map(({ sCI, n, s }) => ({ code: sCI, n, value: s })))}`;
  }
};

interface Item {
  readonly code: string;
  readonly n: string;
  readonly value: unknown;
}

const formatItems = (items: readonly Item[]): string =>
  items
    // Omit security codes from the output.
    .filter(({ n }) => !/securityCode/i.test(n))
    .map(({ code, n, value }, k) => {
      const name = code === items[k - 1]?.code ? n : `${code} ${n}`;
      return `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`;
    })
    .join(', ');
