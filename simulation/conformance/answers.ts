/**
 * Compares the answers of the node under test with those of the reference node. Where the protocol
 * leaves a choice, so does the comparison. An acknowledgement may name a lower index than the
 * reference node's, though never a lower one than the message it answers contained. A node that has
 * just requested missing entries need not request them again.
 */

import type { Message, MessageType, Only, Send } from '../../protocol/cluster/event.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { ReceivedMessage } from './recorder.ts';

/** Message types that are sent only in answer to a message. */
const ANSWERS: ReadonlySet<MessageType> = new Set<MessageType>([
  ...(['election.lean', 'election.vote', 'replica.ack', 'replica.nack', 'lease.grant'] as const),
  ...(['detector.alive', 'detector.vouch'] as const),
]);

/** A probe is an answer if it is sent on behalf of another node. */
export const isAnswer = (message: { readonly type: MessageType; readonly for?: unknown }) =>
  ANSWERS.has(message.type) || (message.type === 'detector.probe' && message.for !== undefined);

/** A message that was sent to the node, with the answers expected and received. */
export interface Exchange {
  readonly asked: Message;
  readonly expected: readonly Send[];
  readonly received: readonly ReceivedMessage[];
  /** The node requested missing entries so recently that it need not do so again. */
  readonly hasJustRequestedEntries: boolean;
}

/** Describes for people what is wrong with an exchange; undefined if nothing is. */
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
  return `to ${messageText(asked)} it said ${answer}; the machines say ${right}`;
};

/** Whether every expected answer has arrived. */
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
  // A node that lost messages before may know of fewer matching entries than the reference node.
  return asked.type === 'detector.beat'
    ? index >= Math.min(asked.commit, message.index) && index <= message.index
    : index === message.index;
};

/** The lowest index that an acknowledgement of this message may name. */
const leastAcknowledged = (asked: Message): number =>
  asked.type === 'replica.prepare' ? asked.prevIndex + asked.entries.length : 0;

/** A message without its header. */
export const fieldsOf = (message: ReceivedMessage['message']): Message => {
  const { from: _, group: __, incarnation: ___, bytes: ____, at: _____, ...fields } = message;
  return fields as Message;
};

const addressText = (to: Send['to']): string =>
  typeof to === 'string' ? to : `${to.host}:${to.port}`;

/** A message as short text. Of lists it shows the length. */
export const messageText = ({ type, ...fields }: Message): string => {
  const shown = Object.entries(fields).map(([name, value]) => {
    const words = Array.isArray(value) ? `${value.length}` : JSON.stringify(value);
    return `${name} ${words}`;
  });
  return `${type}(${shown.join(', ')})`;
};
