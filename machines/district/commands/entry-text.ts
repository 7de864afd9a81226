/**
 * Describes a log entry by its meaning, for the terminal, the history and every panel of the web UI.
 * The replicated state stores other texts, which must be the same in every release.
 */

import { formatAuthor, readAudit, readReason } from '../../../protocol/cluster/audit.ts';
import { formatLogCommand } from '../../../protocol/district/log/command-traits.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { isAdjustment } from './adjustments.ts';
import { isAutomaticPlan, isManualPlan, isPlanReleased, planNameOf } from './plan-ids.ts';

/** The id of a leader's selection has its term in it, and would read like another plan. */
export const describeAdoption = (plan: Pick<Plan, 'id'>): string => {
  if (isPlanReleased(plan)) return 'returns to automatic plan selection';
  return isManualPlan(plan) ? `runs plan ${plan.id} by hand` : `selects plan ${planNameOf(plan)}`;
};

/** Returns who gave a command, or undefined for one of the cluster's routine entries. */
export const findAuthor = (command: Command): string | undefined => {
  const { atMs: _, ...names } = readAudit('by' in command && command.by);
  if (Object.keys(names).length > 0) return formatAuthor(names);
  const isSelection =
    command.kind === 'plan.adopt' && isAutomaticPlan(command.plan) && !isPlanReleased(command.plan);
  return isSelection || isAdjustment(command) ? 'leader' : undefined;
};

/** Says what a command does. */
export const describeEffect = (command: Command): string =>
  command.kind === 'plan.adopt' ? describeAdoption(command.plan) : formatLogCommand(command);

/** Says who did what and why, such as `ann: runs plan night by hand (reason: road works)`. */
export const describeCommand = (command: Command): string => {
  const effect = describeEffect(command);
  const author = findAuthor(command);
  const { reason } = readReason('by' in command && command.by);
  return `${author ? `${author}: ` : ''}${effect}${reason ? ` (reason: ${reason})` : ''}`;
};
