/** What `commandTable` in `log-commands.ts` states about each command. */

import type { RequiredPermission } from '../../cluster/operator-limits.ts';
import type { Static, TSchema } from '../../schema.ts';

/**
 * The signature that a command needs if the district has an operator key:
 * - `none`: any node may propose it.
 * - `operator`: the leader verifies an operator's signature.
 * - `endToEnd`: the affected cabinet also verifies it, which needs code in `actors/district/command-verification/`.
 */
export type SignatureRule = 'none' | 'operator' | 'endToEnd';

/** The features that a cabinet may lack, with the descriptions that refusals use. */
export const CABINET_FEATURES = {
  lampOverrides: 'flash and dark orders',
  controlOverrides: 'stage, fixed, input and output orders',
  calls: 'preemption and priority calls',
} as const;

/** A feature that only the cabinets of some intersections need. */
export interface CabinetNeed {
  readonly feature: keyof typeof CABINET_FEATURES;
  readonly targets: readonly string[];
}

/** Declares a feature that every member needs, and that this release therefore announces. */
export interface MemberFeature<StateField = string> {
  readonly name: string;
  /** A plural noun for refusals, such as `maintenance notes`. */
  readonly description: string;
  /** The field of the replicated state in which the command leaves data, if any. */
  readonly stateField: StateField | null;
}

export interface CommandTraits<C, StateField = string> {
  readonly signature: SignatureRule | ((command: C) => SignatureRule);
  /** What a restricted key needs in order to give the command. Without it, such keys are refused. */
  readonly permission: ((command: C) => RequiredPermission | undefined) | null;
  /** A new kind of command declares a `MemberFeature`. Null if every member can carry it out. */
  readonly feature: MemberFeature<StateField> | ((command: C) => CabinetNeed | undefined) | null;
  /** Describes the command in the history, the journal and the web UI. */
  readonly text: (command: C) => string;
}

export interface CommandDefinition<Schema extends TSchema, StateField>
  extends CommandTraits<Static<Schema>, StateField> {
  readonly schema: Schema;
}

/** A kind with several meanings, which `decoded-command.ts` tells apart. */
export interface OverloadedDefinition<Schema extends TSchema, Meaning extends string> {
  readonly schema: Schema;
  readonly meanings: Readonly<Record<Meaning, CommandTraits<Static<Schema>>>>;
}
