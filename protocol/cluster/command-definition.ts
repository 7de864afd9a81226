/** What `commandTable` in `log-commands.ts` states about each command. */

import type { Static, TSchema } from '../schema.ts';
import type { RequiredPermission } from './operator-limits.ts';

/**
 * The signature that a command needs if the district has an operator key:
 * - `none`: any node may propose it.
 * - `operator`: the leader verifies an operator's signature.
 * - `endToEnd`: the affected cabinet also verifies it, which needs code in `actors/command-verification/`.
 */
export type SignatureRule = 'none' | 'operator' | 'endToEnd';

export interface CommandTraits<C> {
  readonly signature: SignatureRule | ((command: C) => SignatureRule);
  /** What a restricted key needs in order to give the command. Without it, such keys are refused. */
  readonly permission: ((command: C) => RequiredPermission | undefined) | null;
  /** Describes the command in the history, the journal and the web UI. */
  readonly text: (command: C) => string;
}

export interface CommandDefinition<Schema extends TSchema> extends CommandTraits<Static<Schema>> {
  readonly schema: Schema;
}

/** A kind with several meanings, which `decoded-command.ts` tells apart. */
export interface OverloadedDefinition<Schema extends TSchema, Meaning extends string> {
  readonly schema: Schema;
  readonly meanings: Readonly<Record<Meaning, CommandTraits<Static<Schema>>>>;
}

/** Infers the parameters of a definition's functions from its schema. */
export const defineCommand = <Schema extends TSchema>(definition: CommandDefinition<Schema>) =>
  definition;

export const defineOverloadedCommand = <Schema extends TSchema, Meaning extends string>(
  definition: OverloadedDefinition<Schema, Meaning>,
) => definition;
