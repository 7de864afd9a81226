/**
 * Draws the map: streets, traffic, signals, nodes and network faults. Positions are to scale, but
 * signals are drawn as large as the spacing of the intersections allows.
 */

import { drawBadge } from '../../elements/badge.ts';
import { font, type Paint } from '../../elements/paint.ts';
import { leaderOf, type NodeView, roleOf } from '../../model/district-view.ts';
import {
  type Camera,
  type Head,
  type IntersectionLayout,
  type Size,
  toPane,
  type Vector,
} from '../../model/geometry.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';
import type { PlaybackFrame, Selection } from '../../view-model/view-model.ts';
import { drawLamp, isFlashOn, lampColour } from './lamp-shape.ts';
import { drawMessages } from './messages.ts';
import { drawNetworkFaults } from './network-faults.ts';
import type { MapScene } from './scene.ts';
import { drawStreets } from './streets.ts';
import { drawTraffic } from './traffic.ts';

export interface MapRenderState {
  readonly scene: MapScene;
  readonly playback: PlaybackFrame;
  readonly camera: Camera;
  readonly size: Size;
  readonly paint: Paint;
  readonly selection: Selection;
  /** Endpoints of the line that the user is drawing to partition the network, in pixels. */
  readonly line: readonly [Vector, Vector] | undefined;
  /** The animation time, which determines whether flashing lamps are lit. */
  readonly nowMs: number;
}

/** Sizes of map elements at the current zoom level, in pixels. */
interface MapDimensions {
  /** Distance from the centre of an intersection to its stop lines. */
  readonly radius: number;
  readonly lamp: number;
  readonly street: number;
}

/**
 * Minimum on-screen intersection radius at which all nodes are labelled. At smaller sizes, only the
 * selected node, the leader and unhealthy nodes are labelled.
 */
const MIN_LABELLED_RADIUS_PX = 13;

export const computeMapDimensions = ({
  scene,
  camera,
}: {
  scene: MapScene;
  camera: Camera;
}): MapDimensions => {
  const block = scene.blockM * camera.scale;
  const radius = Math.min(88, Math.max(5, block * 0.21));
  return {
    radius,
    lamp: Math.min(13, Math.max(2.2, radius * 0.2)),
    street: Math.max(4, radius * 1.05),
  };
};

export const drawMap = (context: CanvasRenderingContext2D, state: MapRenderState): void => {
  const { size, paint, scene, playback } = state;
  const dimensions = computeMapDimensions(state);
  context.fillStyle = paint.ground;
  context.fillRect(0, 0, size.width, size.height);
  drawStreets(context, state, dimensions);
  drawTraffic(context, state, dimensions);
  drawMessages(context, state);
  for (const layout of scene.layouts) drawSignalHeads(context, state, dimensions, layout);
  drawNetworkFaults(context, state, dimensions.radius);
  const leader = leaderOf(playback.district)?.node;
  for (const layout of scene.layouts) drawLabels(context, state, dimensions, { layout, leader });
  if (state.line) drawPartitionLine(context, state.line, paint);
};

/** Returns true if a point is inside the viewport, extended by `margin` on each side. */
const isVisible = ({ x, y }: Vector, { width, height }: Size, margin: number): boolean =>
  x > -margin && y > -margin && x < width + margin && y < height + margin;

const drawSignalHeads = (
  context: CanvasRenderingContext2D,
  state: MapRenderState,
  dimensions: MapDimensions,
  layout: IntersectionLayout,
): void => {
  const { camera, size, paint, playback, nowMs, scene } = state;
  const { radius, lamp: lampRadius } = dimensions;
  const centre = toPane(camera, size, layout.at);
  if (!isVisible(centre, size, radius * 3)) return;
  const intersection = scene.intersections.get(layout.id);
  if (!intersection) return;
  const { lamps, isInferred } = resolveLamps(playback.district, intersection);
  const isLit = isFlashOn(nowMs);
  for (const head of layout.heads) {
    const lamp = lamps?.[head.group];
    const position = computeHeadPosition(head, centre, dimensions);
    if (head.kind === 'pedestrian' && !head.hasUnknownApproach) {
      drawStripes(context, { head, centre, dimensions, colour: lampColour(lamp, paint) });
    }
    const housingRadius = lampRadius * 1.55;
    context.fillStyle = paint.head;
    context.beginPath();
    context.roundRect(
      position.x - housingRadius,
      position.y - housingRadius,
      housingRadius * 2,
      housingRadius * 2,
      housingRadius * 0.5,
    );
    context.fill();
    // Draw a lamp smaller if its state is only inferred from the current stage, because the real
    // lamp may already be amber.
    const lampSize = isInferred ? lampRadius * 0.7 : lampRadius;
    drawLamp(context, position, { lamp, radius: lampSize, paint, isLit });
  }
};

/**
 * Returns the position of a signal head. Vehicle heads are arranged side by side at the stop line
 * of their approach, and pedestrian heads beside the pedestrian crossing.
 */
const computeHeadPosition = (
  { towards, lane, kind, hasUnknownApproach }: Head,
  centre: Vector,
  { radius, lamp }: MapDimensions,
): Vector => {
  if (hasUnknownApproach) {
    const distance = radius * 1.42 + lane * lamp * 3.3;
    return { x: centre.x + towards.x * distance, y: centre.y - towards.y * distance };
  }
  const isPedestrian = kind === 'pedestrian';
  const distance = isPedestrian ? radius * 0.72 : radius * 1.12;
  const firstOffset = isPedestrian ? -lamp * 2.4 : lamp * 1.7;
  const lateralOffset = firstOffset - (isPedestrian ? lane : -lane) * lamp * 3.3;
  // Traffic drives on the right, so incoming lanes are on the left as seen from the centre of the
  // intersection.
  return {
    x: centre.x + towards.x * distance - towards.y * lateralOffset,
    y: centre.y - towards.y * distance - towards.x * lateralOffset,
  };
};

interface StripeOptions {
  readonly head: Head;
  readonly centre: Vector;
  readonly dimensions: MapDimensions;
  readonly colour: string;
}

const drawStripes = (
  context: CanvasRenderingContext2D,
  { head, centre, dimensions, colour }: StripeOptions,
): void => {
  const { radius, street } = dimensions;
  if (radius < MIN_LABELLED_RADIUS_PX) return;
  const { x, y } = head.towards;
  const middle = { x: centre.x + x * radius * 0.72, y: centre.y - y * radius * 0.72 };
  const half = street * 0.45;
  context.strokeStyle = colour;
  context.globalAlpha = 0.55;
  context.lineWidth = radius * 0.16;
  context.setLineDash([2.5, 2.5]);
  context.beginPath();
  context.moveTo(middle.x - y * half, middle.y - x * half);
  context.lineTo(middle.x + y * half, middle.y + x * half);
  context.stroke();
  context.setLineDash([]);
  context.globalAlpha = 1;
};

const drawLabels = (
  context: CanvasRenderingContext2D,
  state: MapRenderState,
  { radius }: MapDimensions,
  { layout, leader }: { layout: IntersectionLayout; leader: string | undefined },
): void => {
  const { camera, size, paint, playback, selection, scene } = state;
  const centre = toPane(camera, size, layout.at);
  if (!isVisible(centre, size, radius * 3)) return;
  const nodes = scene.nodes.get(layout.id) ?? [];
  const isSelected =
    selection.intersection === layout.id ||
    (selection.node !== undefined && nodes.includes(selection.node));
  if (isSelected) drawSelectionRing(context, centre, radius, paint);
  const nodeViews = nodes.flatMap((node) => playback.district.nodes.get(node) ?? []);
  const hasBadge = (node: NodeView) =>
    radius >= MIN_LABELLED_RADIUS_PX ||
    isSelected ||
    node.node === leader ||
    roleOf(node) !== 'backup';
  // Position the node labels beside the street, where they do not overlap any signal heads.
  const position = { x: centre.x + radius * 1.2, y: centre.y + radius * 0.62 };
  const badgedNodes = nodeViews.filter(hasBadge);
  badgedNodes.forEach((node, k) => {
    const isSmall = radius < MIN_LABELLED_RADIUS_PX && !isSelected && node.node !== leader;
    const at = { x: position.x, y: position.y + 10 + k * 21 };
    drawBadge(context, at, { node, paint, isSmall, isLeader: node.node === leader });
  });
  if (radius < 24) return;
  context.font = font(11);
  context.fillStyle = paint.faint;
  context.textAlign = 'left';
  context.textBaseline = 'top';
  context.fillText(layout.id, position.x + 6, position.y + 2 + badgedNodes.length * 21);
};

const drawSelectionRing = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  radius: number,
  paint: Paint,
): void => {
  context.strokeStyle = paint.accent;
  context.lineWidth = 2.5;
  context.beginPath();
  context.arc(x, y, radius * 1.5 + 4, 0, 2 * Math.PI);
  context.stroke();
};

const drawPartitionLine = (
  context: CanvasRenderingContext2D,
  [a, b]: readonly [Vector, Vector],
  paint: Paint,
): void => {
  context.strokeStyle = paint.bad;
  context.lineWidth = 2;
  context.setLineDash([8, 5]);
  context.beginPath();
  context.moveTo(a.x, a.y);
  context.lineTo(b.x, b.y);
  context.stroke();
  context.setLineDash([]);
};
