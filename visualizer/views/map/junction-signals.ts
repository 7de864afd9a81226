/**
 * Draws the signals of a detailed intersection. Each lane has turn arrows in the colour of their
 * lamp, and a head with the lamp's shape. A movement that may go also has its path drawn across the
 * junction: solid if it is protected, and dashed if it must yield.
 */
import { dot } from '../../../simulation/traffic/approaches.ts';
import { direction } from '../../model/geometry.ts';
import {
  type Arm,
  HEAD_DEPTH,
  type LaneSignal,
  listSignals,
  locateArrow,
  locateCrossingHead,
  locateHead,
  pointOnArm,
  SHARED_SIGNAL_WIDTH,
  type Turn,
} from './arm.ts';
import { fillArrowhead, tracePoints } from './canvas-paths.ts';
import { clamp, joinPoses, move, ORIGIN, reverse, turnLeft } from './curve.ts';
import { colourOf, isFlowing } from './lamp-shape.ts';
import { type PlacedSite, toPixel } from './projection.ts';
import { drawHead, opacityOf, type SignalStyle } from './signal-head.ts';

/** The line of each turn arrow from its tail, as [forward, left] in lane widths. */
const ARROW_LINES = {
  s: [
    [0, 0],
    [0.95, 0],
  ],
  l: [
    [0, 0],
    [0.4, 0],
    [0.58, 0.2],
  ],
  r: [
    [0, 0],
    [0.4, 0],
    [0.58, -0.2],
  ],
  t: [
    [0, 0],
    [0.3, 0],
    [0.36, 0.14],
    [0.3, 0.28],
    [0.22, 0.28],
  ],
} as const;
/** A turn arrow is longer if it does not share its place with a straight arrow. */
const LONE_TURN_EXTENSION = 0.45;

/** True for a turn that crosses the oncoming lanes. On a circular green, it yields to them. */
const isAcrossTraffic = ({ side }: Arm, { direction: turn, exit }: Turn): boolean =>
  turn !== 's' && dot(exit.out, side) < 0;

/** Draws the paths of the movements that may go. Vehicles are drawn over them. */
export const drawPaths = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  style: SignalStyle,
): void => {
  const { lanePx } = placed;
  const { arms } = placed.site;
  const throughExits = arms
    .flatMap(listSignals)
    .filter(({ group }) => isFlowing(style.lamps?.[group]))
    .flatMap(({ turns }) => turns.filter((turn) => turn.direction === 's').map(({ exit }) => exit));
  for (const arm of arms) {
    const isOpposed = throughExits.includes(arm);
    for (const signal of listSignals(arm)) {
      const lamp = style.lamps?.[signal.group];
      const isHighlighted = signal.group === style.highlight;
      if (!isFlowing(lamp) && !isHighlighted) continue;
      context.strokeStyle = style.paint[colourOf(lamp)];
      context.fillStyle = context.strokeStyle;
      context.lineWidth = Math.max(1.3, lanePx * (isHighlighted ? 0.24 : 0.11));
      for (const turn of signal.turns) {
        // U-turns would clutter the junction, and their arrows say enough.
        if (turn.direction === 't') continue;
        const mustYield = lamp === 'greenPermissive' || (isOpposed && isAcrossTraffic(arm, turn));
        context.setLineDash(mustYield ? [lanePx * 0.35, lanePx * 0.25] : []);
        drawPath(context, placed, { arm, signal, turn });
      }
    }
  }
  context.setLineDash([]);
};

const drawPath = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  { arm, signal, turn }: { arm: Arm; signal: LaneSignal; turn: Turn },
): void => {
  const { exit } = turn;
  const peers = listSignals(arm).filter(({ turns }) => turns.some((one) => one.exit === exit));
  const isKerbSide = dot(exit.out, arm.side) > 0;
  const lane = peers.indexOf(signal) + (isKerbSide ? exit.exitWidth - peers.length : 0);
  const lateral = -clamp(
    turn.direction === 's' ? signal.lateral : lane + 0.5,
    0.5,
    exit.exitWidth - 0.5,
  );
  const start = toPixel(placed, pointOnArm(arm, arm.stop - HEAD_DEPTH, signal.lateral));
  const from = toPixel(placed, pointOnArm(arm, arm.mouth, signal.lateral));
  const to = { ...toPixel(placed, pointOnArm(exit, exit.mouth - 0.4, lateral)), ahead: exit.out };
  const [, b, c] = joinPoses({ ...from, ahead: reverse(arm.out) }, to);
  context.beginPath();
  tracePoints(context, [start, from]);
  context.bezierCurveTo(b.x, b.y, c.x, c.y, to.x, to.y);
  context.stroke();
  fillArrowhead(context, to, Math.max(4, placed.lanePx * 0.42));
};

export const drawSignals = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  style: SignalStyle,
): void => {
  const size = placed.lanePx * SHARED_SIGNAL_WIDTH;
  for (const arm of placed.site.arms) {
    for (const signal of listSignals(arm)) {
      drawArrows(context, placed, { arm, signal }, style);
      const head = { group: signal.group, size, isPedestrian: false };
      drawHead(context, toPixel(placed, locateHead(arm, signal)), head, style);
    }
    arm.crossings.forEach((group, k) => {
      const head = { group, size: placed.lanePx * 1.1, isPedestrian: true };
      drawHead(context, toPixel(placed, locateCrossingHead(arm, k)), head, style);
    });
  }
};

const drawArrows = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  { arm, signal }: { arm: Arm; signal: LaneSignal },
  style: SignalStyle,
): void => {
  const { lanePx } = placed;
  const lamp = style.lamps?.[signal.group];
  const [tail, ahead] = [toPixel(placed, locateArrow(arm, signal)), reverse(arm.out)];
  const extension = signal.turns.some((turn) => turn.direction === 's') ? 0 : LONE_TURN_EXTENSION;
  context.strokeStyle = style.paint[colourOf(lamp)];
  context.fillStyle = context.strokeStyle;
  context.globalAlpha = opacityOf(lamp, style);
  context.lineWidth = Math.max(1.4, lanePx * 0.14);
  for (const { direction: turn } of signal.turns) {
    // A U-turn bends towards the centre line, and sits behind any other turn of its signal.
    const left = turn === 't' ? reverse(arm.side) : turnLeft(ahead);
    const extra = turn === 't' && signal.turns.length > 1 ? 0 : extension;
    const points = ARROW_LINES[turn].map(([forward, aside], k) =>
      move(move(tail, ahead, (forward + (k > 0 ? extra : 0)) * lanePx), left, aside * lanePx),
    );
    const [before = ORIGIN, tip = ORIGIN] = points.slice(-2);
    context.beginPath();
    tracePoints(context, points);
    context.stroke();
    const size = lanePx * (turn === 's' ? 0.42 : turn === 't' ? 0.24 : 0.36);
    fillArrowhead(context, { ...tip, ahead: direction(before, tip) }, size);
  }
  context.globalAlpha = 1;
};
