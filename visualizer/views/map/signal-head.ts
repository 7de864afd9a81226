/** Draws the shape of a lamp on a canvas, with or without its housing. */
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Paint } from '../../elements/paint.ts';
import type { Vector } from '../../model/geometry.ts';
import type { ResolvedLamps } from '../../model/inferred-lamps.ts';
import { isBlinking, OUTLINE_WIDTH, shapeOf } from './lamp-shape.ts';

/** What is needed to draw the signals of one intersection. */
export interface SignalStyle extends ResolvedLamps {
  readonly paint: Paint;
  /** False during the half of each period in which flashing lamps are dimmed. */
  readonly isLit: boolean;
  /** A signal group to emphasise. */
  readonly highlight?: string | undefined;
}

interface LampOptions {
  readonly lamp: Lamp | undefined;
  readonly radius: number;
  readonly isPedestrian?: boolean;
}

/** Parsed shapes. Their number is fixed by `lamp-shape.ts`. */
const paths = new Map<string, Path2D>();

export const opacityOf = (lamp: Lamp | undefined, { isLit }: SignalStyle): number =>
  isBlinking(lamp) && !isLit ? 0.35 : 1;

export const drawLamp = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  { lamp, radius, isPedestrian = false }: LampOptions,
  style: SignalStyle,
): void => {
  // An inferred lamp is drawn smaller, because the real lamp may already be amber.
  const scale = style.isInferred ? radius * 0.7 : radius;
  context.save();
  context.transform(scale, 0, 0, scale, x, y);
  context.globalAlpha = opacityOf(lamp, style);
  context.lineWidth = OUTLINE_WIDTH;
  context.lineJoin = 'round';
  for (const { path, colour, isOutline } of shapeOf(lamp, { isPedestrian })) {
    const parsed = paths.getOrInsertComputed(path, () => new Path2D(path));
    context[isOutline ? 'strokeStyle' : 'fillStyle'] = style.paint[colour];
    if (isOutline) context.stroke(parsed);
    else context.fill(parsed);
  }
  context.restore();
};

/** Draws a signal group's lamp in a housing that is `size` pixels wide. */
export const drawHead = (
  context: CanvasRenderingContext2D,
  at: Vector,
  { group, size, isPedestrian }: { group: string; size: number; isPedestrian: boolean },
  style: SignalStyle,
): void => {
  context.fillStyle = style.paint.head;
  context.beginPath();
  context.roundRect(at.x - size / 2, at.y - size / 2, size, size, size * 0.25);
  context.fill();
  if (group === style.highlight) {
    context.strokeStyle = style.paint.vehicle;
    context.lineWidth = 2.5;
    context.stroke();
  }
  drawLamp(context, at, { lamp: style.lamps?.[group], radius: size * 0.38, isPedestrian }, style);
};
