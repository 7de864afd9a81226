/**
 * Draws preemptions on the map and in close-ups: an arrow along the approach that gets the green, and
 * a ring around its intersection. The arrows of a route join. What is not served yet is
 * dashed.
 */
import type { Paint } from '../../elements/paint.ts';
import type { PreemptionView } from '../../model/preemptions.ts';
import type { Arm } from './arm.ts';
import { fillArrowhead, tracePoints } from './canvas-paths.ts';
import { poseOnStreet } from './carriageway.ts';
import { clamp, distance, move, type Pose, reverse } from './curve.ts';
import { findApproaches } from './preempted-arms.ts';
import type { PlacedSite } from './projection.ts';
import type { VisibleStreet } from './streets.ts';

const SEGMENTS = 16;
/** The white edge sets the colour off from asphalt and ground in both themes. */
const EDGE_PX = 1.25;
/** An arrow ends before the ring. */
const TIP_GAP_PX = 5;
const DASH_PX = [9, 7];

/** Returns poses along the lanes that lead to `arm`, in the direction of travel. */
const traceApproach = (street: VisibleStreet, arm: Arm): Pose[] =>
  Array.from({ length: SEGMENTS + 1 }, (_, k) => {
    if (street.start.arm !== arm) return poseOnStreet(street, k / SEGMENTS, -0.5);
    const pose = poseOnStreet(street, 1 - k / SEGMENTS, 0.5);
    return { ...pose, ahead: reverse(pose.ahead) };
  });

/** Strokes the current path. */
const strokeWithEdge = (
  context: CanvasRenderingContext2D,
  { status }: PreemptionView,
  { paint, widthPx }: { paint: Paint; widthPx: number },
): void => {
  context.strokeStyle = paint.marking;
  context.lineWidth = widthPx + 2 * EDGE_PX;
  context.stroke();
  context.setLineDash(status === 'active' ? [] : DASH_PX);
  context.strokeStyle = paint.preemption;
  context.lineWidth = widthPx;
  context.stroke();
  context.setLineDash([]);
};

export const drawPreemptionArrows = (
  context: CanvasRenderingContext2D,
  preemption: PreemptionView,
  { streets, paint }: { streets: readonly VisibleStreet[]; paint: Paint },
): void => {
  for (const street of streets) {
    const end = [street.start, street.end].find(
      (one) => one?.placed.site.id === preemption.intersection,
    );
    if (!end || !findApproaches(end.placed.site, preemption).includes(end.arm)) continue;
    const poses = traceApproach(street, end.arm);
    const widthPx = clamp(end.placed.lanePx * 0.5, 2.5, 6);
    const [headPx, tip] = [widthPx * 3.4, poses[SEGMENTS] as Pose];
    const base = { ...move(tip, tip.ahead, -headPx - TIP_GAP_PX), ahead: tip.ahead };
    context.beginPath();
    tracePoints(context, [
      ...poses.filter((one) => distance(one, tip) > headPx + TIP_GAP_PX),
      base,
    ]);
    strokeWithEdge(context, preemption, { paint, widthPx });
    context.fillStyle = paint.preemption;
    fillArrowhead(context, base, headPx);
    context.closePath();
    context.strokeStyle = paint.marking;
    context.lineWidth = EDGE_PX;
    context.stroke();
  }
};

export const drawPreemptionRing = (
  context: CanvasRenderingContext2D,
  preemption: PreemptionView,
  { placed: { centre, radius }, paint }: { placed: PlacedSite; paint: Paint },
): void => {
  context.beginPath();
  context.arc(centre.x, centre.y, radius + 3, 0, 2 * Math.PI);
  strokeWithEdge(context, preemption, { paint, widthPx: 3.5 });
};
