/** Formats the result of `greenwave clear`. */

import {
  describeRemedy,
  describeStartupStatus,
  isWaiting,
  mayHaveLostOrder,
} from '../../protocol/district/status/startup-status.ts';
import type { ClearResult } from '../../runtime/district/operator/clear-latch.ts';
import type { EndWaitResult } from '../../runtime/district/operator/end-wait.ts';

const formatLatch = ({
  intersection,
  isRunning,
  reason,
  isCleared,
  refused,
}: ClearResult): string => {
  const latchLines = reason === null ? [] : [`${intersection} was latched to flashing: ${reason}`];
  if (refused !== undefined)
    return [...latchLines, `The latch was not cleared: ${refused}`].join('\n');
  if (!isCleared) return `${intersection} is not latched: nothing to clear.`;
  const outcome = isRunning
    ? 'Cleared: the intersection shows steady red, then resumes normal control.'
    : 'Cleared: no lamp driver is running; the next one will start with steady red.';
  return [...latchLines, outcome].join('\n');
};

interface LocalWait {
  /** Set if the cabinet's node waits with this status. */
  readonly startup?: string;
  readonly awaitsAddress?: boolean;
}

const NO_ADDRESS = 'its host lacks the address of --interface';

const describeLocalWait = (id: string, { startup = '', awaitsAddress }: LocalWait): string[] => {
  if (isWaiting(startup)) {
    const cause = mayHaveLostOrder(startup) ? 'it may have lost an order' : 'its node waits';
    return [
      `${id} still shows no green, because ${cause}: ${describeStartupStatus(startup)}.`,
      ...(awaitsAddress ? [`No peer can reach it, because ${NO_ADDRESS}.`] : []),
      `To end the wait, ${describeRemedy(startup, id)}.`,
    ];
  }
  if (!awaitsAddress) return [];
  return [
    `${id} still shows no green, because ${NO_ADDRESS}, so it cannot ask its district for orders.`,
    'If the link cannot be repaired, see --accept-lost-orders in greenwave clear --help.',
  ];
};

export const formatClearResult = (result: ClearResult & LocalWait): string =>
  [formatLatch(result), ...describeLocalWait(result.intersection, result)].join('\n');

const formatStatus = (status: string): string => `${status} (${describeStartupStatus(status)})`;

export const formatEndWaitResult = (result: EndWaitResult): string => {
  const { intersection, node, before, startup, isCleared, refused, awaitedAddress } = result;
  const status = `The start-up status of ${node} is ${formatStatus(startup)}.`;
  if (refused !== undefined) return `${status}\nThe wait was not ended: ${refused}`;
  const remaining = isWaiting(startup)
    ? [
        `${intersection} still shows no green. To end that wait, ${describeRemedy(startup, intersection)}.`,
      ]
    : [];
  if (!isCleared)
    return [
      status,
      `${intersection} knows of no lost order: nothing to accept.`,
      ...remaining,
    ].join('\n');
  return [
    `${node} was waiting with the status ${formatStatus(before)}${awaitedAddress ? `, and ${NO_ADDRESS}` : ''}.`,
    `WARNING: ${intersection} may have lost a flash or dark order, and will not follow it. Give any such order again.`,
    status,
    ...remaining,
  ].join('\n');
};
