/** Schemas of the fields that a district's messages and local events share. */
import { Type } from '../../schema.ts';
import { entityId, GROUPS_MAX } from '../district.ts';
import { type Command, commandSchema } from '../log/log-commands.ts';

export const command = Type.Unsafe<Command>(commandSchema);

/** Maximum flow of one signal group, in vehicles per hour. */
const FLOW_MAX = 100_000;
export const flowFields = {
  intersection: entityId,
  flows: Type.Array(
    Type.Object({
      group: entityId,
      perHour: Type.Number({ minimum: 0, maximum: FLOW_MAX }),
      used: Type.Number({ minimum: 0, maximum: 1 }),
    }),
    { maxItems: GROUPS_MAX },
  ),
  waiting: Type.Optional(Type.Number({ minimum: 0, maximum: FLOW_MAX })),
  hasBorder: Type.Optional(Type.Boolean()),
};
