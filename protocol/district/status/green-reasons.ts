/**
 * Why a green began, goes on and ended. A *reason* is the event that a controller logs, and a *rule*
 * is the name of the decision behind it. Rule names are open text, so that they can change.
 */
import { type Static, Type } from '../../schema.ts';

export const terminationSchema = Type.Object({
  group: Type.String(),
  reason: Type.Enum(['gapOut', 'maxOut', 'forceOff']),
  rule: Type.Optional(Type.String({ description: 'The rule that ended the green.' })),
  startRule: Type.Optional(Type.String({ description: 'The rule that began it.' })),
  isWalk: Type.Optional(Type.Boolean({ description: 'True if the group is a crossing.' })),
});
export type Termination = Static<typeof terminationSchema>;

export const holdSchema = Type.Object({
  rule: Type.String({ description: 'The rule that keeps the green.' }),
  groups: Type.Array(Type.String(), { description: 'The signal groups that it applies to.' }),
});
export type Hold = Static<typeof holdSchema>;
