/**
 * Draws network faults on the map: a cross on each cut link, dotted lines for packet loss, and a
 * dashed line labelled with the delay on each slow link.
 */

import { font, type Paint } from '../../elements/paint.ts';
import { type Camera, direction, toPane, type Vector } from '../../model/geometry.ts';
import { isCut } from '../../model/network-view.ts';
import type { PlaybackFrame } from '../../view-model/view-model.ts';
import type { MapRenderState } from './render-state.ts';
import type { MapScene, Site } from './scene.ts';

type FaultRenderState = Pick<MapRenderState, 'scene' | 'size' | 'paint' | 'playback'> & {
  readonly camera: Camera;
};

/** Draws all network faults. A cut link is a dashed line with a cross at its midpoint. */
export const drawNetworkFaults = (
  context: CanvasRenderingContext2D,
  { scene, camera, size, paint, playback }: FaultRenderState,
  radius: number,
): void => {
  const { network } = playback.district;
  const crossSize = Math.max(4, radius * 0.3);
  for (const { from, to } of findDisconnectedPairs(scene, playback)) {
    const [a, b] = [toPane(camera, size, from.at), toPane(camera, size, to.at)];
    const heading = direction(a, b);
    context.strokeStyle = paint.red;
    context.lineWidth = 2;
    context.setLineDash([5, 4]);
    context.beginPath();
    context.moveTo(a.x + heading.x * radius, a.y + heading.y * radius);
    context.lineTo(b.x - heading.x * radius, b.y - heading.y * radius);
    context.stroke();
    context.setLineDash([]);
    const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
    // A disc behind the cross sets it off from the asphalt.
    context.fillStyle = paint.panel;
    context.beginPath();
    context.arc(middle.x, middle.y, crossSize * 1.9, 0, 2 * Math.PI);
    context.fill();
    context.strokeStyle = paint.bad;
    context.lineWidth = 3;
    context.beginPath();
    context.moveTo(middle.x - crossSize, middle.y - crossSize);
    context.lineTo(middle.x + crossSize, middle.y + crossSize);
    context.moveTo(middle.x + crossSize, middle.y - crossSize);
    context.lineTo(middle.x - crossSize, middle.y + crossSize);
    context.stroke();
  }
  drawSlowLinks(context, { scene, camera, size, paint, playback }, radius);
  if (network.lossRatio <= 0) return;
  context.strokeStyle = paint.warn;
  context.lineWidth = 2;
  context.setLineDash([1, 7]);
  context.beginPath();
  for (const { from, to } of scene.streets) {
    const [a, b] = [toPane(camera, size, from.at), toPane(camera, size, to.at)];
    context.moveTo(a.x, a.y);
    context.lineTo(b.x, b.y);
  }
  context.stroke();
  context.setLineDash([]);
};

/** Draws each slow link and labels it with its delay. */
const drawSlowLinks = (
  context: CanvasRenderingContext2D,
  { scene, camera, size, paint, playback }: FaultRenderState,
  radius: number,
): void => {
  for (const [from, to, delayMs] of playback.district.network.slow) {
    const [one, other] = [scene.layoutByNode.get(from), scene.layoutByNode.get(to)];
    // Both directions of a link have the same delay, so draw only one.
    if (!one || !other || one === other || from > to) continue;
    const [a, b] = [toPane(camera, size, one.at), toPane(camera, size, other.at)];
    const heading = direction(a, b);
    context.strokeStyle = paint.warn;
    context.lineWidth = 2;
    context.setLineDash([12, 4]);
    context.beginPath();
    context.moveTo(a.x + heading.x * radius, a.y + heading.y * radius);
    context.lineTo(b.x - heading.x * radius, b.y - heading.y * radius);
    context.stroke();
    context.setLineDash([]);
    drawLabel(
      context,
      { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 },
      { text: `+${delayMs} ms`, paint },
    );
  }
};

const drawLabel = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  { text, paint }: { text: string; paint: Paint },
): void => {
  context.font = font(11, 600);
  const width = context.measureText(text).width + 10;
  context.fillStyle = paint.panel;
  context.strokeStyle = paint.warn;
  context.lineWidth = 1;
  context.beginPath();
  context.roundRect(x - width / 2, y - 9, width, 18, 9);
  context.fill();
  context.stroke();
  context.fillStyle = paint.warn;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  context.fillText(text, x, y + 0.5);
};

/**
 * Returns the pairs of intersections that cannot communicate: neighbours on different sides of a
 * partition, and the endpoints of every cut link.
 */
const findDisconnectedPairs = (
  scene: MapScene,
  { district }: PlaybackFrame,
): { from: Site; to: Site }[] => {
  const { network } = district;
  const pairs: { from: Site; to: Site }[] =
    network.sides.length === 0
      ? []
      : scene.streets.filter(({ from, to }) => {
          const [a, b] = [scene.nodes.get(from.id) ?? [], scene.nodes.get(to.id) ?? []];
          return a.some((one) => b.some((other) => isCut(network, one, other)));
        });
  for (const [from, to] of network.cuts) {
    const [a, b] = [scene.layoutByNode.get(from), scene.layoutByNode.get(to)];
    if (a && b && a !== b) pairs.push({ from: a, to: b });
  }
  return pairs;
};
