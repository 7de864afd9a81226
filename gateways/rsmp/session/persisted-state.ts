/**
 * The state of a site that is persisted across restarts: its alarms, the messages buffered for the
 * supervisor, and the timeout for dynamic bands.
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

/** The timeout of M0023, and the plan to which it applies with the supervisor that set the plan. */
const persistedBandTimeoutSchema = Type.Object({
  minutes: Type.Integer({ minimum: 0 }),
  forced: Type.Optional(Type.Object({ plan: Type.String(), supervisor: Type.String() })),
});
export type PersistedBandTimeout = Static<typeof persistedBandTimeoutSchema>;

export const persistedSiteStateSchema = Type.Object({
  alarms: Type.Array(persistedAlarmSchema, { maxItems: 10_000 }),
  missed: Type.Array(Type.Object({ type: Type.String() }), { maxItems: 20_000 }),
  bandTimeout: Type.Optional(persistedBandTimeoutSchema),
});
export type PersistedSiteState = Static<typeof persistedSiteStateSchema>;
