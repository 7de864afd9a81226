/**
 * Compares the responses of the node under test with those of the reference node, allowing the
 * variations that the protocol permits. An acknowledgement may carry a lower index than the
 * reference node's, but must cover all entries of the message that it acknowledges. The index in the
 * response to a probe may be lower too, or absent. A node that has just requested missing
 * entries does not have to request them again.
 */

import type { Only } from '../../protocol/cluster/event.ts';
import { omit } from '../../protocol/collections.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Message, MessageType } from '../../protocol/district/events/messages.ts';
import type { Send } from '../../protocol/district/events/requests.ts';
import type { ReceivedMessage } from './recorder.ts';

/** Message types that a node sends only in response to another message. */
const RESPONSE_TYPES: ReadonlySet<MessageType> = new Set<MessageType>([
  ...(['election.lean', 'election.vote', 'replica.ack', 'replica.nack', 'lease.grant'] as const),
  ...(['detector.alive', 'detector.vouch'] as const),
]);

/**
 * True if the message is a response. A probe counts as a response only if the node sends it on
 * behalf of another node (an indirect probe).
 */
export const isResponse = (message: { readonly type: MessageType; readonly for?: unknown }) =>
  RESPONSE_TYPES.has(message.type) ||
  (message.type === 'detector.probe' && message.for !== undefined);

/** A request sent to the node under test, with the expected and the received responses. */
export interface Exchange {
  readonly request: Message;
  readonly expected: readonly Send[];
  readonly received: readonly ReceivedMessage[];
  /**
   * True if the node has requested missing entries recently, so its rate limit may suppress another
   * request.
   */
  readonly hasJustRequestedEntries: boolean;
}

/**
 * Describes how the received responses differ from the expected ones. Returns undefined if they
 * match.
 */
export const describeMismatch = (exchange: Exchange): string | undefined => {
  const { request, expected, received } = exchange;
  const unexpected = received.filter(
    (actual) => !expected.some((send) => matches(send, actual, request)),
  );
  if (hasRequiredResponses(exchange) && unexpected.length === 0) return undefined;
  const expectedTexts = expected.map(
    ({ to, message }) => `${formatMessage(message)} to ${formatRecipient(to)}`,
  );
  const actualTexts = received.map(
    ({ message, peer }) => `${formatMessage(stripHeader(message))} to ${peer.id}`,
  );
  const actual = actualTexts.length > 0 ? actualTexts.join(', ') : 'nothing';
  const expectedText = expectedTexts.length > 0 ? expectedTexts.join(', ') : 'nothing';
  return `in response to ${formatMessage(request)}, the node sent ${actual}; expected ${expectedText}`;
};

/** True if every expected response has arrived. */
export const hasAllResponses = (exchange: Exchange): boolean =>
  exchange.expected.every((send) =>
    exchange.received.some((actual) => matches(send, actual, exchange.request)),
  );

/** Like `hasAllResponses`, but does not require a request that the rate limit may suppress. */
export const hasRequiredResponses = (exchange: Exchange): boolean => {
  const isRequired = ({ message }: Send) =>
    message.type !== 'replica.nack' || !exchange.hasJustRequestedEntries;
  return hasAllResponses({ ...exchange, expected: exchange.expected.filter(isRequired) });
};

const matches = ({ to, message }: Send, actual: ReceivedMessage, request: Message): boolean => {
  if (to !== actual.peer.id || message.type !== actual.message.type) return false;
  const fields = stripHeader(actual.message);
  if (fields.type === 'detector.alive' && message.type === 'detector.alive')
    return fields.for === message.for && (fields.index ?? 0) <= (message.index ?? 0);
  const isSame = canonicalJson(fields) === canonicalJson(message);
  if (message.type !== 'replica.ack' && message.type !== 'replica.nack') return isSame;
  const { index } = fields as Only<Message, 'replica.ack' | 'replica.nack'>;
  if (canonicalJson({ ...fields, index: message.index }) !== canonicalJson(message)) return false;
  if (message.type === 'replica.ack')
    return index >= minAckIndex(request) && index <= message.index;
  // A node that lost earlier messages may have a lower match index than the reference node.
  // It may also guess that its later entries match, which the leader's response then checks.
  return request.type === 'detector.beat'
    ? index >= Math.min(request.commit, message.index) && index < request.index
    : index === message.index;
};

/** Returns the lowest index that a valid acknowledgement of the request may carry. */
const minAckIndex = (request: Message): number =>
  request.type === 'replica.prepare' ? request.prevIndex + request.entries.length : 0;

/** Returns the message without its header fields. */
export const stripHeader = (message: ReceivedMessage['message']): Message => {
  const fields = omit(message, ['from', 'group', 'incarnation', 'bytes', 'at']);
  return fields as Message;
};

const formatRecipient = (to: Send['to']): string =>
  typeof to === 'string' ? to : `${to.host}:${to.port}`;

/** Formats a message on one line. Arrays are replaced by their length. */
export const formatMessage = ({ type, ...fields }: Message): string => {
  const fieldTexts = Object.entries(fields).map(([name, value]) => {
    const valueText = Array.isArray(value) ? `${value.length}` : JSON.stringify(value);
    return `${name} ${valueText}`;
  });
  return `${type}(${fieldTexts.join(', ')})`;
};
