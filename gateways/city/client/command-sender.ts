/**
 * Sends one operator command through a gateway, and determines its outcome. The command counts as
 * refused only if no attempt can have taken effect. After an attempt without a response, the outcome
 * is committed or unknown, whatever later attempts return.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { OperatorError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';
import type { RemoteCommand } from '../order-authoriser.ts';
import type { GatewayResponses } from '../queries.ts';
import { BusyError, type GatewayClient } from './gateway-client.ts';
import { NoResponseError } from './request-reply.ts';

const RETRY_DELAY_MS = 500;
/**
 * No attempt starts later than this after the first. A command that may have arrived gets longer,
 * so that it is retried once after the timeout of its first attempt.
 */
const UNSENT_RETRY_MS = 15_000;
const IN_DOUBT_RETRY_MS = 35_000;

type Sender = Pick<GatewayClient, 'fetchNonce' | 'sendOrder'>;

/**
 * Throws `UnknownOutcomeError` if the command may still take effect, and `OperatorError` if it never
 * will. Attempts stop when `isAbandoned` returns true. The command must be idempotent or have a
 * request id.
 */
export const sendCommand = async (
  client: Sender,
  command: RemoteCommand,
  isAbandoned: () => boolean,
): Promise<GatewayResponses['order']> => {
  const startMs = performance.now();
  let isInDoubt = false;
  for (;;) {
    let isSent = false;
    try {
      const nonce = await client.fetchNonce();
      if (isAbandoned()) throw new OperatorError('the command has ended');
      isSent = true;
      return await client.sendOrder(command, nonce);
    } catch (error) {
      if (!(error instanceof OperatorError) || error instanceof UnknownOutcomeError) throw error;
      const isUnanswered = error instanceof NoResponseError;
      isInDoubt ||= isSent && isUnanswered;
      const isTransient = isUnanswered || error instanceof BusyError;
      const isLate =
        performance.now() - startMs > (isInDoubt ? IN_DOUBT_RETRY_MS : UNSENT_RETRY_MS);
      if (isTransient && !isLate && !isAbandoned()) await wait(RETRY_DELAY_MS);
      else if (isInDoubt) throw createUnknownOutcomeError(error.message);
      else if (isTransient) throw new OperatorError(`the command was not sent: ${error.message}`);
      else throw error;
    }
  }
};

export const createUnknownOutcomeError = (reason: string): UnknownOutcomeError =>
  new UnknownOutcomeError(
    `the gateway did not confirm the command (${reason}), but it may still take effect. When the ` +
      'gateway responds again, look for the command in `greenwave history`',
  );
