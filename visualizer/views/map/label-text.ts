/** Draws the text of the map's labels. */
import type { Paint } from '../../elements/paint.ts';
import type { Vector } from '../../model/geometry.ts';

export const TEXT_HEIGHT_PX = 14;
const NAME_LENGTH_MAX = 44;

export const shorten = (name: string, lengthMax = NAME_LENGTH_MAX): string =>
  name.length > lengthMax ? `${name.slice(0, lengthMax - 1).replace(/[\s/&]+$/, '')}…` : name;

export const drawText = (
  context: CanvasRenderingContext2D,
  text: string,
  { x, y }: Vector,
  { colour, paint }: { colour: string; paint: Paint },
): void => {
  context.textBaseline = 'middle';
  context.lineJoin = 'round';
  context.lineWidth = 3;
  context.strokeStyle = paint.ground;
  context.strokeText(text, x, y);
  context.fillStyle = colour;
  context.fillText(text, x, y);
};
