/**
 * What a district tells the centre of its city. A summary has counts and exceptions, so that it
 * stays small in a large district: whatever is not named there works as planned.
 */
import { alarmSchema } from '../../protocol/alarms.ts';
import { nameSchema } from '../../protocol/cluster/log-commands.ts';
import { INTERSECTIONS_MAX, idSchema, LINKS_MAX } from '../../protocol/district/district.ts';
import { extended, type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';

/** The most events in one part of a log: 300 kB, of the megabyte that a server takes. */
export const PART_ROWS_MAX = 20_000;
/** More alarms than these are told by their number alone. */
export const ALARMS_TOLD_MAX = 100;

const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const instant = Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const ids = Type.Array(idSchema, { maxItems: INTERSECTIONS_MAX });
const text = Type.String({ maxLength: 1000 });

/** Who told it, and when by the clock of its host, in Unix time. */
const toldFields = {
  district: nameSchema,
  /** The gateway that tells it. A district may have two. */
  gateway: Type.String({ minLength: 1, maxLength: 64 }),
  atMs: instant,
};

export const districtAlarmSchema = extended(alarmSchema, { node: idSchema });

export const summarySchema = Type.Object({
  ...toldFields,
  /** Where the stream of the district is kept, if its server names a domain. */
  domain: Type.Optional(Type.String({ maxLength: 200 })),
  leader: Type.Optional(idSchema),
  term: count,
  commit: count,
  /** The server has everything that this gateway saw until then. */
  toldMs: instant,
  /** Nodes that belong to the district, and how many of them are there. */
  nodes: count,
  present: count,
  intersections: count,
  plan: Type.Optional(Type.Object({ id: idSchema, cycleS: Type.Number() })),
  /** Intersections whose lamps do not run their stages, by what they do instead. */
  unserved: ids,
  latched: ids,
  flashing: ids,
  dark: ids,
  preempted: ids,
  /** How many things stand by order. */
  orders: count,
  alarms: Type.Array(districtAlarmSchema, { maxItems: ALARMS_TOLD_MAX }),
  alarmCount: count,
});
export type Summary = Static<typeof summarySchema>;

const coordinate = Type.Number({ minimum: -1e9, maximum: 1e9 });

export const mapSchema = Type.Object({
  ...toldFields,
  intersections: Type.Array(
    Type.Object({
      id: idSchema,
      /** In metres, as in the district file: x to the east, y to the north. */
      x: coordinate,
      y: coordinate,
    }),
    { maxItems: INTERSECTIONS_MAX },
  ),
  /** Streets, by the places of their ends in `intersections`. */
  links: Type.Array(Type.Tuple([count, count]), { maxItems: LINKS_MAX }),
});
export type DistrictMap = Static<typeof mapSchema>;

export const EVENT_KINDS = [
  /** An alarm was raised, or is over. */
  'raised',
  'ended',
  /** Another node leads. */
  'led',
  /** The district has agreed on a plan, an order, a call or other timing. */
  'agreed',
  /** No gateway watched from `sinceMs` until `atMs`: what happened then is in the cabinets. */
  'unwatched',
] as const;

export const eventSchema = Type.Object({
  ...toldFields,
  /** The same for every gateway that sees it, so that each event is kept once. */
  id: Type.String({ minLength: 1, maxLength: 300 }),
  kind: Type.Enum(EVENT_KINDS),
  node: Type.Optional(idSchema),
  text,
  /** When it began, if that was earlier. */
  sinceMs: Type.Optional(instant),
  /** It was agreed on before the gateway watched, nobody knows when. */
  isEarlier: Type.Optional(Type.Literal(true)),
});
export type CityEvent = Static<typeof eventSchema>;

/**
 * One part of the high-resolution log of an intersection: all events from `fromMs`, and before
 * `untilMs`. It begins where the last part ended, or `lostMs` later: the cabinet had deleted what was
 * between before anybody fetched it.
 */
export const logPartSchema = Type.Object({
  ...toldFields,
  intersection: idSchema,
  fromMs: instant,
  untilMs: instant,
  lostMs: Type.Optional(instant),
  /** Rows of time in milliseconds after `fromMs`, event code and parameter. */
  rows: Type.Array(Type.Tuple([count, count, count]), { maxItems: PART_ROWS_MAX }),
});
export type LogPart = Static<typeof logPartSchema>;

/** Whoever can publish on a subject can send anything, so everything received is checked. */
export const checks = {
  summary: schemaCheck(summarySchema),
  map: schemaCheck(mapSchema),
  event: schemaCheck(eventSchema),
  log: schemaCheck(logPartSchema),
};

export const bytesOf = (message: object): Uint8Array =>
  new TextEncoder().encode(JSON.stringify(message));

/** The message in these bytes, or undefined if it is none. */
export const read = <T>(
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
