/** A gateway tells a remote client how its command has failed, without relying on the wording. */
import { expect, test } from 'vitest';
import { CommandExecutor } from '../../../gateways/city/gateway/command-executor.ts';
import { RefusalError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';

test.each([
  [new RefusalError('no', 'ordersChanged'), { refusal: 'no', code: 'ordersChanged' }],
  [new RefusalError('no'), { refusal: 'no' }],
  [new UnknownOutcomeError('late'), { refusal: 'late', isUnknown: true }],
])('%s is answered with %j', async (error, reply) => {
  const client = { commit: () => Promise.reject(error), acknowledge: () => {} };
  const command = { kind: 'order.end', intersection: 'x1' } as const;
  expect(await new CommandExecutor().execute(command, {}, client)).toStrictEqual(reply);
});
