/**
 * Schemas of the messages that a district publishes to the control centre. A status summary
 * contains only counts and the intersections in an abnormal state, so that it stays small in a
 * large district. Any intersection that it does not list is in normal operation.
 */
import { alarmSchema } from '../../protocol/alarms.ts';
import { idSchema } from '../../protocol/cluster/id.ts';
import { nameSchema } from '../../protocol/cluster/log-commands.ts';
import { INTERSECTIONS_MAX, LINKS_MAX } from '../../protocol/district/district.ts';
import { count, extendSchema, type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';

/**
 * Maximum number of events in a log chunk. A full chunk is about 300 kB, well below the NATS
 * server's payload limit of 1 MB.
 */
export const CHUNK_ROWS_MAX = 20_000;
/**
 * Maximum number of alarms listed in a district's status summary. Further alarms are only counted.
 */
export const SUMMARY_ALARMS_MAX = 100;

const timestamp = Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const ids = Type.Array(idSchema, { maxItems: INTERSECTIONS_MAX });
/** Maximum length of the text of an event. */
export const TEXT_CHARS_MAX = 1_000;
const text = Type.String({ maxLength: TEXT_CHARS_MAX });

/** Fields common to all messages: the publisher, and the Unix time on the publisher's clock. */
const headerFields = {
  district: nameSchema,
  /** The publishing gateway. A district may have two gateways. */
  gateway: Type.String({ minLength: 1, maxLength: 64 }),
  atMs: timestamp,
};

export const districtAlarmSchema = extendSchema(alarmSchema, { node: idSchema });

export const summarySchema = Type.Object({
  ...headerFields,
  /** JetStream domain of the district's streams, if its server has one. */
  domain: Type.Optional(Type.String({ maxLength: 200 })),
  /** Why the gateway's last write to its NATS server failed. */
  storageError: Type.Optional(text),
  leader: Type.Optional(idSchema),
  term: count,
  commit: count,
  /** The NATS server has stored every event that this gateway observed before this timestamp. */
  toldMs: timestamp,
  /** The number of nodes in the cluster, and how many of them are reachable. */
  nodes: count,
  present: count,
  intersections: count,
  /** `cycleS` does not apply to the `freeCount` intersections that run free. It is 0 if all do. */
  plan: Type.Optional(
    Type.Object({ id: idSchema, cycleS: Type.Number(), freeCount: Type.Optional(count) }),
  ),
  /** The intersections that are not in normal operation, grouped by state. */
  unserved: ids,
  latched: ids,
  flashing: ids,
  dark: ids,
  preempted: ids,
  /** Number of active operator overrides. */
  orders: count,
  alarms: Type.Array(districtAlarmSchema, { maxItems: SUMMARY_ALARMS_MAX }),
  alarmCount: count,
});
export type Summary = Static<typeof summarySchema>;

const coordinate = Type.Number({ minimum: -1e9, maximum: 1e9 });

export const mapSchema = Type.Object({
  ...headerFields,
  intersections: Type.Array(
    Type.Object({
      id: idSchema,
      /** Position in metres, as in the district file: x to the east, y to the north. */
      x: coordinate,
      y: coordinate,
    }),
    { maxItems: INTERSECTIONS_MAX },
  ),
  /** Streets, as pairs of indices into `intersections`. */
  links: Type.Array(Type.Tuple([count, count]), { maxItems: LINKS_MAX }),
});
export type DistrictMap = Static<typeof mapSchema>;

export const EVENT_KINDS = [
  /** An alarm was raised or cleared. */
  'raised',
  'ended',
  /** The leader changed. */
  'led',
  /** The district committed a plan, an operator override, a preemption call or a timing change. */
  'agreed',
  /**
   * No gateway was monitoring the district from `sinceMs` to `atMs`. That period is recorded only
   * in the cabinets' event logs.
   */
  'unwatched',
] as const;

export const eventSchema = Type.Object({
  ...headerFields,
  /** All gateways assign the same id to an event, so that it is stored only once. */
  id: Type.String({ minLength: 1, maxLength: 300 }),
  kind: Type.Enum(EVENT_KINDS),
  node: Type.Optional(idSchema),
  text,
  /** Who gave the command, as `greenwave history` shows it. */
  by: Type.Optional(text),
  /** The start time of the event. Set only for an event that covers a period of time. */
  sinceMs: Type.Optional(timestamp),
  /**
   * True if the command was committed, or the alarm ended, before the gateway started monitoring,
   * so the exact time is unknown.
   */
  isEarlier: Type.Optional(Type.Literal(true)),
});
export type CityEvent = Static<typeof eventSchema>;

/**
 * A chunk of an intersection's high-resolution event log: the events that were written after those
 * of the previous chunk. With it, the log is complete up to `untilMs` (exclusive), where the next
 * chunk starts unless the clock goes back. If events were deleted from the local log before they
 * could be forwarded, `lostMs` is the length of the gap.
 */
export const logChunkSchema = Type.Object({
  ...headerFields,
  intersection: idSchema,
  fromMs: timestamp,
  untilMs: timestamp,
  lostMs: Type.Optional(timestamp),
  /** Where the gateway continues: the last record that it has read from each process. */
  bookmarks: Type.Optional(
    Type.Array(Type.Object({ writer: text, run: text, counter: count, atMs: timestamp })),
  ),
  /** One row per event: milliseconds after `fromMs`, event code and parameter. */
  rows: Type.Array(Type.Tuple([count, count, count]), { maxItems: CHUNK_ROWS_MAX }),
});
export type LogChunk = Static<typeof logChunkSchema>;

/** Validators for received messages. Any client with publish permission can send arbitrary data. */
export const messageChecks = {
  summary: schemaCheck(summarySchema),
  map: schemaCheck(mapSchema),
  event: schemaCheck(eventSchema),
  log: schemaCheck(logChunkSchema),
};

export const encodeJson = (message: object): Uint8Array =>
  new TextEncoder().encode(JSON.stringify(message));

/**
 * Parses and validates a JSON message. Returns undefined if the message is malformed or invalid.
 */
export const decodeJson = <T>(
  bytes: Uint8Array,
  { isValid }: { isValid: (value: unknown) => value is T },
): T | undefined => {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
};
