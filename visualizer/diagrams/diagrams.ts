/**
 * Draws the diagrams of a run: a time-space diagram of a corridor, and Purdue coordination diagrams
 * of its approaches in each direction. For a district without a corridor, draws Purdue diagrams of
 * the busiest approaches.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Moment, percentOf, type Recording } from '../../integrations/sumo/drive/recording.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { greensOf, type Span, shownStrip } from '../../simulation/traffic/lamp-strip.ts';
import { type Corridor, corridorsOf, type Way } from '../model/time-space/corridor.ts';
import { bandsOf } from '../model/time-space/green-band.ts';
import type { Lines } from '../model/time-space/trajectories.ts';
import { extend, GONE_MS, type Point } from '../model/time-space/vehicle-line.ts';
import { type Approach, purdueSvg } from './purdue-diagram.ts';
import { BEYOND_M, timeSpaceSvg, type WayDrawn } from './time-space-diagram.ts';

export interface DiagramOptions {
  readonly folder: string;
  readonly corridor: Corridor | undefined;
  /** The period that the time-space diagram shows. */
  readonly span: Span;
  /** The heading of each diagram. */
  readonly title: string;
  readonly subtitle: string;
  /** Time of day at which the scenario starts, in seconds after midnight. */
  readonly beginS: number;
}

/** Maximum number of approaches drawn for a district without a corridor. */
const APPROACHES_MAX = 8;
/** Allowance for the width of a junction, which a link's length may exclude. */
const SLACK_M = 20;

/**
 * Returns the corridor that passes through all the given intersections, and throws an
 * `OperatorError` if there is none. Without `ids`, returns the longest corridor, or undefined if
 * the district has none.
 */
export const corridorThrough = (
  district: District,
  ids: readonly string[] | undefined,
): Corridor | undefined => {
  const all = corridorsOf(district);
  if (ids === undefined) return all[0];
  const namesOf = ({ stops }: Corridor) => stops.map(({ intersection }) => intersection.id);
  const found = all.find((one) => ids.every((id) => namesOf(one).includes(id)));
  if (found) return found;
  const list = all.map((one) => `\n  ${namesOf(one).join(', ')}`).join('');
  throw new OperatorError(
    `--corridor: no corridor passes through ${ids.join(', ')}; ` +
      `${list ? `available corridors:${list}` : 'the district has no corridors'}`,
  );
};

/** Writes the SVG files and returns their paths. */
export const drawDiagrams = async (
  record: Recording,
  district: District,
  options: DiagramOptions,
): Promise<string[]> => {
  const { folder, corridor } = options;
  await mkdir(folder, { recursive: true });
  const files = corridor
    ? [
        ['time-space.svg', timeSpaceOf(record, district, corridor, options)] as const,
        ...corridor.ways.map(
          (way) => [`purdue-${way.name}.svg`, purdueOf(record, way, options)] as const,
        ),
      ]
    : [['purdue.svg', purdueOfBusiest(record, district, options)] as const];
  const written: string[] = [];
  for (const [name, text] of files) {
    const file = join(folder, name);
    await writeFile(file, text);
    written.push(file);
  }
  return written;
};

const timeSpaceOf = (
  record: Recording,
  district: District,
  corridor: Corridor,
  { span, title, subtitle, beginS }: DiagramOptions,
): string => {
  const ways = corridor.ways.map((way): WayDrawn => {
    const stops = way.stops.map(({ intersection, groups }) => ({
      shown: shownStrip(record.changesOf(intersection.id), groups, span),
      onGreenPercent: percentOf(record.onGreen(intersection.id, groups)),
    }));
    const passages = way.stops.map(({ travelMs }, k) => ({
      travelMs,
      greens: greensOf(stops[k]?.shown ?? []),
    }));
    return { way, stops, lines: linesOf(record.moments, way, district), bands: bandsOf(passages) };
  });
  const named = `${title}: time-space diagram`;
  return timeSpaceSvg({ title: named, subtitle, corridor, span, beginS, ways });
};

/**
 * Returns the trajectories of all vehicles on the street, including vehicles that turn off or enter
 * from a side street.
 */
export const linesOf = (moments: readonly Moment[], way: Way, district: District): Lines => {
  const places = placesOn(way, district);
  const all: Point[][] = [];
  const open = new Map<string, Point[]>();
  for (const { ms, sightings } of moments) {
    for (const { vehicle, intersection, group, distanceM } of sightings) {
      const place = places.get(`${intersection} ${group}`);
      if (!place || distanceM > place.distanceM) continue;
      const point = { ms, m: place.lineM - place.sign * distanceM * place.scale };
      const line = open.get(vehicle);
      if (line && ms - (line.at(-1)?.ms ?? 0) < GONE_MS) extend(line, point);
      else {
        const fresh = [point];
        open.set(vehicle, fresh);
        all.push(fresh);
      }
    }
  }
  return all;
};

/** Maps a distance from a signal group's stop line to a position in the diagram. */
interface PlaceOn {
  readonly lineM: number;
  readonly sign: 1 | -1;
  /** Maximum distance from the stop line. Vehicles beyond it are on another street. */
  readonly distanceM: number;
  /**
   * Diagram metres per street metre. Both directions share one distance axis, although their
   * lengths may differ.
   */
  readonly scale: number;
}

const placesOn = ({ stops }: Way, { links }: District): Map<string, PlaceOn> => {
  const places = new Map<string, PlaceOn>();
  const sign = (stops.at(-1)?.distanceM ?? 0) >= (stops[0]?.distanceM ?? 0) ? 1 : -1;
  stops.forEach(({ intersection: { id }, distanceM: lineM, groups }, k) => {
    const before = stops[k - 1];
    const link = links.find(({ from, to }) => from === before?.intersection.id && to === id);
    const distanceM = link ? link.lengthM + SLACK_M : BEYOND_M;
    const scale = link && before ? Math.abs(lineM - before.distanceM) / link.lengthM : 1;
    for (const group of link?.toGroups ?? groups) {
      places.set(`${id} ${group}`, { lineM, sign, distanceM, scale });
    }
  });
  return places;
};

const approachOf = (
  record: Recording,
  { name, intersection, groups }: { name: string; intersection: string; groups: readonly string[] },
): Approach => ({
  name,
  greens: greensOf(shownStrip(record.changesOf(intersection), groups, record.whole)),
  arrivals: record.arrivalsAt(intersection, groups),
  onGreen: record.onGreen(intersection, groups).onGreen,
});

const purdueOf = (
  record: Recording,
  way: Way,
  { title, subtitle, beginS }: DiagramOptions,
): string => {
  const approaches = way.stops.map(({ intersection: { id }, groups }) =>
    approachOf(record, { name: `${id}, ${groups.join(' and ')}`, intersection: id, groups }),
  );
  const named = `${title}: arrivals ${way.name} (Purdue coordination diagram)`;
  return purdueSvg({ title: named, subtitle, span: record.whole, beginS, approaches });
};

const purdueOfBusiest = (
  record: Recording,
  { intersections }: District,
  { title, subtitle, beginS }: DiagramOptions,
): string => {
  const approaches = intersections
    .flatMap(({ id, groups }) =>
      groups.map((group) =>
        approachOf(record, {
          name: `${id}, ${group.id}`,
          intersection: id,
          groups: [group.id],
        }),
      ),
    )
    .filter(({ arrivals }) => arrivals.length > 0)
    .sort((a, b) => b.arrivals.length - a.arrivals.length)
    .slice(0, APPROACHES_MAX);
  const named = `${title}: arrivals (Purdue coordination diagram)`;
  return purdueSvg({ title: named, subtitle, span: record.whole, beginS, approaches });
};
