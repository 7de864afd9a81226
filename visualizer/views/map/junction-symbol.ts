/**
 * Draws a zoomed-out intersection as one disc, like a stage diagram. Green lines show the main
 * movements that may go. A large disc also shows the lamp of each other approach. A small disc
 * without any green shows a single lamp. Of several junctions, the first is shown.
 */
import { isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { memoiseLatest } from '../../../protocol/memoise.ts';
import { type Arm, listSignals } from './arm.ts';
import { fillArrowhead, tracePoints } from './canvas-paths.ts';
import { joinPoses, move, reverse, toPose } from './curve.ts';
import type { PlacedSite } from './projection.ts';
import type { Site } from './scene.ts';
import { drawLamp, type SignalStyle } from './signal-head.ts';

const MIN_LARGE_RADIUS_PX = 13;
/** If several lamps share one symbol, the first of these states is shown. */
const PRECEDENCE: readonly Lamp[] = [
  'flashingAmber',
  'flashingRed',
  'amber',
  'redAmber',
  'red',
  'dark',
  'flashingGreen',
  'greenPermissive',
  'green',
];

export const drawSymbol = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  style: SignalStyle,
): void => {
  const { site, centre, radius } = placed;
  const isLarge = radius >= MIN_LARGE_RADIUS_PX;
  context.fillStyle = isLarge ? style.paint.head : style.paint.smallSymbol;
  context.beginPath();
  context.arc(centre.x, centre.y, radius, 0, 2 * Math.PI);
  context.fill();
  if (isLarge) {
    context.strokeStyle = style.paint.unlit;
    context.lineWidth = 1;
    context.stroke();
  }
  const { flows, overall, waiting } = summaryOf(site, style.lamps);
  if (flows.length === 0 && (!isLarge || overall === undefined)) {
    drawLamp(context, centre, { lamp: overall, radius: radius * 0.6 }, style);
    return;
  }
  for (const { arm, lamp } of isLarge ? waiting : []) {
    drawLamp(context, move(centre, arm.out, radius * 0.7), { lamp, radius: radius * 0.2 }, style);
  }
  context.strokeStyle = style.paint.green;
  context.fillStyle = style.paint.green;
  drawFlows(context, placed, flows);
};

interface Summary {
  readonly flows: readonly Flow[];
  /** The lamp that stands for the whole intersection. */
  readonly overall: Lamp | undefined;
  /** The approaches without a flow, and the lamp that stands for each. */
  readonly waiting: readonly { readonly arm: Arm; readonly lamp: Lamp | undefined }[];
}

/** The latest summary of each intersection. Lamps change far less often than the map is drawn. */
const summaryOf = memoiseLatest((site: Site, lamps: Lamps | undefined): Summary => {
  const arms = site.arms.filter(
    ({ junction, lanes }) => lanes.length > 0 && junction === site.arms[0]?.junction,
  );
  const summarise = (some: readonly Arm[]) => {
    const shown = some.flatMap(listSignals).map(({ group }) => lamps?.[group]);
    return PRECEDENCE.find((lamp) => shown.includes(lamp));
  };
  const flows = listFlows(arms, lamps);
  const waiting = arms
    .filter((arm) => !flows.some((flow) => flow.arm === arm))
    .map((arm) => ({ arm, lamp: summarise([arm]) }));
  return { flows, overall: summarise(arms), waiting };
});

interface Flow {
  readonly arm: Arm;
  readonly exit: Arm;
}

/** Lists the green through movements or, if there are none, the green turns. */
const listFlows = (arms: readonly Arm[], lamps: Lamps | undefined): Flow[] => {
  const through: Flow[] = [];
  const turning: Flow[] = [];
  for (const arm of arms) {
    for (const { group, turns } of listSignals(arm)) {
      for (const { direction, exit } of isGreen(lamps?.[group]) ? turns : []) {
        const flows = direction === 's' ? through : turning;
        const isListed = flows.some((flow) => flow.arm === arm && flow.exit === exit);
        if (direction !== 't' && !isListed) flows.push({ arm, exit });
      }
    }
  }
  return through.length > 0 ? through : turning;
};

const drawFlows = (
  context: CanvasRenderingContext2D,
  { centre, radius }: PlacedSite,
  flows: readonly Flow[],
): void => {
  if (radius < MIN_LARGE_RADIUS_PX) {
    context.lineWidth = radius * 0.45;
    context.beginPath();
    for (const { arm, exit } of flows) {
      const [from, to] = [
        move(centre, arm.out, radius * 0.85),
        move(centre, exit.out, radius * 0.85),
      ];
      // Turns cut the corner. Through the centre, two of them would look like crossing greens.
      tracePoints(context, [from, to]);
    }
    context.stroke();
    return;
  }
  const offset = radius * 0.22;
  context.lineWidth = radius * 0.14;
  for (const { arm, exit } of flows) {
    const from = move(move(centre, arm.out, radius * 0.85), arm.side, offset);
    const to = toPose(move(move(centre, exit.out, radius * 0.52), exit.side, -offset), exit.out);
    const [, b, c] = joinPoses(toPose(from, reverse(arm.out)), to);
    context.beginPath();
    context.moveTo(from.x, from.y);
    context.bezierCurveTo(b.x, b.y, c.x, c.y, to.x, to.y);
    context.stroke();
    fillArrowhead(context, to, radius * 0.36);
  }
};
