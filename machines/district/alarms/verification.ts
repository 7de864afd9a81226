/** Raises the alarms about commands that a cabinet's verifier refuses, or whose key is revoked. */
import { formatLogCommand } from '../../../protocol/district/log/command-traits.ts';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { end } from '../../cluster/alarms/watcher.ts';
import { type Findings, raise, type Watcher } from './watcher.ts';

/** A node that catches up passes old states, whose commands no revocation lists. */
const ALARM_DELAY_MS = 1_000;

const describeRefusals = ({ refusedOrders, refused }: Findings): string | undefined => {
  const items = [
    ...refused.map((one) => (one === 'description' ? 'another description' : 'its retirement')),
    ...refusedOrders.map((order) => `the order ${formatOverride(order)}`),
  ];
  if (items.length === 0) return undefined;
  return (
    'no valid key has signed this, or it has already ended. Give the command that should apply, ' +
    `and revoke the leader's key if nobody gave this one: ${items.join('; ')}`
  );
};

const describeRevoked = ({ revoked }: Findings): string | undefined =>
  revoked.length === 0
    ? undefined
    : 'it is unsigned or its key is revoked, but it stays in force. Check it, then give it again, replace it or end it: ' +
      revoked.map(formatLogCommand).join('; ');

/** The state holds the latest findings until they are reported. */
export const verificationWatcher: Watcher<'verification', Findings | null> = {
  initial: null,
  on: {
    'verifier.judged': ({ findings }, _, pending) => ({
      state: findings,
      ...(!pending && { timeoutMs: ALARM_DELAY_MS }),
    }),
    timeout: (_, { intersection: about }, findings) => {
      if (!findings) return undefined;
      const [refused, revoked] = [describeRefusals(findings), describeRevoked(findings)];
      return {
        state: null,
        changes: [
          refused === undefined
            ? end('commandRefused', about)
            : raise('commandRefused', { about, cause: 'unverified', reason: refused }),
          revoked === undefined
            ? end('commandRevoked', about)
            : raise('commandRevoked', { about, cause: 'keyRevoked', reason: revoked }),
        ],
      };
    },
  },
};
