/**
 * The shape of each lamp, for readers who cannot tell the colours apart: ● green, ○ permissive
 * green, ▲ amber, ■ red. Flashing lamps are hollow, and blink. The terminal uses the same shapes.
 */

import { isFlashing, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Paint } from '../../elements/paint.ts';
import type { Vector } from '../../model/geometry.ts';

/** The period of flashing, half of it on. In milliseconds. */
const FLASH_MS = 1000;

/** Whether flashing lamps are on at this instant. */
export const isOn = (nowMs: number): boolean => nowMs % FLASH_MS < FLASH_MS / 2;

export const lampColour = (lamp: Lamp | undefined, paint: Paint): string => {
  switch (lamp) {
    case 'green':
    case 'greenPermissive':
      return paint.green;
    case 'amber':
    case 'redAmber':
    case 'flashingAmber':
      return paint.amber;
    case 'red':
    case 'flashingRed':
      return paint.red;
    default:
      return paint.unlit;
  }
};

/** Draws a lamp around a point; `radius` in pixels. */
export const drawLamp = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  { lamp, radius, paint, isLit }: LampLook,
): void => {
  const colour = lampColour(lamp, paint);
  context.fillStyle = colour;
  context.strokeStyle = colour;
  context.lineWidth = Math.max(1, radius * 0.32);
  context.globalAlpha = isFlashing(lamp) && !isLit ? 0.3 : 1;
  context.beginPath();
  outline(context, { x, y }, lamp, radius);
  const isHollow = lamp === 'greenPermissive' || isFlashing(lamp);
  if (isHollow) context.stroke();
  else context.fill();
  if (lamp === 'redAmber') {
    context.fillStyle = paint.red;
    context.fillRect(x - radius, y - radius, radius, radius * 2);
  }
  context.globalAlpha = 1;
};

interface LampLook {
  readonly lamp: Lamp | undefined;
  readonly radius: number;
  readonly paint: Paint;
  readonly isLit: boolean;
}

const outline = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  lamp: Lamp | undefined,
  radius: number,
): void => {
  switch (lamp) {
    case 'green':
    case 'greenPermissive':
      context.arc(x, y, lamp === 'green' ? radius : radius * 0.85, 0, 2 * Math.PI);
      return;
    case 'amber':
    case 'flashingAmber':
      context.moveTo(x, y - radius * 1.1);
      context.lineTo(x + radius * 1.1, y + radius * 0.85);
      context.lineTo(x - radius * 1.1, y + radius * 0.85);
      context.closePath();
      return;
    case 'red':
    case 'redAmber':
    case 'flashingRed': {
      const half = radius * 0.85;
      context.rect(x - half, y - half, half * 2, half * 2);
      return;
    }
    default:
      context.arc(x, y, radius * 0.4, 0, 2 * Math.PI);
  }
};
