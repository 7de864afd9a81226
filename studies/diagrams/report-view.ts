/** Selects the street and the period for the time-space diagrams of a report. */
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Corridor, CorridorDirection } from '../../simulation/time-space/corridor.ts';
import { type Head, layOutIntersections } from '../../simulation/traffic/intersection-layout.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { selectCorridor, type TimeSpaceView } from './diagrams.ts';

/** A longer period is illegible on a printed page. */
const SPAN_S = 300;
/** The period starts once the network has filled, but early, because it is simulated again. */
const START_S_MAX = 900;
/** Approaches whose directions have a smaller cosine are opposite each other. */
const OPPOSITE_COSINE_MAX = -0.7;

export interface ViewOptions {
  /** Intersections that the corridor must pass through. Default: the longest corridor. */
  readonly corridor?: readonly string[] | undefined;
  readonly span?: TimeRange | undefined;
}

/**
 * Returns undefined if the district has no through traffic. Throws `OperatorError` if the options do
 * not fit the scenario.
 */
export const selectReportView = (
  district: District,
  { beginS, endS, roads }: Pick<SumoScenario, 'beginS' | 'roads'> & { endS?: number | undefined },
  options: ViewOptions = {},
): TimeSpaceView | undefined => {
  const longest = selectCorridor(district, options.corridor);
  const [corridor, crossStreet] = longest ? [longest] : findMainStreets(district, roads);
  const durationS = endS === undefined ? SPAN_S : endS - beginS;
  const fromS = Math.min(START_S_MAX, Math.max(0, Math.floor((durationS - SPAN_S) / 2)));
  const span = { fromMs: fromS * 1000, toMs: Math.min(fromS + SPAN_S, durationS) * 1000 };
  if (options.span && endS !== undefined && options.span.toMs > durationS * 1000) {
    throw new OperatorError(`--span must end within the run, which lasts ${durationS} s`);
  }
  return (
    corridor && { corridor, crossStreet, links: district.links, span: options.span ?? span, beginS }
  );
};

/** Returns the street with the most through lanes and its cross street, as corridors of one stop. */
const findMainStreets = (
  { intersections, links }: District,
  { edges }: SumoScenario['roads'],
): (Corridor | undefined)[] => {
  const speeds = new Map(
    [...edges.values()].flatMap(({ lanes }) => lanes.map(({ id, speedMps }) => [id, speedMps])),
  );
  const streets = layOutIntersections(intersections, links).flatMap(({ id, heads }) => {
    const intersection = intersections.find((one) => one.id === id);
    if (!intersection) return [];
    const through = heads.filter(({ kind, turns }) => kind !== 'pedestrian' && /^$|s/.test(turns));
    const toWay = (head: Head): CorridorDirection & { lanes: number } => {
      const groups = through.filter((one) => cosineOf(one, head) > 0.99).map(({ group }) => group);
      const own = intersection.groups.filter((group) => groups.includes(group.id));
      const lanes = own.flatMap(({ movements = [] }) => movements.map(({ from }) => from));
      // The lanes of a district from a Synchro file are not SUMO's, but its groups have speeds.
      const speedsMps = [
        ...lanes.map((lane) => speeds.get(lane) ?? 0),
        ...own.map(({ speedMps = 0 }) => speedMps),
      ];
      return {
        name: nameDirection(head),
        stops: [{ intersection, distanceM: 0, travelMs: 0, groups }],
        speedMps: Math.max(0, ...speedsMps),
        lanes: new Set(lanes).size,
      };
    };
    return through.map((head) => {
      const opposite = through.find((one) => cosineOf(one, head) < OPPOSITE_COSINE_MAX);
      const ways = [head, ...(opposite ? [opposite] : [])].map(toWay);
      const lanes = ways.reduce((sum, way) => sum + way.lanes, 0);
      return { id, stops: [{ intersection, distanceM: 0 }], ways, lanes };
    });
  });
  const [main] = streets.sort((a, b) => b.lanes - a.lanes);
  const isMainWay = ({ name }: CorridorDirection) => main?.ways.some((way) => way.name === name);
  return [main, streets.find(({ id, ways }) => id === main?.id && !ways.some(isMainWay))];
};

const cosineOf = ({ towards: a }: Head, { towards: b }: Head): number => a.x * b.x + a.y * b.y;

/** `towards` points to where the traffic comes from. */
const nameDirection = ({ towards: { x, y } }: Head): string => {
  if (Math.abs(x) > Math.abs(y)) return x < 0 ? 'eastbound' : 'westbound';
  return y < 0 ? 'northbound' : 'southbound';
};
