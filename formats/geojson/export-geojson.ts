/**
 * Implements `greenwave export --geojson`: exports the map of a district as GeoJSON (RFC 7946).
 *
 * A district file stores positions in metres, not degrees, because they come from networks and
 * plans with different projections. The user therefore supplies the coordinates of the first
 * intersection, and the other intersections are positioned relative to it.
 */
import { numbersOf } from '../../protocol/district/numbers.ts';
import { cycleTimingOf, markFreeIntersections } from '../../protocol/district/plan.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { readIntersectionStatuses } from './intersection-status.ts';

const DEGREE_M = 111_320;
/** Excludes the polar regions, where the length of a degree of longitude approaches zero. */
const LATITUDE_MAX = 85;

/**
 * Builds the GeoJSON text. `origin` is the latitude and longitude of the first intersection, such
 * as `50.1,8.6`. `status` is a file that contains the output of `greenwave status --json`.
 */
export const exportGeojson = (
  district: District,
  {
    origin,
    status,
  }: { readonly origin?: string | undefined; readonly status?: string | undefined },
) => {
  const statusOf =
    status === undefined ? undefined : readIntersectionStatuses(status, district.name);
  const { intersections, links } = district;
  const plans = district.plans.map((plan) => markFreeIntersections(plan, intersections));
  const project = createProjection(district, origin);
  const numbers = numbersOf(district).intersections;
  const points = intersections.map(({ id, position, node, nodes, control, groups, stages }) => ({
    type: 'Feature',
    id,
    geometry: { type: 'Point', coordinates: project(position) },
    properties: {
      id,
      name: numbers.get(id)?.name,
      number: numbers.get(id)?.device,
      node,
      nodes,
      control,
      groups: groups.map((group) => ({
        id: group.id,
        kind: group.kind,
        number: numbers.get(id)?.groups.get(group.id),
      })),
      stages: stages.map((stage) => stage.id),
      plans: plans.flatMap((plan) => {
        const planned = plan.intersections.find((one) => one.id === id);
        if (!planned) return [];
        const { free, splits } = planned;
        return [{ id: plan.id, ...(free && { free }), ...cycleTimingOf(plan, id), splits }];
      }),
      now: statusOf?.(id),
    },
  }));
  const coordinatesById = new Map(intersections.map(({ id, position }) => [id, project(position)]));
  const lines = links.flatMap((link) => {
    const [from, to] = [coordinatesById.get(link.from), coordinatesById.get(link.to)];
    if (!from || !to) return [];
    const geometry = { type: 'LineString', coordinates: [from, to] };
    return [{ type: 'Feature', geometry, properties: link }];
  });
  const features = [...points, ...lines];
  const text = `${JSON.stringify({ type: 'FeatureCollection', features })}\n`;
  return { text, count: features.length, noun: 'feature', warnings: [] };
};

/**
 * Returns a function that converts metres to [longitude, latitude], using a flat-earth
 * approximation.
 */
const createProjection = ({ intersections: [first] }: District, origin = '') => {
  const [latitude = Number.NaN, longitude = Number.NaN, ...others] = origin
    .split(',')
    .map((part) => (part.trim() === '' ? Number.NaN : Number(part)));
  const isValid = Math.abs(latitude) <= LATITUDE_MAX && Math.abs(longitude) <= 180;
  if (!isValid || others.length > 0) {
    const problem =
      origin === ''
        ? 'the district has no geographic coordinates'
        : `“${origin}” is not a valid latitude and longitude`;
    throw new OperatorError(
      `${problem}: specify the position of intersection ${first?.id} in degrees (--origin 50.11,8.68)`,
    );
  }
  const [x0, y0] = first?.position ?? [0, 0];
  const longitudeDegreeM = DEGREE_M * Math.cos((latitude * Math.PI) / 180);
  const roundDegrees = (degrees: number) => Math.round(degrees * 1e7) / 1e7;
  return ([x, y]: readonly [number, number]): [number, number] => [
    roundDegrees(longitude + (x - x0) / longitudeDegreeM),
    roundDegrees(latitude + (y - y0) / DEGREE_M),
  ];
};
