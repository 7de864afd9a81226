/** Tests that a command sent over NATS counts as refused only if no attempt can have taken effect. */
import { expect, test, vi } from 'vitest';
import { sendCommand } from '../../../gateways/city/client/command-sender.ts';
import { BusyError } from '../../../gateways/city/client/gateway-client.ts';
import { NoResponseError } from '../../../gateways/city/client/request-reply.ts';
import { OperatorError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';

const NONCE = { number: 'n', gateway: 'g' };
const COMMAND = { kind: 'order.give', intersection: 'x1', order: 'dark' } as const;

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
  const client = {
    fetchNonce: async () => {
      if (remaining[0] !== 'no nonce') return NONCE;
      remaining.shift();
      throw ERRORS['no nonce'];
    },
    sendOrder: async () => {
      const attempt = remaining.shift() ?? 'commit';
      if (ERRORS[attempt]) throw ERRORS[attempt];
      return { index: 1, term: 1 };
    },
  };
  const outcome = await sendCommand(client, COMMAND, () => remaining.length === 0).then(
    () => 'committed',
    (error) => (error instanceof UnknownOutcomeError ? 'unknown' : 'refused'),
  );
  expect([outcome, remaining]).toEqual([expected, []]);
});

test('a command that is abandoned while it fetches its nonce is not sent', async () => {
  let isAbandoned = false;
  const fetchNonce = async () => {
    isAbandoned = true;
    return NONCE;
  };
  const sendOrder = vi.fn(async () => ({ index: 1, term: 1 }));
  const sending = sendCommand({ fetchNonce, sendOrder }, COMMAND, () => isAbandoned);
  await expect(sending).rejects.toThrow('the command has ended');
  expect(sendOrder).not.toHaveBeenCalled();
});
