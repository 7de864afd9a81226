/** Places and draws street names, along their streets. */
import { font, type Paint } from '../../elements/paint.ts';
import { measureWidth } from '../../elements/text-width.ts';
import type { Vector } from '../../model/geometry.ts';
import { poseOnStreet } from './carriageway.ts';
import { distance, move, reverse, turnLeft } from './curve.ts';
import { centreBox, type LabelSpace } from './label-space.ts';
import { drawText, shorten, TEXT_HEIGHT_PX } from './label-text.ts';
import type { Box } from './projection.ts';
import type { VisibleStreet } from './streets.ts';

export interface LabelOptions {
  readonly space: LabelSpace;
  readonly paint: Paint;
}

/** Minimum distance between two labels of the same street. */
const STREET_LABEL_SPACING_PX = 420;
/** Shorter sections of a street get no label. */
const MIN_STREET_PX = 30;
/** A name keeps clear of symbols up to this radius, because it is longer than their spacing. */
const SMALL_SYMBOL_PX = 11;
const NAME_FONT = font(11);

/** Writes each street's name beside it, on its longest sections first. */
export const drawStreetNames = (
  context: CanvasRenderingContext2D,
  streets: readonly VisibleStreet[],
  { space, paint }: LabelOptions,
): void => {
  const named = streets
    .filter(({ name, isIndirect }) => name !== undefined && !isIndirect)
    .map((street) => ({ street, lengthPx: distance(street.curve[0], street.curve[3]) }))
    .filter(({ lengthPx }) => lengthPx >= MIN_STREET_PX)
    .sort((a, b) => b.lengthPx - a.lengthPx);
  const written = new Map<string, Vector[]>();
  context.font = NAME_FONT;
  context.textAlign = 'center';
  for (const { street, lengthPx } of named) {
    const name = shorten(street.name ?? '');
    const others = written.get(name) ?? [];
    const isNear = (at: Vector) =>
      others.some((other) => distance(at, other) < STREET_LABEL_SPACING_PX);
    if (isNear(poseOnStreet(street, 0.5, 0))) continue;
    const width = measureWidth(context, NAME_FONT, name);
    if (lengthPx < width * (street.end ? 0.4 : 0.9)) continue;
    const nearT = Math.min(0.5, (width / 2 + 8) / lengthPx);
    const positions = street.end
      ? [0.5, nearT, 1 - nearT]
      : [1, 1.4, 1.8].map((factor) => Math.min(0.5, nearT * factor));
    const spots = [...new Set(positions)].flatMap((t) =>
      [1, -1].map((across) => findSpotBeside(street, t, across)),
    );
    for (const { at, ahead } of spots) {
      const boxes = coverText(at, ahead, width);
      if (isNear(at) || !boxes.every((box) => space.isFree(box))) continue;
      for (const box of boxes) space.reserve(box);
      written.set(name, [...others, at]);
      context.save();
      context.transform(ahead.x, ahead.y, -ahead.y, ahead.x, at.x, at.y);
      drawText(context, name, { x: 0, y: 0 }, { colour: paint.faint, paint });
      context.restore();
      break;
    }
  }
};

/** Returns a point beside a street, with the direction in which text there reads upright. */
const findSpotBeside = (street: VisibleStreet, t: number, across: number) => {
  const [kerb, otherKerb] = [poseOnStreet(street, t, across), poseOnStreet(street, t, -across)];
  const { placed } = street.start;
  const gap = TEXT_HEIGHT_PX / 2 + 3 + (placed.radius < SMALL_SYMBOL_PX ? placed.radius - 2 : 0);
  const normal = turnLeft(kerb.ahead);
  const isOutward = distance(move(kerb, normal, 1), otherKerb) > distance(kerb, otherKerb);
  const isUpright = Math.abs(kerb.ahead.x) > 0.2 ? kerb.ahead.x > 0 : kerb.ahead.y < 0;
  return {
    at: move(kerb, normal, isOutward ? gap : -gap),
    ahead: isUpright ? kerb.ahead : reverse(kerb.ahead),
  };
};

/** Covers rotated text with a row of squares. */
const coverText = (at: Vector, ahead: Vector, width: number): Box[] => {
  const count = Math.ceil(width / TEXT_HEIGHT_PX) + 1;
  const size = { width: TEXT_HEIGHT_PX, height: TEXT_HEIGHT_PX };
  return Array.from({ length: count }, (_, k) =>
    centreBox(move(at, ahead, (k / (count - 1) - 0.5) * width), size),
  );
};
