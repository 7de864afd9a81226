/**
 * Permissions of a restricted operator key, such as the key of a gateway to a control room. A node
 * rejects any command signed with such a key unless the key's limits allow it.
 */

import { Type } from '../schema.ts';
import { idSchema } from './id.ts';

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

/** Stands for all intersections, so that a key that is restricted to some of them is refused. */
export const WHOLE_DISTRICT = 'the whole district';

/** What an action needs: a permission, at all of these intersections. */
export interface RequiredPermission {
  readonly command: Permission;
  readonly intersections: readonly string[];
}

/** Returns the reason why a restricted operator key may not take an action, or undefined if it may. */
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
