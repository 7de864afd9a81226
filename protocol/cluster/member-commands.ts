/** The commands in the log of an application's cluster, and the state that they produce. */
import { count, type Static, Type } from '../schema.ts';
import {
  type CommandOf,
  clusterCommands,
  createCommandSchema,
  stateFields,
} from './log-commands.ts';
import {
  actorChangeSchema,
  actorStateSchema,
  causeSchema,
  faultsSchema,
  legacyTextSchema,
  receiptSchema,
} from './replicated-actor.ts';

export const memberCommands = {
  ...clusterCommands,
  /**
   * Stores the `changes` of an application's replicated actor system, and `receipts` for the events
   * that have led to them. Changes that exceed one entry are sent with `isPartial`, and take effect
   * with the next entry of that term without it. In the format of 0.11.0, `text` has the whole state
   * unless that is unchanged; otherwise it is null. Only the leader of `term` appends the command. It
   * never occurs in a district, or in the cluster of a `clusterMember`.
   */
  'actor.commit': Type.Object({
    term: count,
    /** The version of the leader's machine. A leader of 0.11.0 omits it. */
    version: Type.Optional(Type.String()),
    text: Type.Optional(legacyTextSchema),
    changes: Type.Optional(Type.Array(actorChangeSchema)),
    isPartial: Type.Optional(Type.Boolean()),
    serial: Type.Optional(count),
    faults: Type.Optional(faultsSchema),
    causes: Type.Optional(Type.Array(causeSchema)),
    receipts: Type.Array(receiptSchema),
  }),
} as const;
export type MemberCommand = CommandOf<typeof memberCommands>;

/**
 * What a member accepts in an entry. A leader of 0.11.0 or earlier also appends a district's commands,
 * such as `registers.begin`. A follower that rejected one would block its own log, so any other kind
 * is valid here, and has no effect.
 */
export const memberCommandSchema = Type.Union([
  createCommandSchema(memberCommands),
  Type.Object({
    kind: Type.String({
      pattern: `^(?!(${Object.keys(memberCommands).join('|').replaceAll('.', '\\.')})$)`,
    }),
  }),
]);

export const memberStateSchema = Type.Object({
  ...stateFields,
  actor: Type.Optional(actorStateSchema),
});
export type MemberState = Static<typeof memberStateSchema>;
