/**
 * Says which messages a sender may send: an observer only those that count towards no quorum, and a
 * holder only those that its key speaks for.
 */

import type { Holder } from '../../protocol/cluster/key-records.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { isOperatorCommand } from '../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';

/**
 * An observer is not a cluster member, but it may fetch the replicated state, request the cluster
 * time and heartbeats, propose commands, spread key records and forward traffic forecasts from other
 * districts.
 */
const OBSERVER_MESSAGES: ReadonlySet<string> = new Set([
  'wire.challenge',
  'wire.proof',
  'keys.ask',
  'keys.report',
  'keys.fetch',
  'keys.records',
  'membership.announce',
  'membership.compare',
  'membership.contract',
  'detector.pulse',
  'replica.fetch',
  'replica.nack',
  'replica.propose',
  'phases.ask',
  'node.acknowledge',
  'timekeeper.ask',
  'arrivals.forecast',
]);

/**
 * An observer asks to follow another cluster only after its own has lost its leader. An earlier
 * request would take part in the decision about which cluster yields.
 */
export const mayObserverSend = (message: Message): boolean =>
  message.type === 'merge.ask'
    ? message.isLeaderless === true
    : OBSERVER_MESSAGES.has(message.type);

/**
 * Returns the reason why a message exceeds the key that signed it. Only a board's key may use the id
 * of its node. Under any other id, a sender is an observer.
 *
 * @param isBoard Returns true for the id of a node that has, or had, a key.
 */
export const findSenderViolation = (
  message: Message & { readonly from: string },
  holder: Holder,
  isBoard: (id: string) => boolean,
): string | undefined => {
  const { type, from } = message;
  if (holder.role === 'board' && holder.name === from) {
    const other = type === 'replica.propose' ? findOtherNode(message.command, from) : undefined;
    return other && `the key of ${from} cannot propose commands for node ${other}`;
  }
  if (isBoard(from)) return `the key of ${holder.name} cannot speak for node ${from}`;
  return isObserverMessage(message, holder)
    ? undefined
    : `the key of ${holder.name} may not send ${describe(message)} as ${from}`;
};

const findOtherNode = (command: Command, own: string): string | undefined =>
  'node' in command && command.node !== own ? command.node : undefined;

const describe = (message: Message): string =>
  message.type === 'replica.propose' ? message.command.kind : message.type;

const isObserverMessage = (message: Message, { role }: Holder): boolean => {
  switch (message.type) {
    case 'membership.announce':
      return message.phase === 'observer';
    case 'replica.propose':
      // The permissions for these are checked later (`admission.ts`).
      return (
        isOperatorCommand(message.command) || decodeCommand(message.command).kind === 'preempt.end'
      );
    case 'arrivals.forecast':
      return role === 'gateway';
    default:
      return mayObserverSend(message);
  }
};
