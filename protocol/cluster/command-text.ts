/** Formats a log command for display in journal output and at a city's control centre. */

import { describeCycle } from '../district/plan.ts';
import { decodeCommand } from './decoded-command.ts';
import { planOf } from './free-plans.ts';
import type { Command } from './log-commands.ts';
import {
  formatEndedOverride,
  formatOrderDuration,
  formatOverride,
  formatTargets,
} from './order-text.ts';
import { listTimingChanges } from './timing-change.ts';

/** The text of every entry that a merge appends. */
export const MERGE_TEXT = 'records a merge with another cluster';

export const formatLogCommand = (written: Command): string => {
  const command = decodeCommand(written);
  switch (command.kind) {
    case 'term.open':
      return `${command.leader} starts its term as leader`;
    case 'registers.begin':
      return 'all members are upgraded, and record the origins of commands';
    case 'merge.record':
    case 'merge.step':
      return MERGE_TEXT;
    case 'description.change':
      return `changes the description of ${command.intersection?.id}`;
    case 'member.admit':
      return `admits ${command.node}${command.intersection ? ` with ${command.intersection.id}` : ''}`;
    case 'roster.retire':
      return `retires ${[...command.retire.intersections, ...command.retire.nodes].join(', ')}`;
    case 'member.dismiss':
      return `removes ${command.node}`;
    case 'voters.change':
      return `voters are ${command.voters.map(({ node }) => node).join(', ')}`;
    case 'plan.adopt':
      return `plan ${command.plan.id}, ${describeCycle(planOf(command))}`;
    case 'timescale.open':
      return `sets the leader’s clock as the time reference for term ${command.term}`;
    case 'right.enter':
      return `${command.node} registers at its shared intersection`;
    case 'right.grant':
      return `right-of-way lease for stage ${command.last.stage} at ${command.intersection}`;
    case 'right.release':
      return `${command.node} releases the rest of the right-of-way lease for ${command.group} at ${command.intersection}`;
    case 'preempt.call':
      return `green for ${command.group} at ${command.intersection}, ${command.forS} s at most`;
    case 'preempt.end':
      return `preemption ${command.id} cleared`;
    case 'alarm.acknowledge':
      // No client writes both fields, but the history must have the same text in every release.
      return command.merge ? MERGE_TEXT : `alarms of ${command.acknowledges} acknowledged`;
    case 'priority.request':
      return `priority for ${command.group} at ${command.intersection}`;
    case 'priority.checkOut':
      return `priority for ${command.group} at ${command.intersection} ended`;
    case 'order.give':
      return `${formatTargets(command)}: override set: ${formatOverride(command)}${formatOrderDuration(command)}`;
    case 'order.end':
      return `${formatTargets(command)}: override ended: ${formatEndedOverride(command)}`;
    case 'timetable.set':
      return command.timetable
        ? 'plans follow an operator timetable'
        : 'plans revert to their configured hours';
    case 'changeover.ready':
      return `${command.node} has changed over at ${command.intersection}`;
    case 'flash.ready':
      return `${command.node} has left normal signal operation at ${command.intersection}`;
    case 'right.rest':
      return `${command.intersection} may flash or go dark for an operator override`;
    case 'contract.prepare':
      return `prepares a configuration change: ${listTimingChanges(command.from, command.to).join(', ')}`;
    case 'contract.ready':
      return `${command.node} is ready for the new configuration`;
    case 'contract.switch':
      return `the new configuration is in effect${formatAbsentNodes(command.absent)}`;
    case 'contract.withdraw':
      return 'withdraws the configuration change';
  }
};

const formatAbsentNodes = (absent: readonly string[]) =>
  absent.length > 0 ? ` (absent: ${absent.join(', ')})` : '';
