/** Schemas of the fields that messages and local events share. */
import { GROUPS_MAX } from '../district/district.ts';
import { type Command, commandSchema } from '../district/log/log-commands.ts';
import { Type } from '../schema.ts';

export const milliseconds = Type.Number({
  minimum: -Number.MAX_SAFE_INTEGER,
  maximum: Number.MAX_SAFE_INTEGER,
});
export const text = Type.String({ maxLength: 2000 });
export const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });
export const addressFields = {
  host: Type.String({ minLength: 1, maxLength: 64 }),
  port: Type.Integer({ minimum: 1, maximum: 65535 }),
};
export const command = Type.Unsafe<Command>(commandSchema);

/** Maximum flow of one signal group, in vehicles per hour. */
const FLOW_MAX = 100_000;
export const entityId = Type.String({ maxLength: 200 });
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
};
