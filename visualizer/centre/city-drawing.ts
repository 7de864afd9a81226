/**
 * Draws the city map: each district as a frame that contains its streets and intersections. When
 * zoomed out, an intersection is a dot coloured by its status. Names appear once there is enough
 * space.
 */
import { findAbnormalGroups } from '../../gateways/city/centre/condition.ts';
import { computeFrame, type DistrictOffset } from '../../gateways/city/centre/layout.ts';
import type { DistrictMap, Summary } from '../../gateways/city/messages.ts';
import { font, type Paint } from '../elements/paint.ts';
import { type Camera, type Size, toPane, type Vector } from '../model/geometry.ts';
import type { ShownDistrict } from './city-model.ts';
import { formatAge } from './city-text.ts';

export interface Scene {
  readonly districts: readonly ShownDistrict[];
  readonly offsets: ReadonlyMap<string, DistrictOffset>;
  readonly selected: string | undefined;
  readonly camera: Camera;
  readonly size: Size;
  readonly paint: Paint;
}

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Returns the rectangle that encloses a district on the canvas, in pixels. */
export const computeBox = (
  map: DistrictMap,
  [dx, dy]: DistrictOffset,
  { camera, size }: Scene,
): Box => {
  const { left, high, right, low } = computeFrame(map);
  const { x, y } = toPane(camera, size, { x: left + dx, y: high + dy });
  return { x, y, width: (right - left) * camera.scale, height: (high - low) * camera.scale };
};

/**
 * Intersection names are drawn once the district's longest street is at least this long on screen.
 */
const LABELLED_STREET_PX_MIN = 60;
/**
 * If intersection dots are smaller than this radius, they are drawn as squares and streets are one
 * pixel wide. Without a GPU, drawing thousands of circles and wide lines takes longer than one
 * frame.
 */
const ROUND_DOT_PX_MIN = 2.5;
/** Position of the district's name within the district's rectangle, in pixels. */
const LABEL_PX = 16;
const LABEL_X = 8;

export const drawCity = (context: CanvasRenderingContext2D, scene: Scene): void => {
  const { size, paint, offsets, districts } = scene;
  context.fillStyle = paint.ground;
  context.fillRect(0, 0, size.width, size.height);
  for (const district of districts) {
    const { map, name } = district;
    const offset = offsets.get(name);
    if (!map || !offset) continue;
    const box = computeBox(map, offset, scene);
    if (box.x > size.width || box.y > size.height) continue;
    if (box.x + box.width < 0 || box.y + box.height < 0) continue;
    drawFrame(context, scene, district, box);
    drawStreets(context, scene, district, { map, offset, box });
    drawLabel(context, scene, district, box);
  }
};

/**
 * Returns a cache key for everything drawn for a district except its street layout. The canvas is
 * redrawn only when the key changes.
 */
export const buildRedrawKey = (district: ShownDistrict): string => {
  const { name, condition, summary } = district;
  return JSON.stringify([
    name,
    condition,
    captionOf(district),
    summary && findAbnormalGroups(summary),
  ]);
};

const captionOf = ({ condition, ageMs, summary }: ShownDistrict): string =>
  condition === 'silent' ? `${formatAge(ageMs)} old` : (summary?.plan?.id ?? '');

const colourOf = ({ condition }: ShownDistrict, paint: Paint): string =>
  ({ urgent: paint.bad, trouble: paint.warn, silent: paint.faint, well: paint.line })[condition];

const drawFrame = (
  context: CanvasRenderingContext2D,
  { paint, selected }: Scene,
  district: ShownDistrict,
  { x, y, width, height }: Box,
): void => {
  const gap = Math.min(3, width / 20);
  const isSelected = selected === district.name;
  context.beginPath();
  context.roundRect(x + gap, y + gap, width - 2 * gap, height - 2 * gap, 6);
  context.fillStyle = paint.panel;
  context.fill();
  context.lineWidth = isSelected ? 3 : district.condition === 'well' ? 1 : 2;
  context.strokeStyle = isSelected ? paint.accent : colourOf(district, paint);
  // A dashed outline marks a district whose status is stale.
  context.setLineDash(district.condition === 'silent' ? [5, 4] : []);
  context.stroke();
  context.setLineDash([]);
};

const drawStreets = (
  context: CanvasRenderingContext2D,
  { camera, size, paint }: Scene,
  { summary, condition }: ShownDistrict,
  { map, offset: [dx, dy], box }: { map: DistrictMap; offset: DistrictOffset; box: Box },
): void => {
  const { intersections, links } = map;
  const points = intersections.map(({ x, y }) => toPane(camera, size, { x: x + dx, y: y + dy }));
  context.beginPath();
  let longest = 0;
  for (const [from, to] of links) {
    const [one, other] = [points[from], points[to]];
    if (!one || !other) continue;
    context.moveTo(one.x, one.y);
    context.lineTo(other.x, other.y);
    longest = Math.max(longest, Math.hypot(one.x - other.x, one.y - other.y));
  }
  const radius = Math.min(9, Math.max(1.6, longest / 12));
  const isZoomedOut = radius < ROUND_DOT_PX_MIN;
  context.lineWidth = isZoomedOut ? 1 : Math.min(10, longest / 14);
  context.strokeStyle = paint.street;
  context.stroke();
  const isKnown = summary !== undefined && condition !== 'silent';
  const colours = isKnown ? mapAbnormalColours(summary, paint) : undefined;
  const dot = ({ x, y }: Vector, size: number) => {
    context.moveTo(x + size, y);
    context.arc(x, y, size, 0, 2 * Math.PI);
  };
  context.fillStyle = isKnown ? paint.green : paint.unlit;
  const side = Math.round(1.8 * radius);
  context.beginPath();
  for (const point of points) {
    if (isZoomedOut)
      context.fillRect(Math.round(point.x - side / 2), Math.round(point.y - side / 2), side, side);
    else dot(point, radius);
  }
  context.fill();
  for (const [k, point] of points.entries()) {
    const colour = colours?.get(intersections[k]?.id ?? '');
    if (colour === undefined) continue;
    context.beginPath();
    dot(point, Math.max(3.5, radius * 1.4));
    context.fillStyle = colour;
    context.fill();
  }
  if (longest < LABELLED_STREET_PX_MIN || box.height < 4 * LABEL_PX) return;
  context.fillStyle = paint.text;
  context.font = font(12);
  context.textAlign = 'left';
  for (const [k, { x, y }] of points.entries()) {
    const id = intersections[k]?.id ?? '';
    const lastX = box.x + box.width - LABEL_X - context.measureText(id).width;
    context.fillText(id, Math.min(x + radius + 3, lastX), y - radius - 3);
  }
};

/** Returns the colours of the intersections that are not in normal operation. */
const mapAbnormalColours = (summary: Summary, paint: Paint): ReadonlyMap<string, string> => {
  const colours = { urgent: paint.bad, trouble: paint.warn, well: paint.accent };
  // Reverse the list, so that the most severe status of each intersection is written last and
  // overwrites less severe ones.
  return new Map(
    findAbnormalGroups(summary)
      .reverse()
      .flatMap(({ condition, intersections }) =>
        intersections.map((id) => [id, colours[condition]] as const),
      ),
  );
};

/**
 * Draws the district's name. If there is space, also draws the active signal plan or the age of the
 * district's last status report.
 */
const drawLabel = (
  context: CanvasRenderingContext2D,
  { paint }: Scene,
  district: ShownDistrict,
  { x, y, width, height }: Box,
): void => {
  const isLow = height < 2 * LABEL_PX;
  // A district along one street has no room for its name, which then stands above it.
  if (width < 34 || (isLow && width < 2 * height)) return;
  const { name, condition } = district;
  const availableWidth = isLow ? width : width - 2 * LABEL_X;
  context.textAlign = 'left';
  context.font = font(width < 100 ? 11 : 13, 650);
  context.fillStyle = condition === 'urgent' ? paint.bad : paint.text;
  const at = isLow ? { x: x + 2, y: y - 2 } : { x: x + LABEL_X, y: y + LABEL_PX };
  context.fillText(truncateMiddle(context, name, availableWidth), at.x, at.y);
  if (height < 6 * LABEL_PX) return;
  context.font = font(11);
  context.fillStyle = condition === 'silent' ? paint.warn : paint.faint;
  context.fillText(
    truncateMiddle(context, captionOf(district), availableWidth),
    x + LABEL_X,
    y + height - 9,
  );
};

/** Truncates a text in the middle to fit a width, because names often differ only at the end. */
const truncateMiddle = (context: CanvasRenderingContext2D, text: string, width: number): string => {
  const fits = (one: string) => context.measureText(one).width <= width;
  if (fits(text)) return text;
  for (let length = text.length - 2; length > 1; length -= 1) {
    const one = `${text.slice(0, Math.ceil(length / 2))}…${text.slice(-Math.floor(length / 2))}`;
    if (fits(one)) return one;
  }
  return '';
};
