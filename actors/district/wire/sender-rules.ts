/** Says who may send a district's messages and commands. `wire/sender-rules.ts` applies the rules. */
import { findAcknowledgeViolation } from '../../../protocol/cluster/operator-limits.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import {
  findLimitViolation,
  isOperatorCommand,
} from '../../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import type { SenderRules } from '../../wire/sender-rules.ts';

export const DISTRICT_SENDER_RULES: SenderRules = {
  // A gateway forwards traffic forecasts from other districts.
  observerMessages: new Set([
    'phases.ask',
    'node.acknowledge',
    'arrivals.forecast',
    'node.fetchLog',
  ]),
  needsOperator: (message: Message) =>
    message.type === 'node.acknowledge' ||
    (message.type === 'replica.propose' && isOperatorCommand(message.command)),
  mayHolderSend: (message: Message, { role }) => {
    if (message.type === 'arrivals.forecast') return role === 'gateway';
    const endsPreemption =
      message.type === 'replica.propose' && decodeCommand(message.command).kind === 'preempt.end';
    return endsPreemption || undefined;
  },
  findLimitViolation: (message: Message, limits, holder) => {
    if (message.type !== 'replica.propose') return findAcknowledgeViolation(limits);
    const { command } = message;
    if (isOperatorCommand(command)) return findLimitViolation(limits, command);
    // A node ends a preemption without a permission, but a person or a gateway needs it.
    const isDenied = holder && !limits.commands.includes('preempt');
    return isDenied ? `this key may not issue ${command.kind}` : undefined;
  },
};
