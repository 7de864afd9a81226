/** Tests that a command sent over NATS counts as refused only if no attempt can have taken effect. */
import { expect, test } from 'vitest';
import { sendCommand } from '../../../integrations/nats/client/command-sender.ts';
import { BusyError } from '../../../integrations/nats/client/gateway-client.ts';
import { NoResponseError } from '../../../integrations/nats/client/request-reply.ts';
import { OperatorError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';

const ERRORS = {
  'no nonce': new NoResponseError('no response'),
  'no response': new NoResponseError('no response'),
  busy: new BusyError('overloaded'),
  refusal: new OperatorError('rejected'),
  timeout: new UnknownOutcomeError('not committed in time'),
  commit: undefined,
};

test.concurrent.for<[(keyof typeof ERRORS)[], string]>([
  [['refusal'], 'refused'],
  [['timeout'], 'unknown'],
  [['no nonce', 'no nonce'], 'refused'],
  [['busy', 'busy'], 'refused'],
  [['no nonce', 'refusal'], 'refused'],
  [['no response', 'commit'], 'committed'],
  [['no response', 'refusal'], 'unknown'],
  [['no response', 'no nonce'], 'unknown'],
  [['no response', 'busy'], 'unknown'],
])('the attempts %j have the outcome %s', async ([attempts, expected]) => {
  const remaining = [...attempts];
  let attempt = remaining[0] ?? 'commit';
  const client = {
    fetchNonce: async () => {
      attempt = remaining.shift() ?? 'commit';
      if (attempt === 'no nonce') throw ERRORS[attempt];
      return { number: 'n', gateway: 'g', reportsOutcomes: true };
    },
    sendOrder: async () => {
      if (ERRORS[attempt]) throw ERRORS[attempt];
      return { index: 1, term: 1 };
    },
  };
  const command = { kind: 'order.give', intersection: 'x1', order: 'dark' } as const;
  const outcome = await sendCommand(client, command, () => remaining.length === 0).then(
    () => 'committed',
    (error) => (error instanceof UnknownOutcomeError ? 'unknown' : 'refused'),
  );
  expect([outcome, remaining]).toEqual([expected, []]);
});
