/**
 * Completes the audit data of a received command. The sender states the user and the gateway, but
 * the key and the time come from the receiving node, so that a sender cannot forge them.
 */
import { isAdjustment } from '../../../machines/district/commands/adjustments.ts';
import { MAIN_KEY_NAME, readAudit, readReason } from '../../../protocol/cluster/audit.ts';
import type { Authorship } from '../../../protocol/cluster/message-authentication.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { readSignature } from './command-signature.ts';

interface Receipt {
  /** The verified author, or undefined if the district has no operator key. */
  readonly author: Authorship | undefined;
  readonly atMs: number;
}

/**
 * A command without audit data stays unchanged, because only operators' commands belong in the
 * history, and a node recognises its own committed command by its content.
 */
export const stampCommand = (command: Command, { author, atMs }: Receipt): Command => {
  if (!('by' in command)) return command;
  const { key: _, ...stated } = readAudit(command.by);
  const key = author?.by === 'operator' && { key: author.keyName ?? MAIN_KEY_NAME };
  return {
    ...command,
    by: { ...stated, ...readReason(command.by), ...readSignature(command.by), ...key, atMs },
  };
};

/** Gives the time to a change of plans that no person has asked for, because no machine has a wall clock. */
export const stampOwnCommand = (command: Command, readWallMs: () => number): Command =>
  (command.kind === 'plan.adopt' || command.kind === 'plans.load' || isAdjustment(command)) &&
  !('by' in command)
    ? { ...command, atMs: readWallMs() }
    : command;
