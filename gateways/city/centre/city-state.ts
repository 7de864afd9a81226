/**
 * The control centre's state of all districts: the latest status of each district and its recent
 * events. The state is built only from messages, which may be duplicated or delayed, and may arrive
 * both directly and through a stream.
 *
 * This module reads no clock. The age of a status is derived from `seenMs`. For a message that
 * arrived directly, that is the arrival time. For a message from a stream it is the sender's
 * timestamp, because the message may have been stored for days.
 */
import { INTERSECTIONS_MAX } from '../../../protocol/district/district.ts';
import type { CityEvent, DistrictMap, LogChunk, Summary } from '../messages.ts';
import type { DeliveryAlarmKind } from './delivery-monitor.ts';
import { type ValidatedMessage, validateDelivery } from './message-validation.ts';
import { insertTimelineEvent, type TimelineEvent } from './timeline.ts';

/** Maximum number of districts. Messages from additional districts are rejected. */
export const DISTRICTS_MAX = 1_000;

/** An active alarm of the control centre: some of a district's messages do not reach it. */
export interface DeliveryAlarm {
  readonly alarm: DeliveryAlarmKind;
  readonly text: string;
  readonly sinceMs: number;
}

/** The changed fields of a district's state. The first update for a client contains all fields. */
export interface DistrictUpdate {
  readonly name: string;
  /**
   * The time, on the control centre's clock, at which the district's status summary was last known
   * to be current.
   */
  readonly seenMs?: number;
  readonly summary?: Summary;
  readonly map?: DistrictMap;
  readonly happenings?: readonly TimelineEvent[];
  readonly deliveryAlarms?: readonly DeliveryAlarm[];
}

export interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /**
   * The district's JetStream stream from which the message was copied. Undefined if the message
   * arrived through a core NATS subscription.
   */
  readonly origin?: string | undefined;
  /** Current time on the control centre's clock. */
  readonly nowMs: number;
}

type ApplyResult =
  | { readonly kind: 'news'; readonly news: DistrictUpdate }
  | { readonly kind: 'refused'; readonly district: string; readonly reason: string };

interface District {
  seenMs?: number;
  summary?: Summary;
  map?: DistrictMap;
  happenings: readonly TimelineEvent[];
  deliveryAlarms?: readonly DeliveryAlarm[];
  /** For each intersection, the time up to which its event log has been received. */
  readonly logEnds: Map<string, number>;
}

export class CityState {
  readonly #districts = new Map<string, District>();
  #rejectedCount = 0;

  /** Number of rejected messages. */
  get refused(): number {
    return this.#rejectedCount;
  }

  /** The full state of every district, as initial updates for a new client. */
  get districts(): DistrictUpdate[] {
    return [...this.#districts].map(([name, { logEnds: _, ...fields }]) => ({ name, ...fields }));
  }

  /** Validates a message and applies it to the state. Returns undefined if nothing changed. */
  apply(delivery: Delivery): ApplyResult | undefined {
    return this.applyValidated(validateDelivery(delivery), delivery);
  }

  applyValidated(received: ValidatedMessage, delivery: Delivery): ApplyResult | undefined {
    if (received.kind === 'refused') return this.#reject(received);
    const { district: name } = received.message;
    const district = this.#getOrCreateDistrict(name);
    if (!district) {
      const reason = `too many districts (the limit is ${DISTRICTS_MAX})`;
      return this.#reject({ kind: 'refused', district: name, reason });
    }
    const update = applyMessage(district, received, delivery);
    return update && { kind: 'news', news: { name, ...update } };
  }

  /** Adds an event that is known to be new. The update has it even if it is too old to be listed. */
  addEvent(event: CityEvent): DistrictUpdate | undefined {
    const district = this.#getOrCreateDistrict(event.district);
    if (!district) return undefined;
    const happening = toTimelineEvent(event);
    recordEvent(district, happening);
    return { name: event.district, happenings: [happening] };
  }

  /** Raises a delivery alarm, or ends it if `text` is undefined. */
  setDeliveryAlarm(
    name: string,
    { alarm, text, nowMs }: { alarm: DeliveryAlarmKind; text: string | undefined; nowMs: number },
  ): DistrictUpdate | undefined {
    const district = this.#getOrCreateDistrict(name);
    const before = district?.deliveryAlarms ?? [];
    const subject =
      text === undefined
        ? before.find((one) => one.alarm === alarm)
        : { alarm, text, sinceMs: nowMs };
    if (!district || !subject) return undefined;
    const kind = text === undefined ? 'ended' : 'raised';
    const others = before.filter((one) => one.alarm !== alarm);
    const deliveryAlarms = kind === 'raised' ? [...others, subject] : others;
    const id = `${kind} centre ${alarm} ${subject.sinceMs}`;
    const happening = { ...subject, id, kind, atMs: nowMs } as const;
    district.deliveryAlarms = deliveryAlarms;
    recordEvent(district, happening);
    return { name, deliveryAlarms, happenings: [happening] };
  }

  #reject(rejection: ApplyResult & { kind: 'refused' }): ApplyResult {
    this.#rejectedCount += 1;
    return rejection;
  }

  #getOrCreateDistrict(name: string): District | undefined {
    const existing = this.#districts.get(name);
    if (existing || this.#districts.size >= DISTRICTS_MAX) return existing;
    const district: District = { happenings: [], logEnds: new Map() };
    this.#districts.set(name, district);
    return district;
  }
}

type Changes = Omit<DistrictUpdate, 'name'>;

const applyMessage = (
  district: District,
  received: Exclude<ValidatedMessage, { kind: 'refused' }>,
  { origin, nowMs }: Delivery,
): Changes | undefined => {
  switch (received.kind) {
    case 'summary': {
      const { message: summary } = received;
      const isDirect = origin === undefined;
      // Skip a status summary that arrives through JetStream if it has already been received
      // through the direct subscription.
      if (!isDirect && district.summary && summary.atMs <= district.summary.atMs) return undefined;
      const seenMs = isDirect ? nowMs : Math.min(summary.atMs, nowMs);
      Object.assign(district, { summary, seenMs });
      return { summary, seenMs };
    }
    case 'map': {
      const { message: map } = received;
      const isSame = district.map && geometryKey(district.map) === geometryKey(map);
      district.map = map;
      return isSame ? undefined : { map };
    }
    case 'event':
      return recordEvent(district, toTimelineEvent(received.message));
    case 'log': {
      const gap = detectLogGap(district, received.message);
      return gap && recordEvent(district, gap);
    }
  }
};

const geometryKey = ({ intersections, links }: DistrictMap): string =>
  JSON.stringify([intersections, links]);

const recordEvent = (district: District, event: TimelineEvent): Changes | undefined => {
  const happenings = insertTimelineEvent(district.happenings, event);
  if (!happenings) return undefined;
  district.happenings = happenings;
  return { happenings: [event] };
};

const toTimelineEvent = ({ district: _, gateway, ...event }: CityEvent): TimelineEvent => event;

/** Detects a gap between the previous chunk of an event log and this chunk. */
const detectLogGap = (
  { logEnds }: District,
  { intersection, fromMs, untilMs, lostMs = 0 }: LogChunk,
): TimelineEvent | undefined => {
  const endMs = logEnds.get(intersection) ?? fromMs - lostMs;
  // Limit the number of tracked intersections, in case a sender uses invalid intersection ids.
  if (logEnds.size >= INTERSECTIONS_MAX && !logEnds.has(intersection)) return undefined;
  logEnds.set(intersection, Math.max(endMs, untilMs));
  if (fromMs <= endMs) return undefined;
  return {
    id: `log ${intersection} ${endMs}`,
    kind: 'logMissing',
    text: `part of the event log of ${intersection} is missing`,
    atMs: fromMs,
    sinceMs: endMs,
  };
};
