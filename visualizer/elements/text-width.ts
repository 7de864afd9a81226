/** Measures text on a canvas. The widths are cached, because a map measures the same labels in every frame. */

/** Number of cached widths per font at which the cache is emptied. */
const WIDTHS_MAX = 5000;

const widthsByFont = new Map<string, Map<string, number>>();

/** Returns the width of a text in pixels. The context keeps its font. */
export const measureWidth = (
  context: CanvasRenderingContext2D,
  font: string,
  text: string,
): number => {
  const widths = widthsByFont.get(font) ?? new Map<string, number>();
  const cached = widths.get(text);
  if (cached !== undefined) return cached;
  context.save();
  context.font = font;
  const { width } = context.measureText(text);
  context.restore();
  if (widths.size >= WIDTHS_MAX) widths.clear();
  widthsByFont.set(font, widths.set(text, width));
  return width;
};
