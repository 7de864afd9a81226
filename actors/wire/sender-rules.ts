/**
 * Says which messages a sender may send: an observer only those that count towards no quorum, a
 * holder only those that its key speaks for, and a node none that needs an operator.
 */
import type { InboundMessageOf } from '../../protocol/cluster/event.ts';
import { findKeyProblem, type Holder } from '../../protocol/cluster/key-records.ts';
import type { Authorship } from '../../protocol/cluster/message-authentication.ts';
import type { AnyMessage, Message } from '../../protocol/cluster/messages.ts';
import type { OperatorLimits } from '../../protocol/cluster/operator-limits.ts';

/** The rules that depend on the messages and the commands of the cluster's user. */
export interface SenderRules {
  /** The types of the user's messages that an observer may send. */
  readonly observerMessages: ReadonlySet<string>;
  /** True if only an operator may send the message, once operators have keys of their own. */
  needsOperator(message: AnyMessage): boolean;
  /** Overrules, unless it returns undefined, whether a holder may send a message as an observer. */
  mayHolderSend?(message: AnyMessage, holder: Holder): boolean | undefined;
  /**
   * Returns why a restricted key may not send a proposal or another command. Without this method,
   * such a key may send nothing that needs an operator.
   */
  findLimitViolation?(
    message: AnyMessage,
    limits: OperatorLimits,
    holder?: Holder,
  ): string | undefined;
}

const isType = <Type extends Message['type']>(
  message: AnyMessage,
  type: Type,
): message is InboundMessageOf<Type> => message.type === type;

const OPERATOR_COMMANDS: ReadonlySet<string> = new Set([
  'district.dismiss',
  'merge.record',
  'contract.prepare',
  'contract.withdraw',
]);

/** The rules of a cluster whose user adds no messages, and no commands for operators. */
export const CLUSTER_SENDER_RULES: SenderRules = {
  observerMessages: new Set(),
  needsOperator: (message) =>
    isType(message, 'replica.propose') && OPERATOR_COMMANDS.has(message.command.kind),
};

/**
 * An observer is not a cluster member, but it may fetch the replicated state, request the cluster
 * time and heartbeats, propose commands and spread key records.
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
  'timekeeper.ask',
]);

/**
 * An observer asks to follow another cluster only after its own has lost its leader. An earlier
 * request would take part in the decision about which cluster yields.
 */
export const mayObserverSend = (rules: SenderRules, message: AnyMessage): boolean =>
  isType(message, 'merge.ask')
    ? message.isLeaderless === true
    : OBSERVER_MESSAGES.has(message.type) || rules.observerMessages.has(message.type);

/** True if the message is sealed with the operator's key, if the sender has one. */
export const isSentAsOperator = (rules: SenderRules, message: AnyMessage): boolean =>
  rules.needsOperator(message) || (isType(message, 'replica.propose') && 'by' in message.command);

/**
 * Returns the reason why a message exceeds the key that signed it. Only a board's key may use the id
 * of its node. Under any other id, a sender is an observer.
 *
 * @param isBoard Returns true for the id of a node that has, or had, a key.
 */
export const findSenderViolation = (
  rules: SenderRules,
  message: AnyMessage & { readonly from: string },
  holder: Holder,
  isBoard: (id: string) => boolean,
): string | undefined => {
  const { from } = message;
  if (holder.role === 'board' && holder.name === from) {
    const { node = from } = isType(message, 'replica.propose') ? message.command : { node: from };
    return node === from
      ? undefined
      : `the key of ${from} cannot propose commands for node ${node}`;
  }
  if (isBoard(from)) return `the key of ${holder.name} cannot speak for node ${from}`;
  return (rules.mayHolderSend?.(message, holder) ?? isObserverMessage(rules, message))
    ? undefined
    : `the key of ${holder.name} may not send ${describe(message)} as ${from}`;
};

const describe = (message: AnyMessage): string =>
  isType(message, 'replica.propose') ? message.command.kind : message.type;

const isObserverMessage = (rules: SenderRules, message: AnyMessage): boolean => {
  if (isType(message, 'membership.announce')) return message.phase === 'observer';
  // `findDenialReason` checks the permission for the command.
  if (message.type === 'replica.propose') return rules.needsOperator(message);
  return mayObserverSend(rules, message);
};

/**
 * Checks a message that is signed with a node key or a restricted operator key. Returns the reason
 * for rejecting it, or undefined if it is permitted.
 *
 * @param wallMs Returns the Unix time, by which keys expire.
 */
export const findDenialReason = (
  rules: SenderRules,
  message: AnyMessage,
  { limits, holder }: Authorship,
  wallMs: () => number,
): string | undefined => {
  const needsOperator = rules.needsOperator(message);
  if (!needsOperator && message.type !== 'replica.propose') return undefined;
  const keyProblem = holder && findKeyProblem(holder, wallMs());
  if (keyProblem !== undefined) return keyProblem;
  if (limits && rules.findLimitViolation) return rules.findLimitViolation(message, limits, holder);
  return needsOperator ? `${describe(message)} requires the operator’s key` : undefined;
};
