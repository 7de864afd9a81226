/**
 * Optimistic concurrency control for commands that replace a value by a modified copy of it. Such a
 * command names the value that it was derived from, as a comparison in an etcd transaction does.
 *
 * Only the leader compares, before it appends. Applying and merging ignore `basedOn`, so a stored
 * log keeps its effect. The reducer only copies it into an override.
 */

import { digestOf } from '../../../protocol/digest.ts';
import {
  agreedSettingsOf,
  digestSetting,
  hasSameValue,
  indexSettings,
} from '../../../protocol/district/log/agreed-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { formatTargets } from '../../../protocol/district/log/order-text.ts';
import {
  formatSettingNames,
  keyOfSetting,
  type PlanEdit,
} from '../../../protocol/district/log/plan-settings.ts';
import {
  type GiveOrderCommand,
  identifyOrder,
  listReplacedOrders,
  withSuspended,
} from '../commands/overrides.ts';

/** Returns the field with which a command says that it was derived from `value`. */
export const deriveFrom = (value: State['plan' | 'timetable']): { basedOn: string } => ({
  basedOn: digestOf(value ?? null),
});

/** Returns the `basedOn` of an order: the digest of the overrides that it displaces in `state`. */
export const digestDisplacedOrders = (state: State, command: GiveOrderCommand): string =>
  digestOf(listReplacedOrders(state, command).flatMap(withSuspended).map(identifyOrder).sort());

export const isOutdatedOrder = (state: State, command: Command): boolean =>
  command.kind === 'order.give' &&
  command.basedOn !== undefined &&
  command.basedOn !== digestDisplacedOrders(state, command);

/** Compares each setting by itself. Before the first load, the log knows only the edited ones. */
const findOutdatedEdits = (state: State, edits: readonly PlanEdit[]): string[] => {
  const { digest, settings = [] } = state.planSet ?? {};
  const agreed = indexSettings(digest ? agreedSettingsOf(state) : settings);
  const outdated = edits.filter((edit) => {
    const present = agreed.get(keyOfSetting(edit));
    if (edit.basedOn === undefined || !(present ?? digest)) return false;
    return edit.basedOn !== digestSetting(present) && !hasSameValue(present, edit);
  });
  if (outdated.length === 0) return [];
  return [`another command has changed ${formatSettingNames(outdated)}; run the command again`];
};

/** Returns the reason to refuse a command that would undo a change that its author has not seen. */
export const findOutdatedBase = (state: State, command: Command): string[] => {
  if (command.kind === 'order.give') {
    if (!isOutdatedOrder(state, command)) return [];
    return [`the orders at ${formatTargets(command)} were changed meanwhile`];
  }
  if (command.kind === 'plans.edit') return findOutdatedEdits(state, command.settings);
  if (command.kind !== 'plan.adopt' && command.kind !== 'timetable.set') return [];
  if (command.basedOn === undefined) return [];
  const isPlan = command.kind === 'plan.adopt';
  const { basedOn: current } = deriveFrom(isPlan ? state.plan : state.timetable);
  const { basedOn: next } = deriveFrom(isPlan ? command.plan : command.timetable);
  // If another operator has made the same change, nothing is undone.
  if (current === command.basedOn || current === next) return [];
  return [`the ${isPlan ? 'plan' : 'timetable'} was changed meanwhile; run the command again`];
};
