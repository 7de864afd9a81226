/**
 * Tracks which parts of a picture are taken, so that a label covers no signal and no other label.
 * A label that finds no free place is left out.
 */
import type { Size, Vector } from '../../model/geometry.ts';
import { locateCrossingHead, pointOnArm } from './arm.ts';
import { type Box, type PlacedSite, toPixel } from './projection.ts';

/** Side of the grid cells by which boxes are indexed. */
const CELL_PX = 64;
const EDGE_MARGIN_PX = 3;

export const centreBox = ({ x, y }: Vector, { width, height }: Size): Box => ({
  x: x - width / 2,
  y: y - height / 2,
  width,
  height,
});

export const overlaps = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

export const enclose = (points: readonly Vector[], margin: number): Box => {
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  const [x, y] = [Math.min(...xs) - margin, Math.min(...ys) - margin];
  return { x, y, width: Math.max(...xs) + margin - x, height: Math.max(...ys) + margin - y };
};

/** Returns boxes that together cover all signals of an intersection. */
const coverSignals = (placed: PlacedSite): Box[] => {
  if (!placed.isDetailed) {
    const diameter = 2 * (placed.radius + 1);
    return [centreBox(placed.centre, { width: diameter, height: diameter })];
  }
  return placed.site.arms.flatMap((arm) => {
    const section = (from: number, to: number) => {
      const corners = [from, to].flatMap((along) =>
        [arm.entryWidth, -arm.exitWidth].map((lateral) => pointOnArm(arm, along, lateral)),
      );
      return enclose(
        corners.map((corner) => toPixel(placed, corner)),
        2,
      );
    };
    const heads = arm.crossings.map((_, k) =>
      enclose([toPixel(placed, locateCrossingHead(arm, k))], placed.lanePx * 0.6 + 1),
    );
    return [section(0, arm.mouth), section(arm.mouth, arm.end), ...heads];
  });
};

export class LabelSpace {
  readonly #bounds: Box;
  readonly #cells = new Map<number, Box[]>();

  constructor(bounds: Box, sites: readonly PlacedSite[]) {
    this.#bounds = bounds;
    for (const box of sites.flatMap(coverSignals)) this.reserve(box);
  }

  reserve(box: Box): void {
    for (const key of this.#listCells(box)) {
      this.#cells.getOrInsert(key, []).push(box);
    }
  }

  /** True if a box lies wholly within the picture and overlaps nothing. */
  isFree(box: Box): boolean {
    const { x, y, width, height } = this.#bounds;
    const isWithin =
      box.x >= x + EDGE_MARGIN_PX &&
      box.y >= y + EDGE_MARGIN_PX &&
      box.x + box.width <= x + width - EDGE_MARGIN_PX &&
      box.y + box.height <= y + height - EDGE_MARGIN_PX;
    const isTaken = (key: number) => this.#cells.get(key)?.some((other) => overlaps(box, other));
    return isWithin && !this.#listCells(box).some(isTaken);
  }

  /** Reserves and returns the first free box, if there is one. */
  claim(candidates: Iterable<Box>): Box | undefined {
    for (const box of candidates) {
      if (!this.isFree(box)) continue;
      this.reserve(box);
      return box;
    }
    return undefined;
  }

  #listCells({ x, y, width, height }: Box): number[] {
    const keys: number[] = [];
    for (let column = Math.floor(x / CELL_PX); column * CELL_PX <= x + width; column += 1) {
      for (let row = Math.floor(y / CELL_PX); row * CELL_PX <= y + height; row += 1) {
        keys.push(column * 1024 + row);
      }
    }
    return keys;
  }
}
