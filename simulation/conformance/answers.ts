/**
 * Compares the responses of the node under test with those of the reference node. The comparison
 * permits the same choices as the protocol. An acknowledgement may carry a lower index than the
 * reference node's, but must cover all entries of the message that it acknowledges. A node that has
 * just requested missing entries does not have to request them again.
 */

import type { Message, MessageType, Only, Send } from '../../protocol/cluster/event.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { ReceivedMessage } from './recorder.ts';

/** Message types that a node sends only in response to another message. */
const ANSWERS: ReadonlySet<MessageType> = new Set<MessageType>([
  ...(['election.lean', 'election.vote', 'replica.ack', 'replica.nack', 'lease.grant'] as const),
  ...(['detector.alive', 'detector.vouch'] as const),
]);

/**
 * True if the message is a response. A probe is a response only if it is sent on behalf of another
 * node.
 */
export const isAnswer = (message: { readonly type: MessageType; readonly for?: unknown }) =>
  ANSWERS.has(message.type) || (message.type === 'detector.probe' && message.for !== undefined);

/** A request sent to the node under test, with the expected and the received responses. */
export interface Exchange {
  readonly asked: Message;
  readonly expected: readonly Send[];
  readonly received: readonly ReceivedMessage[];
  /** True if the node requested missing entries so recently that it may omit another request. */
  readonly hasJustRequestedEntries: boolean;
}

/**
 * Describes how the received responses differ from the expected ones. Returns undefined if they
 * match.
 */
export const faultOf = ({
  asked,
  expected,
  received,
  hasJustRequestedEntries,
}: Exchange): string | undefined => {
  const missing = expected.filter(
    (send) =>
      !received.some((answer) => matches(send, answer, asked)) &&
      !(send.message.type === 'replica.nack' && hasJustRequestedEntries),
  );
  const strange = received.filter(
    (answer) => !expected.some((send) => matches(send, answer, asked)),
  );
  if (missing.length === 0 && strange.length === 0) return undefined;
  const should = expected.map(({ to, message }) => `${messageText(message)} to ${addressText(to)}`);
  const did = received.map(
    ({ message, peer }) => `${messageText(fieldsOf(message))} to ${peer.id}`,
  );
  const answer = did.length > 0 ? did.join(', ') : 'nothing';
  const right = should.length > 0 ? should.join(', ') : 'nothing';
  return `in response to ${messageText(asked)}, the node sent ${answer}; expected ${right}`;
};

/** True if every expected response has arrived. */
export const isComplete = (exchange: Exchange): boolean =>
  exchange.expected.every((send) =>
    exchange.received.some((answer) => matches(send, answer, exchange.asked)),
  );

const matches = ({ to, message }: Send, answer: ReceivedMessage, asked: Message): boolean => {
  if (to !== answer.peer.id || message.type !== answer.message.type) return false;
  const fields = fieldsOf(answer.message);
  const isSame = canonicalJson(fields) === canonicalJson(message);
  if (message.type !== 'replica.ack' && message.type !== 'replica.nack') return isSame;
  const { index } = fields as Only<Message, 'replica.ack' | 'replica.nack'>;
  if (canonicalJson({ ...fields, index: message.index }) !== canonicalJson(message)) return false;
  if (message.type === 'replica.ack')
    return index >= leastAcknowledged(asked) && index <= message.index;
  // A node that lost earlier messages may have a lower match index than the reference node.
  return asked.type === 'detector.beat'
    ? index >= Math.min(asked.commit, message.index) && index <= message.index
    : index === message.index;
};

/** Returns the lowest index that a valid acknowledgement of the request may carry. */
const leastAcknowledged = (asked: Message): number =>
  asked.type === 'replica.prepare' ? asked.prevIndex + asked.entries.length : 0;

/** Returns the message without its header fields. */
export const fieldsOf = (message: ReceivedMessage['message']): Message => {
  const { from: _, group: __, incarnation: ___, bytes: ____, at: _____, ...fields } = message;
  return fields as Message;
};

const addressText = (to: Send['to']): string =>
  typeof to === 'string' ? to : `${to.host}:${to.port}`;

/** Formats a message on one line. Arrays are replaced by their length. */
export const messageText = ({ type, ...fields }: Message): string => {
  const shown = Object.entries(fields).map(([name, value]) => {
    const words = Array.isArray(value) ? `${value.length}` : JSON.stringify(value);
    return `${name} ${words}`;
  });
  return `${type}(${shown.join(', ')})`;
};
