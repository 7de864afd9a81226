/**
 * Schemas for changing the description of an intersection in a running district.
 * `machines/district/commands/intersection-change.ts` contains the rules and the safety argument.
 *
 * A change is an optional field of `district.admit`, and its confirmation one of `order.ready`.
 * Stored logs hold this form, signatures cover it, and the previous release decodes no other.
 */

import { idSchema } from '../../cluster/id.ts';
import { type Static, Type } from '../../schema.ts';
import { GROUPS_MAX } from '../district.ts';

const digest = (description: string) => Type.String({ pattern: '^[0-9a-f]{16}$', description });

export const changeIdSchema = Type.String({
  minLength: 1,
  maxLength: 64,
  description: 'Random id of the change.',
});

export const intersectionChangeSchema = Type.Object(
  {
    id: changeIdSchema,
    from: digest('Digest of the description that the operator compared with the new one.'),
    isMerge: Type.Optional(
      Type.Boolean({
        description: 'True if a merge restores the description that another cluster had agreed on.',
      }),
    ),
  },
  {
    title: 'Intersection change',
    description:
      'An operator’s approval to replace the description of an intersection, for all of its nodes. The other fields of the member do not change.',
  },
);

export const changeoverSchema = Type.Object(
  {
    id: changeIdSchema,
    intersection: idSchema,
    redMs: Type.Number({
      minimum: 0,
      description: 'Time for which each cabinet must show red before its node confirms.',
    }),
    waiting: Type.Array(idSchema, {
      maxItems: GROUPS_MAX,
      description: 'The nodes that have not confirmed yet.',
    }),
  },
  {
    title: 'Changeover',
    description:
      'A change of a shared intersection that some cabinets have not completed. No right-of-way lease is granted until all have.',
  },
);
export type Changeover = Static<typeof changeoverSchema>;

export const descriptionStatusSchema = Type.Object(
  {
    running: digest('Digest of the description that the node runs.'),
    agreed: digest('Digest of the agreed description with which the node started.'),
    file: digest('Digest of the description in the node’s district file.'),
    driver: Type.String({
      maxLength: 32,
      description:
        'State of the lamp driver. `ready`: it has the description that the node runs. `static`: it has that description, but cannot load another while it runs. `absent`: it is not connected, or has another description.',
    }),
  },
  { title: 'Description status' },
);
export type DescriptionStatus = Static<typeof descriptionStatusSchema>;
