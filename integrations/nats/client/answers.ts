/**
 * One question over NATS and its answer, which may be larger than a message of the server: it is
 * compressed, and follows in parts.
 *
 * Where the district has keys, the answer shows that it comes from there and belongs to this
 * question. Otherwise a server on the way could say that lamps are dark which are not.
 */
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { errors, headers, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Keyring } from '../../../transport/keyring.ts';

/** The content of one message: half of what a server takes by default. */
const PART_BYTES = 500_000;
/** The largest answer, unpacked. */
const ANSWER_BYTES_MAX = 64_000_000;
/** Says that another part follows. */
const MORE = 'Greenwave-More';
const PROOF = 'Greenwave-Proof';

export type Vouching = Pick<Keyring, 'vouched' | 'hasVouched'> | undefined;

const wordOf = (id: string, bytes: Uint8Array): string =>
  `city.answer ${id} ${createHash('sha256').update(bytes).digest('base64url')}`;

/** Answers the question with this id. */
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

/** Why there is no answer. */
export class NoAnswerError extends OperatorError {
  /** Nobody is there who could answer, so it was known at once. */
  readonly isNobody: boolean;

  constructor(message: string, isNobody = false) {
    super(message);
    this.isNobody = isNobody;
  }
}

interface Asking {
  readonly subject: string;
  readonly limitMs: number;
  /** The answer has to come from a holder of these keys. */
  readonly keys: Vouching;
}

/** The answer as JSON. Throws a `NoAnswerError` if there is none within the limit. */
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
      'the answer is not from a holder of these keys: the district has others, or somebody on the way forges it',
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
  throw new NoAnswerError(`no answer came within ${limitMs / 1000} s`);
};

const contentOf = async (bytes: Uint8Array): Promise<unknown> => {
  try {
    const text = await promisify(gunzip)(bytes, { maxOutputLength: ANSWER_BYTES_MAX });
    return JSON.parse(text.toString());
  } catch (error) {
    throw new NoAnswerError(`the answer cannot be read: ${(error as Error).message}`);
  }
};
