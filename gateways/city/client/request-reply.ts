/**
 * NATS request-reply with responses that may exceed the server's maximum payload. A response is
 * compressed and sent in chunks. If the district has keys, the last chunk carries the proofs of
 * `response-proof.ts`.
 */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import {
  errors,
  headers,
  type Msg,
  type MsgHdrs,
  type NatsConnection,
} from '@nats-io/transport-node';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { proveResponse, type Response, verifyResponse } from './response-proof.ts';

/** Maximum chunk size: half of the NATS server's default maximum payload. */
const CHUNK_BYTES = 500_000;
/** Maximum size of a response after decompression. */
const RESPONSE_BYTES_MAX = 64_000_000;
/**
 * How long to wait for another response after one that is not authentic. A revoked gateway may keep
 * answering, and must not displace a valid one.
 */
const OTHER_GATEWAY_WAIT_MS = 2_000;
/** How long to wait for a further gateway after each response to a request for all of them. */
const GATHER_MS = 500;
/** Header that indicates that another chunk follows. */
const MORE_HEADER = 'Greenwave-More';

/** Sends the response to the request with the given id. */
export const sendResponse = async (
  message: Msg,
  content: object,
  { id, keys }: { id: string; keys: Keyring | undefined },
): Promise<void> => {
  const bytes = await promisify(gzip)(JSON.stringify(content));
  let offset = 0;
  for (; bytes.length - offset > CHUNK_BYTES; offset += CHUNK_BYTES) {
    const head = headers();
    head.set(MORE_HEADER, '1');
    message.respond(bytes.subarray(offset, offset + CHUNK_BYTES), { headers: head });
  }
  const head = headers();
  for (const [name, proof] of keys ? proveResponse(keys, { id, bytes }) : []) head.set(name, proof);
  message.respond(bytes.subarray(offset), { headers: head });
};

/** Thrown when a request receives no valid response. */
export class NoResponseError extends OperatorError {
  /** True if NATS reported that there are no responders, so the request failed immediately. */
  readonly hasNoResponders: boolean;

  constructor(message: string, hasNoResponders = false) {
    super(message);
    this.hasNoResponders = hasNoResponders;
  }
}

interface RequestOptions {
  readonly subject: string;
  readonly limitMs: number;
  /** If set, the response must be authenticated with these keys. */
  readonly keys: Keyring | undefined;
  /** If true, the response must be signed by a gateway, and the shared MAC is not enough. */
  readonly requiresSignature?: boolean;
}

/**
 * Sends a request and returns the parsed JSON response. Throws `NoResponseError` if no valid
 * response arrives before the timeout.
 */
export const sendRequest = async (
  connection: NatsConnection,
  request: { readonly id: string },
  options: RequestOptions,
): Promise<unknown> => {
  const { subject, limitMs } = options;
  let problem: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let abandon = () => {};
  const abandoned = new Promise<undefined>((resolve) => {
    abandon = () => resolve(undefined);
  });
  const receiveAuthentic = async () => {
    const responses = await connection.requestMany(subject, JSON.stringify(request), {
      strategy: 'timer',
      maxWait: limitMs,
    });
    for await (const { bytes, head } of joinChunks(responses)) {
      problem = findProblem({ id: request.id, bytes }, head, options);
      if (problem === undefined) return bytes;
      timer ??= setTimeout(abandon, OTHER_GATEWAY_WAIT_MS);
    }
    return undefined;
  };
  const bytes = await Promise.race([receiveAuthentic(), abandoned])
    .catch((error: Error) => {
      throw toNoResponseError(error);
    })
    .finally(() => clearTimeout(timer));
  if (bytes) return decodeResponse(bytes);
  throw new NoResponseError(problem ?? describeTimeout(limitMs));
};

/**
 * Sends a request to all responders, and yields each valid response. Invalid ones are skipped, so
 * that one responder cannot hide another. Throws `NoResponseError` if nobody responds.
 */
export async function* gatherResponses(
  connection: NatsConnection,
  request: { readonly id: string },
  options: RequestOptions,
): AsyncGenerator<unknown> {
  const { subject, limitMs } = options;
  let hasResponse = false;
  try {
    const responses = await connection.requestMany(subject, JSON.stringify(request), {
      strategy: 'stall',
      stall: GATHER_MS,
      maxWait: limitMs,
    });
    for await (const { bytes, head } of joinChunks(responses)) {
      hasResponse = true;
      if (findProblem({ id: request.id, bytes }, head, options) !== undefined) continue;
      const content = await decodeResponse(bytes).catch(() => undefined);
      if (content !== undefined) yield content;
    }
  } catch (error) {
    throw toNoResponseError(error as Error);
  }
  if (!hasResponse) throw new NoResponseError(describeTimeout(limitMs));
}

const toNoResponseError = (error: Error) =>
  new NoResponseError(error.message, error instanceof errors.NoRespondersError);

const describeTimeout = (limitMs: number): string => `no response within ${limitMs / 1000} s`;

async function* joinChunks(messages: AsyncIterable<Msg>) {
  let chunks: Uint8Array[] = [];
  for await (const { data, headers: head } of messages) {
    chunks.push(data);
    if (head?.has(MORE_HEADER)) continue;
    yield { bytes: Buffer.concat(chunks), head };
    chunks = [];
  }
}

const findProblem = (
  response: Response,
  head: MsgHdrs | undefined,
  { keys, requiresSignature }: RequestOptions,
): string | undefined => {
  if (!keys) return undefined;
  const verdict = verifyResponse(keys, response, head);
  if ('problem' in verdict) return `the response failed authentication: ${verdict.problem}`;
  const isEnough = verdict.by === 'gateway' || !requiresSignature;
  return isEnough ? undefined : 'the response is not signed by a gateway';
};

const decodeResponse = async (bytes: Uint8Array): Promise<unknown> => {
  try {
    const text = await promisify(gunzip)(bytes, { maxOutputLength: RESPONSE_BYTES_MAX });
    return JSON.parse(text.toString());
  } catch (error) {
    throw new NoResponseError(`malformed response: ${(error as Error).message}`);
  }
};
