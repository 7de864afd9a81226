/** Draws the streets as grey bands, including the streets that lead out of the district. */

import type { RoadRecord } from '../../../protocol/journal/traffic-lines.ts';
import { STOP_LINE_RADII, toPane } from '../../model/geometry.ts';
import type { MapRenderState } from './draw.ts';

/**
 * Returns the length in metres of the longest road that crosses the district boundary, or 0 if
 * there is no traffic data.
 */
export const findBoundaryRoadLengthM = (roads: readonly RoadRecord[]): number =>
  roads.reduce(
    (longestM, { towards, lengthM }) => (towards ? Math.max(longestM, lengthM) : longestM),
    0,
  );

export const drawStreets = (
  context: CanvasRenderingContext2D,
  { scene, camera, size, paint, playback }: MapRenderState,
  { radius, street }: { readonly radius: number; readonly street: number },
): void => {
  const path = new Path2D();
  // If there is traffic data, roads that cross the district boundary are drawn with the length that
  // they have in the traffic model.
  const boundaryRoadM = findBoundaryRoadLengthM(playback.district.traffic?.roads ?? []);
  const stubLengthPx = Math.max(
    radius * 2,
    boundaryRoadM > 0 ? radius * STOP_LINE_RADII + boundaryRoadM * camera.scale : 0,
  );
  for (const { from, to } of scene.streets) {
    const [a, b] = [toPane(camera, size, from.at), toPane(camera, size, to.at)];
    path.moveTo(a.x, a.y);
    path.lineTo(b.x, b.y);
  }
  for (const { at, stubs } of scene.layouts) {
    const centre = toPane(camera, size, at);
    for (const { x, y } of stubs) {
      path.moveTo(centre.x, centre.y);
      path.lineTo(centre.x + x * stubLengthPx, centre.y - y * stubLengthPx);
    }
  }
  context.lineCap = 'butt';
  context.strokeStyle = paint.kerb;
  context.lineWidth = street + 2;
  context.stroke(path);
  context.strokeStyle = paint.street;
  context.lineWidth = street;
  context.stroke(path);
  const junctionAreas = new Path2D();
  for (const { at } of scene.layouts) {
    const { x, y } = toPane(camera, size, at);
    junctionAreas.moveTo(x, y);
    junctionAreas.arc(x, y, radius * 0.86, 0, 2 * Math.PI);
  }
  if (street >= 10) {
    context.strokeStyle = paint.kerb;
    context.lineWidth = 1;
    context.setLineDash([6, 6]);
    context.stroke(path);
    context.setLineDash([]);
  }
  context.fillStyle = paint.street;
  context.fill(junctionAreas);
};
