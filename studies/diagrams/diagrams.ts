/**
 * Draws the diagrams of a run: a time-space diagram of a corridor, and Purdue coordination diagrams
 * of its approaches in each direction. For a district without a corridor, draws Purdue diagrams of
 * the busiest approaches.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatLines, formatList } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { writeOutputFiles } from '../../runtime/files/output-file.ts';
import {
  type Corridor,
  type CorridorDirection,
  layOutCorridors,
} from '../../simulation/time-space/corridor.ts';
import { computeBands } from '../../simulation/time-space/green-band.ts';
import type { Polylines } from '../../simulation/time-space/vehicle-line.ts';
import {
  appendPoint,
  type Point,
  TRAJECTORY_TIMEOUT_MS,
} from '../../simulation/time-space/vehicle-line.ts';
import {
  buildShownStrip,
  findGreenPeriods,
  type TimeRange,
} from '../../simulation/traffic/lamp-strip.ts';
import {
  type ArrivalCounts,
  computePercentOnGreen,
  type Recording,
  type VehicleSnapshot,
} from '../drive/recording.ts';
import { type Approach, renderPurdueSvg } from './purdue-diagram.ts';
import { isSvgDocument } from './svg.ts';
import {
  type DirectionData,
  MARGIN_M,
  renderTimeSpaceSvg,
  type TimeSpaceDiagram,
} from './time-space-diagram.ts';

export interface DiagramOptions {
  readonly folder: string;
  readonly corridor: Corridor | undefined;
  /** The period that the time-space diagram shows. */
  readonly span: TimeRange;
  /** The heading of each diagram. */
  readonly title: string;
  readonly subtitle: string;
  /** Time of day at which the scenario starts, in seconds after midnight. */
  readonly beginS: number;
}

/** Maximum number of approaches drawn for a district without a corridor. */
const APPROACHES_MAX = 8;
/**
 * Allowance for the width of a junction. It is added to each link's length, which may not include
 * the junction.
 */
const JUNCTION_WIDTH_M = 20;

/**
 * Returns the planner's corridor, or else the whole street, that passes through all the given
 * intersections, and throws an `OperatorError` if there is none. Without `ids`, returns the
 * planner's longest corridor, or undefined if the district has none.
 */
export const selectCorridor = (
  district: Pick<District, 'intersections' | 'links'>,
  ids: readonly string[] | undefined,
): Corridor | undefined => {
  const planned = layOutCorridors(district);
  if (ids === undefined) return planned[0];
  const streets = layOutCorridors(district, { wholeStreets: true });
  const intersectionIdsOf = ({ stops }: Corridor) =>
    stops.map(({ intersection }) => intersection.id);
  const found = [...planned, ...streets].find((one) =>
    ids.every((id) => intersectionIdsOf(one).includes(id)),
  );
  if (found) return found;
  const list = formatLines(streets.map((one) => formatList(intersectionIdsOf(one))));
  throw new OperatorError(
    `--corridor: no corridor passes through ${ids.join(', ')}; ` +
      `${list ? `available corridors:${list}` : 'the district has no corridors'}`,
  );
};

/** Writes the SVG files and returns their paths. */
export const drawDiagrams = async (
  recording: Recording,
  district: District,
  options: DiagramOptions,
): Promise<string[]> => {
  const { folder, corridor } = options;
  await mkdir(folder, { recursive: true });
  const files = corridor
    ? [
        ['time-space.svg', drawTimeSpace(recording, district, corridor, options)] as const,
        ...corridor.ways.map(
          (way) => [`purdue-${way.name}.svg`, drawPurdue(recording, way, options)] as const,
        ),
      ]
    : [['purdue.svg', drawBusiestPurdue(recording, district, options)] as const];
  const outputs = files.map(([name, contents]) => ({ path: join(folder, name), contents }));
  writeOutputFiles(
    outputs.map((output) => ({ ...output, kind: 'report', isEarlierReport: isSvgDocument })),
  );
  return outputs.map(({ path }) => path);
};

const drawTimeSpace = (
  recording: Recording,
  district: District,
  corridor: Corridor,
  { span, title, subtitle, beginS }: DiagramOptions,
): string =>
  renderTimeSpaceSvg(buildTimeSpace(recording, { corridor, links: district.links, span, beginS }), {
    title: `${title}: time-space diagram`,
    subtitle,
  });

/** What a time-space diagram shows. Diagrams with the same view can be compared. */
export interface TimeSpaceView extends Pick<District, 'links'> {
  readonly corridor: Corridor;
  /** The other street of a corridor that has only one intersection. */
  readonly crossStreet?: Corridor | undefined;
  readonly span: TimeRange;
  /** Time of day at which the scenario starts, in seconds after midnight. */
  readonly beginS: number;
}

/** @param counted - The period for the arrivals on green. Default: the whole recording. */
export const buildTimeSpace = (
  recording: Recording,
  { corridor, crossStreet, links, span, beginS }: TimeSpaceView,
  counted?: TimeRange,
): TimeSpaceDiagram => {
  // A short period has too few arrivals for a percentage.
  const formatOnGreen = (counts: ArrivalCounts) =>
    counted
      ? `${counts.onGreen} of ${counts.arrivals}`
      : `${computePercentOnGreen(counts).toFixed(0)} %`;
  const ways = corridor.ways.map((way, index): DirectionData => {
    const stops = way.stops.map(({ intersection, groups }) => ({
      shown: buildShownStrip(recording.changesOf(intersection.id), groups, span),
      onGreen: formatOnGreen(recording.onGreen(intersection.id, groups, counted)),
    }));
    const passages = way.stops.map(({ travelMs }, k) => ({
      travelMs,
      greens: findGreenPeriods(stops[k]?.shown ?? []),
    }));
    return {
      way,
      stops,
      lines: buildTrajectories(recording.moments, way, { links, isDownwards: index > 0 }),
      bands: passages.length > 1 ? computeBands(passages) : [],
    };
  });
  const crossView = crossStreet && { corridor: crossStreet, links, span, beginS };
  return {
    corridor,
    span,
    beginS,
    ways,
    crossStreet: crossView && buildTimeSpace(recording, crossView, counted),
  };
};

interface Street extends Pick<District, 'links'> {
  /** The direction of travel in the diagram, if there is only one stop line. */
  readonly isDownwards?: boolean;
}

/**
 * Returns the trajectories of all vehicles on the street, including vehicles that turn off or enter
 * from a side street.
 */
export const buildTrajectories = (
  moments: readonly VehicleSnapshot[],
  way: CorridorDirection,
  street: Street,
): Polylines => {
  const mappings = buildDistanceMappings(way, street);
  const all: Point[][] = [];
  const open = new Map<string, Point[]>();
  for (const { ms, sightings } of moments) {
    for (const { vehicle, intersection, group, distanceM } of sightings) {
      const mapping = mappings.get(`${intersection} ${group}`);
      if (!mapping || distanceM > mapping.distanceM) continue;
      const point = { ms, m: mapping.lineM - mapping.sign * distanceM * mapping.scale };
      const line = open.get(vehicle);
      if (line && ms - (line.at(-1)?.ms ?? 0) < TRAJECTORY_TIMEOUT_MS) appendPoint(line, point);
      else {
        const newLine = [point];
        open.set(vehicle, newLine);
        all.push(newLine);
      }
    }
  }
  return all;
};

/** Maps a distance from a signal group's stop line to a position in the diagram. */
interface DistanceMapping {
  readonly lineM: number;
  readonly sign: 1 | -1;
  /**
   * Maximum distance upstream of the stop line at which a vehicle is drawn. Vehicles that are
   * further away are on another street.
   */
  readonly distanceM: number;
  /**
   * Scale factor from street distance to diagram distance. Both directions share one distance axis,
   * although their street lengths may differ.
   */
  readonly scale: number;
}

const buildDistanceMappings = (
  { stops }: CorridorDirection,
  { links, isDownwards }: Street,
): Map<string, DistanceMapping> => {
  const mappings = new Map<string, DistanceMapping>();
  const riseM = (stops.at(-1)?.distanceM ?? 0) - (stops[0]?.distanceM ?? 0);
  const sign = riseM < 0 || (riseM === 0 && isDownwards) ? -1 : 1;
  stops.forEach(({ intersection: { id }, distanceM: lineM, groups }, k) => {
    const before = stops[k - 1];
    const link = links.find(({ from, to }) => from === before?.intersection.id && to === id);
    const distanceM = link ? link.lengthM + JUNCTION_WIDTH_M : MARGIN_M;
    const scale = link && before ? Math.abs(lineM - before.distanceM) / link.lengthM : 1;
    for (const group of link?.toGroups ?? groups) {
      mappings.set(`${id} ${group}`, { lineM, sign, distanceM, scale });
    }
  });
  return mappings;
};

const buildApproach = (
  recording: Recording,
  { name, intersection, groups }: { name: string; intersection: string; groups: readonly string[] },
): Approach => ({
  name,
  greens: findGreenPeriods(
    buildShownStrip(recording.changesOf(intersection), groups, recording.whole),
  ),
  arrivals: recording.arrivalsAt(intersection, groups),
  onGreen: recording.onGreen(intersection, groups).onGreen,
});

const drawPurdue = (
  recording: Recording,
  way: CorridorDirection,
  { title, subtitle, beginS }: DiagramOptions,
): string => {
  const approaches = way.stops.map(({ intersection: { id }, groups }) =>
    buildApproach(recording, { name: `${id}, ${groups.join(' and ')}`, intersection: id, groups }),
  );
  const fullTitle = `${title}: arrivals ${way.name} (Purdue coordination diagram)`;
  return renderPurdueSvg({ title: fullTitle, subtitle, span: recording.whole, beginS, approaches });
};

const drawBusiestPurdue = (
  recording: Recording,
  { intersections }: District,
  { title, subtitle, beginS }: DiagramOptions,
): string => {
  const approaches = intersections
    .flatMap(({ id, groups }) =>
      groups.map((group) =>
        buildApproach(recording, {
          name: `${id}, ${group.id}`,
          intersection: id,
          groups: [group.id],
        }),
      ),
    )
    .filter(({ arrivals }) => arrivals.length > 0)
    .sort((a, b) => b.arrivals.length - a.arrivals.length)
    .slice(0, APPROACHES_MAX);
  const fullTitle = `${title}: arrivals (Purdue coordination diagram)`;
  return renderPurdueSvg({ title: fullTitle, subtitle, span: recording.whole, beginS, approaches });
};
