/**
 * Permissions of a restricted operator key, such as the key of a gateway to a control room. A node
 * rejects any command signed with such a key unless the key's limits allow it.
 */
import { idSchema } from '../district/district.ts';
import { Type } from '../schema.ts';
import { type DecodedCommand, decodeCommand } from './decoded-command.ts';
import type { Command } from './log-commands.ts';
import { targetsOf } from './operator-orders.ts';

/**
 * Commands that a restricted key can be allowed to issue. Changing the cluster configuration and
 * clearing a latch always require the main operator key.
 */
export const LIMITED_COMMANDS = ['order', 'plan', 'preempt', 'priority', 'acknowledge'] as const;
export type LimitedCommand = (typeof LIMITED_COMMANDS)[number];

/** What the key of a person or a gateway can be allowed. Only an administrator may retire. */
export const PERMISSIONS = [...LIMITED_COMMANDS, 'clear', 'change', 'contract', 'recover'] as const;
export type Permission = (typeof PERMISSIONS)[number];

/**
 * Maximum number of intersections to which an operator key can be restricted. The list is included
 * in every message that the key signs.
 */
export const LIMITED_INTERSECTIONS_MAX = 64;

export const operatorLimitsSchema = Type.Object(
  {
    commands: Type.Array(Type.Enum(LIMITED_COMMANDS), { minItems: 1, maxItems: 5 }),
    intersections: Type.Optional(
      Type.Array(idSchema, { minItems: 1, maxItems: LIMITED_INTERSECTIONS_MAX }),
    ),
  },
  { additionalProperties: false },
);

export interface OperatorLimits {
  readonly commands: readonly Permission[];
  /** If omitted, the commands are allowed at all intersections. */
  readonly intersections?: readonly string[];
}

/** What an action needs: a permission, at all of these intersections. */
export interface RequiredPermission {
  readonly command: Permission;
  readonly intersections: readonly string[];
}

/**
 * Returns the reason why a restricted operator key may not issue the command, or undefined if it
 * may.
 */
export const findLimitViolation = (limits: OperatorLimits, command: Command): string | undefined =>
  findPermissionViolation(limits, requiredPermissionOf(decodeCommand(command)), command.kind);

/** Like `findLimitViolation`, for an action that need not be a log command, such as `clear`. */
export const findPermissionViolation = (
  limits: OperatorLimits,
  permission: RequiredPermission | undefined,
  action: string = permission?.command ?? '',
): string | undefined => {
  if (!permission || !limits.commands.includes(permission.command)) {
    return `this key may not issue ${action} (allowed: ${limits.commands.join(', ') || 'nothing'})`;
  }
  const { intersections } = limits;
  const forbidden =
    intersections && permission.intersections.find((id) => !intersections.includes(id));
  if (forbidden === undefined) return undefined;
  return `this key may not issue commands for ${forbidden}, only for ${intersections?.join(', ')}`;
};

/**
 * Returns the reason why a restricted operator key may not acknowledge alarms, or undefined if it
 * may. This permission applies to all intersections.
 */
export const findAcknowledgeViolation = ({ commands }: OperatorLimits): string | undefined =>
  commands.includes('acknowledge') ? undefined : 'this key may not acknowledge alarms';

const requiredPermissionOf = (command: DecodedCommand): RequiredPermission | undefined => {
  switch (command.kind) {
    case 'order.give':
    case 'order.end':
      return { command: 'order', intersections: targetsOf(command) };
    case 'alarm.acknowledge':
      return { command: 'acknowledge', intersections: [] };
    case 'preempt.call':
      return { command: 'preempt', intersections: [command.intersection] };
    case 'priority.request':
    case 'priority.checkOut':
      return { command: 'priority', intersections: [command.intersection] };
    case 'plan.adopt':
      return { command: 'plan', intersections: command.plan.intersections.map(({ id }) => id) };
    // A plan schedule (`timetable`) affects all intersections, so an operator key that is
    // restricted to specific intersections may not set one.
    case 'timetable.set':
      return { command: 'plan', intersections: ['the whole district'] };
    case 'contract.prepare':
    case 'contract.withdraw':
      return { command: 'contract', intersections: ['the whole district'] };
    case 'description.change':
      return (
        command.intersection && { command: 'change', intersections: [command.intersection.id] }
      );
    // Only an unrestricted key may give these.
    case 'roster.retire':
    case 'member.dismiss':
    case 'merge.record':
    case 'merge.step':
      return undefined;
    // These are no operator commands (`isOperatorCommand`).
    case 'preempt.end':
    case 'term.open':
    case 'registers.begin':
    case 'voters.change':
    case 'member.admit':
    case 'flash.ready':
    case 'changeover.ready':
    case 'contract.ready':
    case 'contract.switch':
    case 'timescale.open':
    case 'right.enter':
    case 'right.grant':
    case 'right.release':
    case 'right.rest':
      return undefined;
  }
};
