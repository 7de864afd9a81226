/** Looks up what `commandTable` states about a command, by its decoded kind. */

import { findPermissionViolation, type OperatorLimits } from '../../cluster/operator-limits.ts';
import type { CommandTraits, MemberFeature, SignatureRule } from './command-definition.ts';
import { type Decoded, type DecodedKind, decodeCommand } from './decoded-command.ts';
import { type Command, commandTable, type State } from './log-commands.ts';
import { formatStoredText } from './order-text.ts';

const TRAITS: { readonly [K in DecodedKind]: CommandTraits<Decoded<K>> } = {
  ...commandTable,
  ...commandTable['district.admit'].meanings,
  ...commandTable['district.dismiss'].meanings,
  ...commandTable['preempt.clear'].meanings,
  ...commandTable['priority.call'].meanings,
  ...commandTable['order.ready'].meanings,
};

export const traitsOf = <K extends DecodedKind>({
  kind,
}: {
  readonly kind: K;
}): CommandTraits<Decoded<K>> => TRAITS[kind];

/** Lists the features that every member needs, each with the kind of command that declares it. */
export const listMemberFeatures = (): (MemberFeature & { readonly kind: string })[] =>
  Object.entries(TRAITS).flatMap(([kind, { feature }]) =>
    feature && typeof feature === 'object' ? { ...feature, kind } : [],
  );

export const signatureRuleOf = (written: Command): SignatureRule => {
  const command = decodeCommand(written);
  const { signature } = traitsOf(command);
  return typeof signature === 'function' ? signature(command) : signature;
};

/** True if the command requires an operator's signature when an operator key is configured. */
export const isOperatorCommand = (command: Command): boolean => signatureRuleOf(command) !== 'none';

/** Returns the reason why a restricted operator key may not issue the command, or undefined if it may. */
export const findLimitViolation = (
  limits: OperatorLimits,
  written: Command,
): string | undefined => {
  const command = decodeCommand(written);
  return findPermissionViolation(limits, traitsOf(command).permission?.(command), written.kind);
};

/** A key may cancel a preemption only where it may request one. Only the state says where a call is. */
export const findCancelViolation = (
  limits: OperatorLimits,
  command: Command,
  { preemptions = [] }: Pick<State, 'preemptions'>,
): string | undefined => {
  const call = command.kind === 'preempt.clear' && preemptions.find(({ id }) => id === command.id);
  return call ? findLimitViolation(limits, { ...call, kind: 'preempt.call' }) : undefined;
};

/** Formats a command for the history and the conflicts of the replicated state. */
export const formatStoredCommand = (written: Command): string => {
  const command = decodeCommand(written);
  return traitsOf(command).text(command);
};

export const formatLogCommand = (written: Command): string =>
  formatStoredText(formatStoredCommand(written));
