/**
 * What the centre knows of all districts: the last state of each, and what has happened there. It is
 * made from messages alone, which may come twice, late, or directly and from a stream.
 *
 * Nothing here reads a clock. How old a state is follows from `seenMs`: the time of its arrival if
 * it came directly, and otherwise the time that its sender gave it, because a stored message may
 * have waited for days.
 */
import { INTERSECTIONS_MAX } from '../../../protocol/district/district.ts';
import type { CityEvent, DistrictMap, LogPart, Summary } from '../messages.ts';
import { type Happening, withHappening } from './happenings.ts';
import { receive } from './reception.ts';

/** More districts than these are refused. */
export const DISTRICTS_MAX = 1_000;

/** What is new about a district, and at first everything. */
export interface DistrictNews {
  readonly name: string;
  /** When the district was like this, by the clock of the centre. */
  readonly seenMs?: number;
  readonly summary?: Summary;
  readonly map?: DistrictMap;
  readonly happenings?: readonly Happening[];
}

export interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /** The stream of the district that it was fetched from; undefined if it came directly. */
  readonly origin?: string | undefined;
  /** The time at the centre. */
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
  /** How far the log of each intersection has come. */
  readonly logEnds: Map<string, number>;
}

export class CityState {
  readonly #districts = new Map<string, District>();
  #refused = 0;

  /** How many messages were refused. */
  get refused(): number {
    return this.#refused;
  }

  /** Everything that is known, as news for whoever knows nothing yet. */
  get districts(): DistrictNews[] {
    return [...this.#districts].map(([name, { logEnds: _, ...known }]) => ({ name, ...known }));
  }

  /** Undefined if the message says nothing new. */
  hear(delivery: Delivery): Heard | undefined {
    const received = receive(delivery);
    if (received.kind === 'refused') return this.#refuse(received);
    const { district: name } = received.message;
    const district = this.#district(name);
    if (!district) {
      const reason = `one district more than ${DISTRICTS_MAX}`;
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
      // The stream has every summary that came directly, too.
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

/** What is missing between the last part of a log and this one. */
const missingBefore = (
  { logEnds }: District,
  { intersection, fromMs, untilMs, lostMs = 0 }: LogPart,
): Happening | undefined => {
  const endMs = logEnds.get(intersection) ?? fromMs - lostMs;
  // Only whoever invents names has more.
  if (logEnds.size >= INTERSECTIONS_MAX && !logEnds.has(intersection)) return undefined;
  logEnds.set(intersection, Math.max(endMs, untilMs));
  if (fromMs <= endMs) return undefined;
  return {
    id: `log ${intersection} ${endMs}`,
    kind: 'logMissing',
    text: `the log of ${intersection} is missing`,
    atMs: fromMs,
    sinceMs: endMs,
  };
};
