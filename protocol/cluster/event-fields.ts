/** Schemas of the fields that messages and local events share. */
import { Type } from '../schema.ts';
import type { Command } from './log-commands.ts';
import { memberCommandSchema } from './member-commands.ts';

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
export const command = Type.Unsafe<Command>(memberCommandSchema);
