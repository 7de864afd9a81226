/**
 * Draws the city: each district as a frame with its streets and intersections. From afar, an
 * intersection is a dot in the colour of its condition; names come as soon as there is room.
 */
import { exceptionsOf } from '../../integrations/nats/centre/condition.ts';
import { frameOf, type Place } from '../../integrations/nats/centre/layout.ts';
import type { DistrictMap, Summary } from '../../integrations/nats/messages.ts';
import { font, type Paint } from '../elements/paint.ts';
import { type Camera, type Size, toPane, type Vector } from '../model/geometry.ts';
import type { ShownDistrict } from './city-model.ts';
import { ageText } from './city-text.ts';

export interface Scene {
  readonly districts: readonly ShownDistrict[];
  readonly places: ReadonlyMap<string, Place>;
  readonly chosen: string | undefined;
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

/** The frame of a district on the pane. In pixels. */
export const boxOf = (map: DistrictMap, [dx, dy]: Place, { camera, size }: Scene): Box => {
  const { left, high, right, low } = frameOf(map);
  const { x, y } = toPane(camera, size, { x: left + dx, y: high + dy });
  return { x, y, width: (right - left) * camera.scale, height: (high - low) * camera.scale };
};

/** Names of intersections are written where streets are at least so long. In pixels. */
const NAMED_PX_MIN = 60;
/**
 * Dots of a smaller radius are squares, and their streets one pixel wide. Without a graphics
 * processor, thousands of circles and wider lines take longer than a frame. In pixels.
 */
const ROUND_PX_MIN = 2.5;
/** Where the name stands in its frame. */
const LABEL_PX = 16;
const LABEL_X = 8;

export const drawCity = (context: CanvasRenderingContext2D, scene: Scene): void => {
  const { size, paint, places, districts } = scene;
  context.fillStyle = paint.ground;
  context.fillRect(0, 0, size.width, size.height);
  for (const district of districts) {
    const { map, name } = district;
    const place = places.get(name);
    if (!map || !place) continue;
    const box = boxOf(map, place, scene);
    if (box.x > size.width || box.y > size.height) continue;
    if (box.x + box.width < 0 || box.y + box.height < 0) continue;
    drawFrame(context, scene, district, box);
    drawStreets(context, scene, district, map, place);
    drawLabel(context, scene, district, box);
  }
};

/** All that is drawn of a district but its map. While that stays, the picture does. */
export const lookOf = (district: ShownDistrict): string => {
  const { name, condition, summary } = district;
  return JSON.stringify([name, condition, captionOf(district), summary && exceptionsOf(summary)]);
};

const captionOf = ({ condition, ageMs, summary }: ShownDistrict): string =>
  condition === 'silent' ? `${ageText(ageMs)} old` : (summary?.plan?.id ?? '');

const colourOf = ({ condition }: ShownDistrict, paint: Paint): string =>
  ({ urgent: paint.bad, trouble: paint.warn, silent: paint.faint, well: paint.line })[condition];

const drawFrame = (
  context: CanvasRenderingContext2D,
  { paint, chosen }: Scene,
  district: ShownDistrict,
  { x, y, width, height }: Box,
): void => {
  const gap = Math.min(3, width / 20);
  const isChosen = chosen === district.name;
  context.beginPath();
  context.roundRect(x + gap, y + gap, width - 2 * gap, height - 2 * gap, 6);
  context.fillStyle = paint.panel;
  context.fill();
  context.lineWidth = isChosen ? 3 : district.condition === 'well' ? 1 : 2;
  context.strokeStyle = isChosen ? paint.accent : colourOf(district, paint);
  // What is not known for certain has a broken line.
  context.setLineDash(district.condition === 'silent' ? [5, 4] : []);
  context.stroke();
  context.setLineDash([]);
};

const drawStreets = (
  context: CanvasRenderingContext2D,
  { camera, size, paint }: Scene,
  { summary, condition }: ShownDistrict,
  { intersections, links }: DistrictMap,
  [dx, dy]: Place,
): void => {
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
  const isFar = radius < ROUND_PX_MIN;
  context.lineWidth = isFar ? 1 : Math.min(10, longest / 14);
  context.strokeStyle = paint.street;
  context.stroke();
  const isKnown = summary !== undefined && condition !== 'silent';
  const colours = isKnown ? coloursOf(summary, paint) : undefined;
  const dot = ({ x, y }: Vector, size: number) => {
    context.moveTo(x + size, y);
    context.arc(x, y, size, 0, 2 * Math.PI);
  };
  context.fillStyle = isKnown ? paint.green : paint.unlit;
  const side = Math.round(1.8 * radius);
  context.beginPath();
  for (const point of points) {
    if (isFar)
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
  if (longest < NAMED_PX_MIN) return;
  context.fillStyle = paint.text;
  context.font = font(12);
  context.textAlign = 'left';
  for (const [k, { x, y }] of points.entries()) {
    context.fillText(intersections[k]?.id ?? '', x + radius + 3, y - radius - 3);
  }
};

/** The colours of the intersections that do not work as planned. */
const coloursOf = (summary: Summary, paint: Paint): ReadonlyMap<string, string> => {
  const colours = { urgent: paint.bad, trouble: paint.warn, well: paint.accent };
  // The worst is written last, and stays.
  return new Map(
    exceptionsOf(summary)
      .reverse()
      .flatMap(({ condition, intersections }) =>
        intersections.map((id) => [id, colours[condition]] as const),
      ),
  );
};

/** The name, and at the bottom the plan or the age, as far as there is room. */
const drawLabel = (
  context: CanvasRenderingContext2D,
  { paint }: Scene,
  district: ShownDistrict,
  { x, y, width, height }: Box,
): void => {
  if (width < 34 || height < 2 * LABEL_PX) return;
  const { name, condition } = district;
  const room = width - 2 * LABEL_X;
  context.textAlign = 'left';
  context.font = font(width < 100 ? 11 : 13, 650);
  context.fillStyle = condition === 'urgent' ? paint.bad : paint.text;
  context.fillText(shortened(context, name, room), x + LABEL_X, y + LABEL_PX);
  if (height < 6 * LABEL_PX) return;
  context.font = font(11);
  context.fillStyle = condition === 'silent' ? paint.warn : paint.faint;
  context.fillText(shortened(context, captionOf(district), room), x + LABEL_X, y + height - 9);
};

/** A text without its middle, if it is too long: names often differ at their ends. */
const shortened = (context: CanvasRenderingContext2D, text: string, width: number): string => {
  const fits = (one: string) => context.measureText(one).width <= width;
  if (fits(text)) return text;
  for (let kept = text.length - 2; kept > 1; kept -= 1) {
    const one = `${text.slice(0, Math.ceil(kept / 2))}…${text.slice(-Math.floor(kept / 2))}`;
    if (fits(one)) return one;
  }
  return '';
};
