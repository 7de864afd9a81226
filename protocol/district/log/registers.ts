/**
 * Records where each thing that an operator has set came from, so that two clusters of a district
 * can merge without guessing. Each thing, such as the override of an intersection's lamps, is a
 * multi-value register (Shapiro and others, 2011). `machines/district/registers/register-values.ts` has the rule.
 */

import { idSchema } from '../../cluster/id.ts';
import { count, type Static, Type } from '../../schema.ts';
import { GROUPS_MAX } from '../district.ts';

const id = Type.String({ maxLength: 128 });

export const originSchema = Type.Object(
  { cluster: Type.String({ minLength: 1, maxLength: 64 }), term: count },
  {
    description:
      'The term of a leader, and an id of its cluster. A sole voter takes a new id in each term.',
  },
);
export type Origin = Static<typeof originSchema>;

export const positionSchema = Type.Object({ ...originSchema.properties, count });
/** The place of a command among those of its cluster, ordered by term and then by count. */
export type Position = Static<typeof positionSchema>;

export const targetSchema = Type.Array(Type.String({ maxLength: 210 }), {
  minItems: 1,
  maxItems: 4,
  description:
    'Names a register by its kind and subject, such as `description` and an intersection; `order`, an intersection, and `lamps` or a kind with its target; `node`, a node and a store; `preemption` and an id; `planSetting` and the kind, plan and intersection of a setting; `planFile` and the part of a load; `plan`; `timetable`; or `timing`.',
});
export type Target = Static<typeof targetSchema>;

export const writeSchema = Type.Object({
  target: targetSchema,
  version: Type.Array(positionSchema, {
    description: 'Version vector: the latest command of each cluster that this one has seen.',
  }),
  suspends: Type.Optional(
    Type.Array(id, { description: 'The overrides that return when this one expires.' }),
  ),
  leftMs: Type.Optional(
    Type.Number({
      minimum: 0,
      description:
        'What remained of a timed override at a merge. 0 if the value has ended without a command.',
    }),
  ),
  keptBy: Type.Optional(
    Type.Array(idSchema, {
      maxItems: GROUPS_MAX,
      description: 'The nodes that keep this flash or dark override while it is held back.',
    }),
  ),
});
export type Write = Static<typeof writeSchema>;

export const suspendedRegistersSchema = Type.Array(
  Type.Object({ target: targetSchema, version: writeSchema.properties.version }),
  { description: 'What each register had seen when the registers were suspended.' },
);
export type SuspendedRegisters = Static<typeof suspendedRegistersSchema>;
