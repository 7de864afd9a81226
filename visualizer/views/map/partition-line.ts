/** Converts a line that the user draws across the map into a network partition. */

import { type Camera, type Size, toPane, type Vector } from '../../model/geometry.ts';
import type { MapScene } from './scene.ts';

/**
 * Splits the nodes into those to the left and those to the right of the line, based on the
 * positions of their intersections.
 */
export const splitNodesByLine = (
  scene: MapScene,
  { camera, size }: { camera: Camera; size: Size },
  [a, b]: readonly [Vector, Vector],
): [string[], string[]] => {
  const sides: [string[], string[]] = [[], []];
  for (const [node, layout] of scene.layoutByNode) {
    const { x, y } = toPane(camera, size, layout.at);
    const isLeft = (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x) < 0;
    sides[isLeft ? 0 : 1].push(node);
  }
  return sides;
};
