/**
 * Lays out the fitted map. A long or sparse district, such as an arterial, is too small for its
 * lanes to be seen and leaves most of the pane empty. That space is filled with a close-up of each
 * intersection.
 */
import type { Camera, Size } from '../../model/geometry.ts';
import { findBest } from './curve.ts';
import { type Box, projectMap, STUB_LENGTH_M } from './projection.ts';
import type { MapScene, Site } from './scene.ts';

export interface CloseUp {
  readonly site: Site;
  readonly box: Box;
}

export interface FirstView {
  readonly camera: Camera;
  readonly closeUps: readonly CloseUp[];
}

/** Heights of the panels that cover the top and the bottom of the pane. */
export interface Insets {
  readonly top: number;
  readonly bottom: number;
  /** Width of the panel in the top left corner. */
  readonly corner: number;
}

export const HEADING_PX = 24;

/** Returns the part of a close-up's box that lies below its heading. */
export const locateCardDrawing = (box: Box): Box => ({
  ...box,
  y: box.y + HEADING_PX,
  height: box.height - HEADING_PX,
});

const CLOSE_UPS_MAX = 12;
const MIN_CLOSE_UP_PX = 104;
const GAP_PX = 8;
/** Room around the outermost intersections for their symbols and labels. */
const MARGIN_PX = 30;
const WIDER_MARGINS_PX = Array.from({ length: 20 }, (_, k) => MARGIN_PX + 10 * k);
/** Width of the zoom buttons at the right edge. */
const TOOLS_PX = 46;
/** Distance from the top of the pane to the lower edge of those buttons. */
const TOOLS_BOTTOM_PX = 156;
/** The close-ups may shrink the map to this share of its size. */
const MIN_MAP_SHARE = 0.85;
const MIN_MAP_PX = 110;
/** Scale at which an intersection is shown when the user zooms to it, in pixels per metre. */
const FOCUS_SCALE = 7;

export const focusOn = (site: Site, { width, height }: Size): Camera => ({
  at: site.at,
  scale: Math.max(
    Math.min(FOCUS_SCALE, Math.min(width, height) / (site.reach * 9)),
    // An intersection with a close neighbour needs a larger scale before its lanes fit.
    (site.reach * 40) / site.nearestM,
  ),
});

export const layOutFirstView = (scene: MapScene, size: Size, insets: Insets): FirstView => {
  const { layouts } = scene;
  const free = {
    x: 0,
    y: insets.top,
    width: size.width,
    height: Math.max(size.height / 3, size.height - insets.top - insets.bottom),
  };
  const extent = measureExtent(scene);
  const fitInto = (area: Box, marginPx = MARGIN_PX): Camera => {
    const box = { ...area, width: Math.min(area.width, size.width - TOOLS_PX + MARGIN_PX / 2) };
    const room = (pixels: number) => Math.max(pixels - 2 * marginPx, pixels / 2);
    const scale = Math.min(room(box.width) / extent.width, room(box.height) / extent.height);
    const x = extent.x + (size.width / 2 - box.x - box.width / 2) / scale;
    return { at: { x, y: extent.y - (size.height / 2 - box.y - box.height / 2) / scale }, scale };
  };
  const camera = fitInto(free);
  const plain = { camera, closeUps: [] };
  if (layouts.length > CLOSE_UPS_MAX) {
    // A tall district fits beside the panel in the corner, and may use the full height.
    const tall = fitInto({ ...free, y: 0, height: free.y + free.height });
    const isBeside = (size.width - extent.width * tall.scale) / 2 > insets.corner;
    return isBeside ? { camera: tall, closeUps: [] } : plain;
  }
  const place = (one: Camera) => [...projectMap(scene, one, size).sites.values()];
  const isDetailed = (one: Camera) => place(one).every((placed) => placed.isDetailed);
  if (isDetailed(camera)) {
    // An enlarged intersection pushes its outer streets outwards, so the margin must hold its radius.
    const holds = (marginPx: number) =>
      place(fitInto(free, marginPx)).every(({ radius }) => radius <= marginPx);
    const roomy = fitInto(free, WIDER_MARGINS_PX.find(holds));
    return layouts.length > 1 && isDetailed(roomy) ? { camera: roomy, closeUps: [] } : plain;
  }
  const need = (metres: number) =>
    Math.max(MIN_MAP_PX, metres * camera.scale * MIN_MAP_SHARE + 2 * MARGIN_PX);
  const width = need(extent.width);
  const height = Math.max(need(extent.height), TOOLS_BOTTOM_PX - GAP_PX / 2 - free.y);
  const splits = [
    {
      map: { ...free, height },
      area: { ...free, y: free.y + height, height: free.height - height },
    },
    {
      map: { ...free, width },
      area: { x: width, y: 0, width: free.width - width - TOOLS_PX, height: free.y + free.height },
    },
  ].map((split) => ({ ...split, ...chooseGrid(split.area, layouts.length) }));
  const best = findBest(splits, ({ cellPx }) => cellPx);
  if (!best || best.cellPx < MIN_CLOSE_UP_PX) return plain;
  const { area, columns, cell } = best;
  const isWide = extent.width >= extent.height;
  const ordered = layouts.toSorted((a, b) => (isWide ? a.at.x - b.at.x : b.at.y - a.at.y));
  const closeUps = ordered.map((site, k) => {
    const x = area.x + GAP_PX + (k % columns) * (cell.width + GAP_PX);
    const y = area.y + GAP_PX + Math.floor(k / columns) * (cell.height + GAP_PX);
    return { site, box: { x, y, ...cell } };
  });
  return { camera: fitInto(best.map), closeUps };
};

/** Returns the centre and size of the district in metres, including its outer streets. */
export const measureExtent = ({ layouts }: MapScene): Box => {
  const points = layouts.length > 0 ? layouts.map(({ at }) => at) : [{ x: 0, y: 0 }];
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const [low, high] = [Math.min(...ys), Math.max(...ys)];
  const padding = STUB_LENGTH_M * (layouts.length > 1 ? 1.8 : 1.2);
  return {
    x: (left + right) / 2,
    y: (low + high) / 2,
    width: right - left + padding,
    height: high - low + padding,
  };
};

/** Chooses the number of columns that gives the largest close-ups. */
const chooseGrid = (area: Size, count: number) => {
  const measure = (columns: number) => {
    const cell = {
      width: Math.floor((area.width - GAP_PX) / columns - GAP_PX),
      height: Math.floor((area.height - GAP_PX) / Math.ceil(count / columns) - GAP_PX),
    };
    return { columns, cell, cellPx: Math.min(cell.width, cell.height) };
  };
  const grids = Array.from({ length: count }, (_, k) => measure(k + 1));
  return findBest(grids, ({ cellPx }) => cellPx) ?? measure(1);
};
