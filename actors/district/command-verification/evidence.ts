/** What a cabinet judges an order, a description or a retirement by. */
import type { Command, CommandRecord } from '../../../protocol/district/log/log-commands.ts';

export interface Evidence {
  /** The commands that may have caused it, from whatever source. */
  readonly commands: readonly Command[];
  /** The records of the registers, which may hold an order that a refused one outranks. */
  readonly records: readonly CommandRecord[];
  isAuthorised(command: Command): boolean;
  /** False while the district has no keys or shared ones. The cabinet then trusts its log. */
  readonly isEnforced: boolean;
}

/** Maximum number of ended commands that a cabinet remembers. */
export const ENDED_MAX = 5_000;

/** Prefers an authorised command, and then the one that is already known. */
export const selectCommand = (
  candidates: readonly Command[],
  known: Command | undefined,
  { isAuthorised, isEnforced }: Evidence,
): Command | undefined =>
  (known ? [known, ...candidates] : candidates).find(isAuthorised) ??
  known ??
  (isEnforced ? undefined : candidates[0]);

export const withEnded = (ended: readonly string[], ids: readonly string[]): readonly string[] =>
  ids.length === 0 ? ended : [...new Set([...ended, ...ids])].slice(-ENDED_MAX);
