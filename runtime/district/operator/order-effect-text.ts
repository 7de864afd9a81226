/** Words the effect of an override, for the command line and the web UI. */
import { formatDuration } from '../../durations.ts';
import { isForcing } from './order-commands.ts';
import type { OrderResult, PendingReason } from './order-submission.ts';

const PENDING_TEXTS: Readonly<Record<PendingReason, (intersection: string) => string>> = {
  absent: (id) => `a node of ${id} is absent. The command takes effect when the node returns`,
  silent: (id) => `${id} has not confirmed it, and may not have received it; check it on site`,
  waiting: (id) => `${id} follows the command once its wait at start-up has ended`,
  lamps: () => 'the lamps do not show it yet',
  suspended: () => 'a timed order has suspended it, and it returns when that order expires',
  ended: () => 'it expired or was replaced before the lamps showed it',
  store: () => 'the lamps show it now',
};

const describeUnstored = ({ intersection, unstoredAt }: OrderResult): string =>
  unstoredAt === undefined
    ? ''
    : `. It is not in the store of ${unstoredAt.join(', ')}, so after a power cut ${intersection} ` +
      'could show green until it reaches its district. Free up space or repair that disk: the ' +
      'node then stores the override, and its alarm storeFailed ends. If it has no such alarm, ' +
      'restart it with --data on a persistent disk';

/** Says when an override took effect, or why it has not. */
export const describeOrderEffect = (result: OrderResult): string => {
  const { intersection, outcome, knownMs, lampsMs, reason = 'silent' } = result;
  if (outcome === 'pending') return PENDING_TEXTS[reason](intersection) + describeUnstored(result);
  return isForcing(result) || result.order === 'fixed'
    ? `received after ${formatDuration(knownMs ?? 0)}`
    : `shown after ${formatDuration(lampsMs ?? 0)}`;
};

export const formatOrderEffect = (result: OrderResult): string => {
  const label = result.reason === 'ended' ? 'Not shown: ' : 'Pending: ';
  return `${result.intersection}: ${result.outcome === 'pending' ? label : ''}${describeOrderEffect(result)}`;
};

export const formatOrderInForce = (results: readonly OrderResult[]): string | undefined =>
  results.some(({ outcome, reason }) => outcome === 'pending' && reason !== 'ended')
    ? 'The command stays in force, and takes effect as soon as nothing stands in its way.'
    : undefined;
