/**
 * The state of a site that is persisted across restarts: its alarms, and the messages buffered for
 * the supervisor.
 */
import { recordOf, type Static, Type } from '../../../protocol/schema.ts';

const persistedAlarmSchema = Type.Object({
  component: Type.Object({
    kind: Type.Enum(['controller', 'group', 'detector']),
    number: Type.Integer({ minimum: 0 }),
  }),
  code: Type.String({ pattern: '^A\\d{4}$' }),
  isActive: Type.Boolean(),
  isAcknowledged: Type.Boolean(),
  isSuspended: Type.Boolean(),
  details: recordOf(Type.String()),
  changedMs: Type.Number(),
});
export type PersistedAlarm = Static<typeof persistedAlarmSchema>;

export const persistedSiteStateSchema = Type.Object({
  alarms: Type.Array(persistedAlarmSchema, { maxItems: 10_000 }),
  missed: Type.Array(Type.Object({ type: Type.String() }), { maxItems: 20_000 }),
});
export type PersistedSiteState = Static<typeof persistedSiteStateSchema>;
