/** Pure functions that fit, zoom and pan the viewport of a statechart. All sizes are in pixels. */
import type { Box, Extent } from './text-size.ts';

/** The position of the chart's top-left corner in the pane, and the zoom scale. */
export interface Viewport {
  readonly x: number;
  readonly y: number;
  readonly scale: number;
}

const MIN_SCALE = 0.1;
const MAX_SCALE = 3;
/** Maximum scale when a small chart is fitted to the pane. */
const MAX_FIT_SCALE = 1.25;
/**
 * Minimum scale at which a whole chart is readable. Below it, the initial viewport shows only the
 * area around the active state.
 */
const MIN_FIT_SCALE = 0.55;
/** The scale to use when only the area around the active state is shown. */
const READABLE_SCALE = 0.75;
/** Margin around the chart, in screen pixels. */
const MARGIN_PX = 10;

export const fitViewport = (chart: Extent, pane: Extent): Viewport => {
  const scale = clampScale(
    Math.min(
      MAX_FIT_SCALE,
      (pane.width - 2 * MARGIN_PX) / chart.width,
      (pane.height - 2 * MARGIN_PX) / chart.height,
    ),
  );
  return {
    x: (pane.width - chart.width * scale) / 2,
    y: (pane.height - chart.height * scale) / 2,
    scale,
  };
};

/**
 * Returns the initial viewport: the whole chart if it is readable at that scale, otherwise the area
 * around the active state.
 */
export const computeInitialViewport = (chart: Extent, pane: Extent, focus: Box): Viewport => {
  const whole = fitViewport(chart, pane);
  if (whole.scale >= MIN_FIT_SCALE) return whole;
  const computeOffset = (paneSize: number, chartSize: number, middle: number) => {
    const slack = paneSize - chartSize * READABLE_SCALE;
    if (slack >= 0) return slack / 2;
    return Math.min(MARGIN_PX, Math.max(slack - MARGIN_PX, paneSize / 2 - middle * READABLE_SCALE));
  };
  return {
    x: computeOffset(pane.width, chart.width, focus.x + focus.width / 2),
    y: computeOffset(pane.height, chart.height, focus.y + focus.height / 2),
    scale: READABLE_SCALE,
  };
};

/** Zooms by `factor`, keeping the point `at` fixed on screen. */
export const zoomViewport = (
  { x, y, scale }: Viewport,
  at: { readonly x: number; readonly y: number },
  factor: number,
): Viewport => {
  const next = clampScale(scale * factor);
  const ratio = next / scale;
  return { x: at.x - (at.x - x) * ratio, y: at.y - (at.y - y) * ratio, scale: next };
};

export const panViewport = ({ x, y, scale }: Viewport, dx: number, dy: number): Viewport => ({
  x: x + dx,
  y: y + dy,
  scale,
});

const clampScale = (scale: number): number => Math.min(MAX_SCALE, Math.max(MIN_SCALE, scale));
