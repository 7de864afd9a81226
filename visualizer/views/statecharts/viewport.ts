/** Pure functions that compute the viewport of a statechart. All sizes are in pixels. */
import type { Box, Extent } from './text-size.ts';

/** The position of the chart's top-left corner in the pane, and the zoom scale. */
export interface Viewport {
  readonly x: number;
  readonly y: number;
  readonly scale: number;
}

/** Maximum scale when a small chart is fitted to the pane. */
const MAX_FIT_SCALE = 1.25;
/** Minimum scale at which a chart opens. Its labels are then 11 pixels high. */
export const MIN_READABLE_SCALE = 0.7;
/** Margin around the chart, in screen pixels. */
const MARGIN_PX = 6;

/** Returns the viewport that centres a box of the chart and shows all of it. */
export const fitViewport = (box: Box, pane: Extent): Viewport => {
  const scale = Math.min(
    MAX_FIT_SCALE,
    Math.max(1, pane.width - 2 * MARGIN_PX) / box.width,
    Math.max(1, pane.height - 2 * MARGIN_PX) / box.height,
  );
  return {
    x: pane.width / 2 - (box.x + box.width / 2) * scale,
    y: pane.height / 2 - (box.y + box.height / 2) * scale,
    scale,
  };
};

/**
 * Returns the viewport in which a chart opens. If the whole chart would be too small to read, it
 * shows the part around `focus`, without empty space beyond the edges of the chart.
 */
export const readableViewport = (
  chart: Extent,
  pane: Extent,
  {
    focus,
    fitScaleMin = MIN_READABLE_SCALE,
  }: { focus: Box | undefined; fitScaleMin?: number | undefined },
): Viewport => {
  const fitted = fitViewport({ x: 0, y: 0, width: chart.width, height: chart.height }, pane);
  if (fitted.scale >= fitScaleMin) return fitted;
  const scale = MIN_READABLE_SCALE;
  const place = (size: keyof Extent, start: 'x' | 'y'): number => {
    const slack = pane[size] - chart[size] * scale;
    if (slack >= 0) return slack / 2;
    const centre = focus ? focus[start] + focus[size] / 2 : 0;
    return Math.min(MARGIN_PX, Math.max(slack - MARGIN_PX, pane[size] / 2 - centre * scale));
  };
  return { x: place('width', 'x'), y: place('height', 'y'), scale };
};
