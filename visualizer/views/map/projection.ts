/**
 * Decides where and how large each intersection is drawn. Positions are to scale, but intersections
 * are enlarged as far as their neighbours allow. One whose lanes would be too narrow to read is
 * drawn as a single symbol.
 */
import { type Camera, type Size, toPane, type Vector } from '../../model/geometry.ts';
import { type Arm, pointOnArm } from './arm.ts';
import { clamp, move } from './curve.ts';
import type { MapScene, Site } from './scene.ts';

export interface Box extends Vector, Size {}

export interface PlacedSite {
  readonly site: Site;
  readonly centre: Vector;
  readonly lanePx: number;
  /** Radius of the symbol, or of the detailed drawing, in pixels. */
  readonly radius: number;
  readonly isDetailed: boolean;
}

/** A part of a canvas, with the intersections that it shows. */
export interface Projection {
  readonly box: Box;
  readonly sites: ReadonlyMap<Site, PlacedSite>;
  /** Pixels per metre along a street that leads to no intersection in `sites`. */
  readonly scale: number;
  /** Drawn length of such a street, in metres. */
  readonly stubM: number;
}

/** Length of the streets that leave the district. The queue model uses the same. */
export const STUB_LENGTH_M = 100;
const LANE_WIDTH_M = 3.3;
const MIN_DETAILED_LANE_PX = 8;
/** Lanes are enlarged up to the first width, and grow with the true scale up to the second. */
const MAX_ENLARGED_LANE_PX = 26;
const MAX_LANE_PX = 44;
/** Share of the distance to its nearest neighbour that a detailed intersection may cover. */
const DETAIL_SHARE = 0.33;
const MIN_SYMBOL_RADIUS_PX = 3.5;
const MAX_SYMBOL_RADIUS_PX = 22;

/** Without `hasDetail`, all intersections are symbols. */
export const projectMap = (
  scene: MapScene,
  camera: Camera,
  size: Size,
  { hasDetail = true } = {},
): Projection => {
  const { scale } = camera;
  const blockPx = scene.blockM * scale;
  const widestLanePx = clamp(
    Math.min(blockPx / 16, MAX_ENLARGED_LANE_PX),
    Math.min(LANE_WIDTH_M * scale, MAX_LANE_PX),
    MAX_LANE_PX,
  );
  const largestRadius = clamp(5 + blockPx * 0.2, MIN_SYMBOL_RADIUS_PX, MAX_SYMBOL_RADIUS_PX);
  const place = (site: Site): PlacedSite => {
    const centre = toPane(camera, size, site.at);
    const nearestPx = site.nearestM * scale;
    const lanePx = Math.min(widestLanePx, (nearestPx * DETAIL_SHARE) / site.reach);
    if (hasDetail && lanePx >= MIN_DETAILED_LANE_PX) return placeInDetail(site, centre, lanePx);
    const radius = clamp(nearestPx * 0.46, MIN_SYMBOL_RADIUS_PX, largestRadius);
    const fittingPx = Math.min(widestLanePx, radius * 0.34);
    return { site, centre, lanePx: fittingPx, radius, isDetailed: false };
  };
  const sites = new Map(scene.layouts.map((site) => [site, place(site)]));
  return { box: { x: 0, y: 0, ...size }, sites, scale, stubM: STUB_LENGTH_M };
};

/** Lane widths of street that a close-up shows beyond the turn arrows, at least. */
const CLOSE_UP_MARGIN = { compact: 1.6, large: 3 };
/** Compact close-ups stand side by side, so their lanes should be of similar width. */
const MAX_COMPACT_LANE_PX = 15;
/** In a close-up, streets are shortened so that a queued vehicle takes 1.4 lane widths. */
const CLOSE_UP_METRES_PER_LANE = 5;

/** Projects a single intersection so that it fills a box. */
export const projectCloseUp = (site: Site, box: Box, { isCompact = false } = {}): Projection => {
  const margin = isCompact ? CLOSE_UP_MARGIN.compact : CLOSE_UP_MARGIN.large;
  const ends = site.arms.flatMap((arm) =>
    [arm.entryWidth + margin, -arm.exitWidth - margin].map((lateral) =>
      pointOnArm(arm, arm.end + margin, lateral),
    ),
  );
  const [xs, ys] = [ends.map(({ x }) => x), ends.map(({ y }) => y)];
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
  const lanePx = Math.min(
    isCompact ? MAX_COMPACT_LANE_PX : MAX_LANE_PX,
    box.width / (right - left),
    box.height / (bottom - top),
  );
  const centre = {
    x: box.x + (box.width - (left + right) * lanePx) / 2,
    y: box.y + (box.height - (top + bottom) * lanePx) / 2,
  };
  const scale = lanePx / CLOSE_UP_METRES_PER_LANE;
  const sites = new Map([[site, placeInDetail(site, centre, lanePx)]]);
  return { box, sites, scale, stubM: Math.hypot(box.width, box.height) / scale };
};

const placeInDetail = (site: Site, centre: Vector, lanePx: number): PlacedSite => ({
  site,
  centre,
  lanePx,
  radius: site.reach * lanePx,
  isDetailed: true,
});

/** Converts a point of an intersection's plan to pixels. */
export const toPixel = ({ centre, lanePx }: PlacedSite, point: Vector): Vector =>
  move(centre, point, lanePx);

/**
 * Returns the point on an arm's centre line at which the intersection ends and the street starts.
 */
export const locateArmEnd = (placed: PlacedSite, arm: Arm): Vector =>
  placed.isDetailed
    ? toPixel(placed, pointOnArm(arm, arm.end, 0))
    : move(placed.centre, arm.out, placed.radius);

/** True if a point is inside a box that is extended by `margin` on each side. */
export const isInside = ({ x, y }: Vector, box: Box, margin = 0): boolean =>
  x > box.x - margin &&
  y > box.y - margin &&
  x < box.x + box.width + margin &&
  y < box.y + box.height + margin;

export const listVisibleSites = ({ sites, box }: Projection): PlacedSite[] =>
  [...sites.values()].filter(({ centre, radius }) => isInside(centre, box, radius * 1.3));
