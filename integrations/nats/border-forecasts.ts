/**
 * Forecasts of platoons over the borders of a district. Nodes forecast departures into all streets,
 * also into those that lead to other districts. The gateway tells these districts, and passes what it
 * hears from them on to its own nodes. To these it is a neighbour's forecast like any other: they
 * expect only the share that really comes, and only while nobody is in sight who could lose by it
 * (`machines/vehicle-detection/platoon-forecast.ts`).
 *
 * So a district that lies wastes some green, and nothing else. It can speak only of streets that lead
 * from it to here, and what it sends beyond its rate is dropped unread.
 *
 * Rejected: telling other districts that a street is full, too. Nodes give no green into a full
 * street, so a district that lies could hold up the traffic of its neighbours.
 */
import type { Forecast } from '../../machines/vehicle-detection/platoon-forecast.ts';
import { messages } from '../../protocol/cluster/event.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { read } from './messages.ts';

/** Older forecasts say nothing of the present. In milliseconds. */
const LATE_MS = 5_000;
/** More than a forecast needs with as many streets and vehicles as a node can tell. */
const BYTES_MAX = 20_000;
/**
 * For each intersection at the border, messages that are read in a second. Two gateways of a district
 * send one between them.
 */
const READ_A_SECOND = 4;

const { intersection, streets } = messages['arrivals.forecast'].payload.properties;
const borderForecastSchema = Type.Object({
  /** When it was sent, in Unix time. */
  atMs: Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  /** Both as in `arrivals.forecast`. */
  intersection,
  streets,
});
export type BorderForecast = Static<typeof borderForecastSchema>;
const check = schemaCheck(borderForecastSchema);

interface Neighbour {
  /** Streets from here to there. */
  readonly leaving: Set<string>;
  /** Streets from there to here. */
  readonly arriving: Set<string>;
  /** Intersections there from which these come. */
  readonly origins: Set<string>;
  /** Intersections here whose last forecast had vehicles: it has to be withdrawn. */
  readonly open: Set<string>;
  /** The present second, and how many messages were read in it. */
  second: number;
  count: number;
}

/** No id contains a space. */
const streetOf = (from: string, to: string): string => `${from} ${to}`;

export class BorderForecasts {
  readonly #neighbours = new Map<string, Neighbour>();

  constructor({ intersections, borders = [] }: Pick<District, 'intersections' | 'borders'>) {
    const here = new Set(intersections.map(({ id }) => id));
    for (const { from, to, district } of borders) {
      const { leaving, arriving, origins } = this.#neighbour(district);
      if (here.has(from)) leaving.add(streetOf(from, to));
      else {
        arriving.add(streetOf(from, to));
        origins.add(from);
      }
    }
  }

  /** The districts at the borders of this one. */
  get districts(): readonly string[] {
    return [...this.#neighbours.keys()];
  }

  /** What other districts should hear of this forecast of a node. */
  tell(
    { intersection: from, streets: all }: Pick<Forecast, 'intersection' | 'streets'>,
    atMs: number,
  ): { readonly district: string; readonly message: BorderForecast }[] {
    return [...this.#neighbours].flatMap(([district, { leaving, open }]) => {
      const told = all.filter(({ to }) => leaving.has(streetOf(from, to)));
      const isOver = open.delete(from);
      if (told.length > 0) open.add(from);
      else if (!isOver) return [];
      return [{ district, message: { atMs, intersection: from, streets: told } }];
    });
  }

  /** What the nodes should hear of a message from another district; undefined if nothing. */
  hear(bytes: Uint8Array, district: string, atMs: number): Forecast | undefined {
    const neighbour = this.#neighbours.get(district);
    if (!neighbour || bytes.length > BYTES_MAX || !mayRead(neighbour, atMs)) return undefined;
    const message = read(bytes, check);
    if (!message || Math.abs(atMs - message.atMs) > LATE_MS) return undefined;
    const { intersection: from, streets: all } = message;
    if (!neighbour.origins.has(from)) return undefined;
    const told = all.filter(({ to }) => neighbour.arriving.has(streetOf(from, to)));
    return { type: 'arrivals.forecast', intersection: from, streets: told, full: [] };
  }

  #neighbour(district: string): Neighbour {
    const known = this.#neighbours.get(district);
    if (known) return known;
    const lists = { leaving: new Set<string>(), arriving: new Set<string>() };
    const more = { origins: new Set<string>(), open: new Set<string>() };
    const neighbour = { ...lists, ...more, second: 0, count: 0 };
    this.#neighbours.set(district, neighbour);
    return neighbour;
  }
}

/** Whether one more message of this neighbour is read. Counts it. */
const mayRead = (neighbour: Neighbour, atMs: number): boolean => {
  const second = Math.floor(atMs / 1000);
  if (second !== neighbour.second) Object.assign(neighbour, { second, count: 0 });
  neighbour.count += 1;
  return neighbour.count <= READ_A_SECOND * neighbour.origins.size;
};
