/** Pure functions that fit, zoom and pan the viewport of a statechart. All sizes are in pixels. */
import type { Box, Extent } from './text-size.ts';

/** The position of the chart's top-left corner in the pane, and the zoom scale. */
export interface Viewport {
  readonly x: number;
  readonly y: number;
  readonly scale: number;
}

const SCALE_MIN = 0.1;
const SCALE_MAX = 3;
/** Maximum scale when a small chart is fitted to the pane. */
const FITTED_MAX = 1.25;
/**
 * Minimum scale at which a whole chart is readable. Below it, the initial viewport shows only the
 * area around the active state.
 */
const WHOLE_MIN = 0.55;
/** The scale to use when only the area around the active state is shown. */
const READABLE = 0.75;
/** Margin around the chart, in screen pixels. */
const MARGIN = 10;

export const fitted = (chart: Extent, pane: Extent): Viewport => {
  const scale = bounded(
    Math.min(
      FITTED_MAX,
      (pane.width - 2 * MARGIN) / chart.width,
      (pane.height - 2 * MARGIN) / chart.height,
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
export const readable = (chart: Extent, pane: Extent, around: Box): Viewport => {
  const whole = fitted(chart, pane);
  if (whole.scale >= WHOLE_MIN) return whole;
  const along = (paneSize: number, chartSize: number, middle: number) => {
    const room = paneSize - chartSize * READABLE;
    if (room >= 0) return room / 2;
    return Math.min(MARGIN, Math.max(room - MARGIN, paneSize / 2 - middle * READABLE));
  };
  return {
    x: along(pane.width, chart.width, around.x + around.width / 2),
    y: along(pane.height, chart.height, around.y + around.height / 2),
    scale: READABLE,
  };
};

/** Zooms by `factor`, keeping the point `at` fixed on screen. */
export const zoomed = (
  { x, y, scale }: Viewport,
  at: { readonly x: number; readonly y: number },
  times: number,
): Viewport => {
  const next = bounded(scale * times);
  const ratio = next / scale;
  return { x: at.x - (at.x - x) * ratio, y: at.y - (at.y - y) * ratio, scale: next };
};

export const panned = ({ x, y, scale }: Viewport, dx: number, dy: number): Viewport => ({
  x: x + dx,
  y: y + dy,
  scale,
});

const bounded = (scale: number): number => Math.min(SCALE_MAX, Math.max(SCALE_MIN, scale));
