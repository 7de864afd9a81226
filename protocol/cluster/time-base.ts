/** The schemas of the time base (`docs/design/time.md`), in messages, local events and status reports. */
import { type Static, Type } from '../schema.ts';
import { milliseconds, text } from './event-fields.ts';
import { nameSchema } from './log-commands.ts';

export const DAY_MS = 86_400_000;
/** Clocks agree if they differ by at most this much. */
export const CLOCK_TOLERANCE_MS = 30_000;
/** Later times have no four-digit year. */
export const DATE_MS_MAX = 250_000_000_000_000;

/** The offset of local time from UTC. */
const zoneMs = Type.Integer({ minimum: -DAY_MS, maximum: DAY_MS });

/**
 * A local time, as its distance from another clock: from cluster time in a message, and from the
 * node's clock in a local event. Local time counts from 1970-01-01 00:00 in its own zone.
 */
export const localClockSchema = Type.Object({ aheadMs: milliseconds, zoneMs });
export type LocalClock = Static<typeof localClockSchema>;

/** Where a node's local time comes from: its leader, its last leader, or its own host. */
export const timeSourceSchema = Type.Enum(['leader', 'carried', 'host']);
export type TimeSource = Static<typeof timeSourceSchema>;

/** What a node reports about its time base. */
export const timeBaseStatusSchema = Type.Object({
  /** Absent until the node has found a leader or has given up. Later releases may add values. */
  source: Type.Optional(nameSchema),
  /** The local time, in milliseconds since 1970-01-01 00:00 in its zone. Absent while unknown. */
  localMs: Type.Optional(Type.Number({ minimum: -DATE_MS_MAX, maximum: DATE_MS_MAX })),
  zoneMs: Type.Optional(zoneMs),
  /** The plan that the node has selected without a leader. */
  ownPlan: Type.Optional(text),
});
export type TimeBaseStatus = Static<typeof timeBaseStatusSchema>;
