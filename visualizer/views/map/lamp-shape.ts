/**
 * Draws each lamp colour with its own shape, for colour-blind users: ● green, ○ permissive green, ▲
 * amber, ■ red. Flashing lamps blink, and are hollow unless they are green. The terminal output
 * uses the same shapes.
 */

import { isFlashing, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Paint } from '../../elements/paint.ts';
import type { Vector } from '../../model/geometry.ts';

/** Period of a flashing lamp. The lamp is lit for the first half of each period. */
const FLASH_PERIOD_MS = 1000;

/** Returns true if flashing lamps are lit at the given time. */
export const isFlashOn = (nowMs: number): boolean => nowMs % FLASH_PERIOD_MS < FLASH_PERIOD_MS / 2;

export const isBlinking = (lamp: Lamp | undefined): boolean =>
  isFlashing(lamp) || lamp === 'flashingGreen';

export const lampColour = (lamp: Lamp | undefined, paint: Paint): string => {
  switch (lamp) {
    case 'green':
    case 'greenPermissive':
    case 'flashingGreen':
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

/** Draws a lamp centred on a point. `radius` is in pixels. */
export const drawLamp = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  { lamp, radius, paint, isLit }: LampOptions,
): void => {
  const colour = lampColour(lamp, paint);
  context.fillStyle = colour;
  context.strokeStyle = colour;
  context.lineWidth = Math.max(1, radius * 0.32);
  context.globalAlpha = isBlinking(lamp) && !isLit ? 0.3 : 1;
  context.beginPath();
  traceOutline(context, { x, y }, lamp, radius);
  const isHollow = lamp === 'greenPermissive' || isFlashing(lamp);
  if (isHollow) context.stroke();
  else context.fill();
  if (lamp === 'redAmber') {
    context.fillStyle = paint.red;
    context.fillRect(x - radius, y - radius, radius, radius * 2);
  }
  context.globalAlpha = 1;
};

interface LampOptions {
  readonly lamp: Lamp | undefined;
  readonly radius: number;
  readonly paint: Paint;
  readonly isLit: boolean;
}

const traceOutline = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  lamp: Lamp | undefined,
  radius: number,
): void => {
  switch (lamp) {
    case 'green':
    case 'greenPermissive':
    case 'flashingGreen':
      context.arc(x, y, lamp === 'greenPermissive' ? radius * 0.85 : radius, 0, 2 * Math.PI);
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
