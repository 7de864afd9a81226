/**
 * Exchanges platoon forecasts across district borders. Nodes forecast departures into all streets,
 * including streets that lead to other districts. The gateway sends those forecasts to the other
 * districts, and relays their forecasts to its own nodes. A node treats a relayed forecast like one
 * from any neighbour: it scales the forecast by the share of vehicles that actually arrives, and
 * keeps its maximum greens and waiting limits (`machines/signals/vehicle-detection/links/platoon-forecast.ts`).
 * False forecasts from another district can therefore add delay, but have no other effect. A
 * district can forecast only for streets that lead from it into this district, and messages above
 * its rate limit are dropped without being parsed.
 * Rejected alternative: also reporting spillback across borders. Nodes withhold green from
 * movements into a street with spillback, so a false report could block the traffic of a
 * neighbouring district.
 */
import type { Forecast } from '../../machines/signals/vehicle-detection/links/platoon-forecast.ts';
import { messages } from '../../protocol/district/events/messages.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { decodeJson } from './messages.ts';

/** Forecasts older than this are stale and are dropped. */
const FORECAST_AGE_MS_MAX = 5_000;
/** Maximum message size. Exceeds the size of the largest forecast that a node can send. */
const MESSAGE_BYTES_MAX = 20_000;
/**
 * Maximum number of messages parsed per second for each border intersection. The two gateways of a
 * district together send one message per second for each intersection.
 */
const MESSAGES_PER_SECOND_MAX = 4;

const { intersection, streets } = messages['arrivals.forecast'].payload.properties;
const borderForecastSchema = Type.Object({
  /** Unix time at which the forecast was sent. */
  atMs: Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  /**
   * The forecast for one intersection. Its fields have the same meaning as in the
   * `arrivals.forecast` event.
   */
  intersection,
  streets,
});
export type BorderForecast = Static<typeof borderForecastSchema>;
const check = schemaCheck(borderForecastSchema);

interface Neighbour {
  /** Streets from this district to the neighbouring district. */
  readonly leaving: Set<string>;
  /** Streets from the neighbouring district to this district. */
  readonly arriving: Set<string>;
  /** The intersections in the neighbouring district from which streets lead into this district. */
  readonly origins: Set<string>;
  /**
   * The local intersections whose latest forecast to a neighbouring district predicted at least one
   * vehicle. The gateway must cancel each such forecast later.
   */
  readonly open: Set<string>;
  /** Rate limiter state: the current second, and the number of messages received in that second. */
  second: number;
  count: number;
}

/** Returns the lookup key of a street. Keys are unambiguous because ids contain no spaces. */
const streetKey = (from: string, to: string): string => `${from} ${to}`;

export class BorderForecasts {
  readonly #neighbours = new Map<string, Neighbour>();

  constructor({ intersections, borders = [] }: Pick<District, 'intersections' | 'borders'>) {
    const localIds = new Set(intersections.map(({ id }) => id));
    for (const { from, to, district } of borders) {
      const { leaving, arriving, origins } = this.#getOrCreateNeighbour(district);
      if (localIds.has(from)) leaving.add(streetKey(from, to));
      else {
        arriving.add(streetKey(from, to));
        origins.add(from);
      }
    }
  }

  /** Names of the neighbouring districts. */
  get districts(): readonly string[] {
    return [...this.#neighbours.keys()];
  }

  /** Converts a local node's forecast into the messages to send to neighbouring districts. */
  exportForecast(
    { intersection: from, streets: all }: Pick<Forecast, 'intersection' | 'streets'>,
    atMs: number,
  ): { readonly district: string; readonly message: BorderForecast }[] {
    return [...this.#neighbours].flatMap(([district, { leaving, open }]) => {
      const borderStreets = all.filter(({ to }) => leaving.has(streetKey(from, to)));
      const hadVehicles = open.delete(from);
      if (borderStreets.length > 0) open.add(from);
      else if (!hadVehicles) return [];
      return [{ district, message: { atMs, intersection: from, streets: borderStreets } }];
    });
  }

  /**
   * Converts a message from another district into a forecast for the local nodes. Returns undefined
   * if the message is invalid, stale or over the rate limit.
   */
  importForecast(bytes: Uint8Array, district: string, atMs: number): Forecast | undefined {
    const neighbour = this.#neighbours.get(district);
    if (!neighbour || bytes.length > MESSAGE_BYTES_MAX || !admitMessage(neighbour, atMs))
      return undefined;
    const message = decodeJson(bytes, check);
    if (!message || Math.abs(atMs - message.atMs) > FORECAST_AGE_MS_MAX) return undefined;
    const { intersection: from, streets: all } = message;
    if (!neighbour.origins.has(from)) return undefined;
    const borderStreets = all.filter(({ to }) => neighbour.arriving.has(streetKey(from, to)));
    return { type: 'arrivals.forecast', intersection: from, streets: borderStreets, full: [] };
  }

  #getOrCreateNeighbour(district: string): Neighbour {
    const existing = this.#neighbours.get(district);
    if (existing) return existing;
    const lists = { leaving: new Set<string>(), arriving: new Set<string>() };
    const more = { origins: new Set<string>(), open: new Set<string>() };
    const neighbour = { ...lists, ...more, second: 0, count: 0 };
    this.#neighbours.set(district, neighbour);
    return neighbour;
  }
}

/** Counts a message from a neighbouring district. Returns true if it is within the rate limit. */
const admitMessage = (neighbour: Neighbour, atMs: number): boolean => {
  const second = Math.floor(atMs / 1000);
  if (second !== neighbour.second) Object.assign(neighbour, { second, count: 0 });
  neighbour.count += 1;
  return neighbour.count <= MESSAGES_PER_SECOND_MAX * neighbour.origins.size;
};
