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
import type { CityEvent, DistrictMap, LogPart, Summary } from '../messages.ts';
import { type Happening, withHappening } from './happenings.ts';
import { receive } from './reception.ts';

/** Maximum number of districts. Messages from additional districts are rejected. */
export const DISTRICTS_MAX = 1_000;

/** The changed fields of a district's state. The first update for a client contains all fields. */
export interface DistrictNews {
  readonly name: string;
  /** Time at which the summary was current, on the control centre's clock. */
  readonly seenMs?: number;
  readonly summary?: Summary;
  readonly map?: DistrictMap;
  readonly happenings?: readonly Happening[];
}

export interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /** The district stream that the message was sourced from. Undefined if it arrived directly. */
  readonly origin?: string | undefined;
  /** Current time on the control centre's clock. */
  readonly nowMs: number;
}

type Heard =
  | { readonly kind: 'news'; readonly news: DistrictNews }
  | { readonly kind: 'refused'; readonly district: string; readonly reason: string };

interface District {
  seenMs?: number;
  summary?: Summary;
  map?: DistrictMap;
  happenings: readonly Happening[];
  /** End time of the received event log, by intersection. */
  readonly logEnds: Map<string, number>;
}

export class CityState {
  readonly #districts = new Map<string, District>();
  #refused = 0;

  /** Number of rejected messages. */
  get refused(): number {
    return this.#refused;
  }

  /** The full state of every district, as initial updates for a new client. */
  get districts(): DistrictNews[] {
    return [...this.#districts].map(([name, { logEnds: _, ...known }]) => ({ name, ...known }));
  }

  /** Validates a message and applies it to the state. Returns undefined if nothing changed. */
  hear(delivery: Delivery): Heard | undefined {
    const received = receive(delivery);
    if (received.kind === 'refused') return this.#refuse(received);
    const { district: name } = received.message;
    const district = this.#district(name);
    if (!district) {
      const reason = `too many districts (the limit is ${DISTRICTS_MAX})`;
      return this.#refuse({ kind: 'refused', district: name, reason });
    }
    const news = newsOf(district, received, delivery);
    return news && { kind: 'news', news: { name, ...news } };
  }

  #refuse(refusal: Heard & { kind: 'refused' }): Heard {
    this.#refused += 1;
    return refusal;
  }

  #district(name: string): District | undefined {
    const known = this.#districts.get(name);
    if (known || this.#districts.size >= DISTRICTS_MAX) return known;
    const district: District = { happenings: [], logEnds: new Map() };
    this.#districts.set(name, district);
    return district;
  }
}

type News = Omit<DistrictNews, 'name'>;

const newsOf = (
  district: District,
  received: Exclude<ReturnType<typeof receive>, { kind: 'refused' }>,
  { origin, nowMs }: Delivery,
): News | undefined => {
  switch (received.kind) {
    case 'summary': {
      const { message: summary } = received;
      const isDirect = origin === undefined;
      // The stream also delivers summaries that already arrived directly; skip those.
      if (!isDirect && district.summary && summary.atMs <= district.summary.atMs) return undefined;
      const seenMs = isDirect ? nowMs : Math.min(summary.atMs, nowMs);
      Object.assign(district, { summary, seenMs });
      return { summary, seenMs };
    }
    case 'map': {
      const { message: map } = received;
      const isSame = district.map && shapeOf(district.map) === shapeOf(map);
      district.map = map;
      return isSame ? undefined : { map };
    }
    case 'event':
      return happened(district, happeningOf(received.message));
    case 'log': {
      const missing = missingBefore(district, received.message);
      return missing && happened(district, missing);
    }
  }
};

const shapeOf = ({ intersections, links }: DistrictMap): string =>
  JSON.stringify([intersections, links]);

const happened = (district: District, one: Happening): News | undefined => {
  const happenings = withHappening(district.happenings, one);
  if (!happenings) return undefined;
  district.happenings = happenings;
  return { happenings: [one] };
};

const happeningOf = ({ district: _, gateway, ...event }: CityEvent): Happening => event;

/** Detects a gap between the previous chunk of an event log and this chunk. */
const missingBefore = (
  { logEnds }: District,
  { intersection, fromMs, untilMs, lostMs = 0 }: LogPart,
): Happening | undefined => {
  const endMs = logEnds.get(intersection) ?? fromMs - lostMs;
  // Only a sender that invents intersection ids can exceed this limit.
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
