/** The map's coordinates, in metres with north up, and their projection to the pixels of a pane. */
import type { Vector } from '../../simulation/traffic/approaches.ts';

export { direction, type Vector } from '../../simulation/traffic/approaches.ts';

export interface Camera {
  /** Map position at the centre of the pane, in metres. */
  readonly at: Vector;
  /** Zoom level, in pixels per metre. */
  readonly scale: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Converts map coordinates to pixel coordinates in the pane. North is up. */
export const toPane = ({ at, scale }: Camera, { width, height }: Size, point: Vector): Vector => ({
  x: width / 2 + (point.x - at.x) * scale,
  y: height / 2 - (point.y - at.y) * scale,
});
