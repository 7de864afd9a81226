/**
 * NATS request-reply with responses that may exceed the server's maximum payload. A response is
 * compressed and sent in chunks.
 *
 * If the district has keys, the response carries an authenticator that binds it to the district and
 * to the request. Without the authenticator, an intermediate server could falsify the status, for
 * example by reporting working lamps as dark.
 */
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { errors, headers, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Keyring } from '../../../transport/keyring.ts';

/** Maximum chunk size: half of the NATS server's default maximum payload. */
const PART_BYTES = 500_000;
/** Maximum size of a response after decompression. */
const ANSWER_BYTES_MAX = 64_000_000;
/** Header that indicates that another chunk follows. */
const MORE = 'Greenwave-More';
const PROOF = 'Greenwave-Proof';

export type Vouching = Pick<Keyring, 'vouched' | 'hasVouched'> | undefined;

const wordOf = (id: string, bytes: Uint8Array): string =>
  `city.answer ${id} ${createHash('sha256').update(bytes).digest('base64url')}`;

/** Sends the response to the request with the given id. */
export const answer = async (
  message: Msg,
  content: object,
  { id, keys }: { id: string; keys: Vouching },
): Promise<void> => {
  const bytes = await promisify(gzip)(JSON.stringify(content));
  let at = 0;
  for (; bytes.length - at > PART_BYTES; at += PART_BYTES) {
    const head = headers();
    head.set(MORE, '1');
    message.respond(bytes.subarray(at, at + PART_BYTES), { headers: head });
  }
  const head = headers();
  if (keys) head.set(PROOF, keys.vouched(wordOf(id, bytes)));
  message.respond(bytes.subarray(at), { headers: head });
};

/** A request received no usable response. */
export class NoAnswerError extends OperatorError {
  /** True if NATS reported that there are no responders, so the request failed immediately. */
  readonly isNobody: boolean;

  constructor(message: string, isNobody = false) {
    super(message);
    this.isNobody = isNobody;
  }
}

interface Asking {
  readonly subject: string;
  readonly limitMs: number;
  /** If set, the response must be authenticated with these keys. */
  readonly keys: Vouching;
}

/**
 * Sends a request and returns the parsed JSON response. Throws `NoResponseError` if no valid
 * response arrives before the timeout.
 */
export const ask = async (
  connection: NatsConnection,
  question: { readonly id: string },
  { subject, limitMs, keys }: Asking,
): Promise<unknown> => {
  const { bytes, proof } = await partsOf(connection, JSON.stringify(question), {
    subject,
    limitMs,
  }).catch((error: Error) => {
    if (error instanceof NoAnswerError) throw error;
    throw new NoAnswerError(error.message, error instanceof errors.NoRespondersError);
  });
  if (keys && !keys.hasVouched(wordOf(question.id, bytes), proof)) {
    throw new NoAnswerError(
      'the response failed authentication: either the district uses different keys, ' +
        'or the response was forged in transit',
    );
  }
  return contentOf(bytes);
};

const partsOf = async (
  connection: NatsConnection,
  question: string,
  { subject, limitMs }: Omit<Asking, 'keys'>,
): Promise<{ bytes: Uint8Array; proof: string }> => {
  const answers = await connection.requestMany(subject, question, {
    strategy: 'timer',
    maxWait: limitMs,
  });
  const parts: Uint8Array[] = [];
  for await (const { data, headers: head } of answers) {
    parts.push(data);
    if (!head?.has(MORE)) return { bytes: Buffer.concat(parts), proof: head?.get(PROOF) ?? '' };
  }
  throw new NoAnswerError(`no response within ${limitMs / 1000} s`);
};

const contentOf = async (bytes: Uint8Array): Promise<unknown> => {
  try {
    const text = await promisify(gunzip)(bytes, { maxOutputLength: ANSWER_BYTES_MAX });
    return JSON.parse(text.toString());
  } catch (error) {
    throw new NoAnswerError(`malformed response: ${(error as Error).message}`);
  }
};
