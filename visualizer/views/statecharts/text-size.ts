/**
 * Estimates the size of text before it is rendered. Charts use a monospaced font, whose character
 * width is about 0.6 times the font size in all browsers (0.55 to 0.61).
 */

export const FONT_PX = 16;
/** State names are large, so that they stay readable when a whole chart is fitted to the pane. */
export const NAME_FONT_PX = 18;
export const LINE_PX = 17;
const CHAR_WIDTH_RATIO = 0.61;

export interface Extent {
  readonly width: number;
  readonly height: number;
}

export interface Box extends Extent {
  readonly x: number;
  readonly y: number;
}

/** Chinese, Japanese and Korean characters and emoji take up to two columns of a monospaced font. */
const WIDE_CHARS =
  /[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{Emoji_Presentation}\uff01-\uff60]/gu;

const countColumns = (text: string): number => text.replace(WIDE_CHARS, '  ').length;

export const estimateTextSize = (lines: readonly string[]): Extent => ({
  width: Math.ceil(Math.max(0, ...lines.map(countColumns)) * FONT_PX * CHAR_WIDTH_RATIO),
  height: lines.length * LINE_PX,
});

export const estimateNameWidth = (name: string): number =>
  Math.ceil(countColumns(name) * NAME_FONT_PX * CHAR_WIDTH_RATIO);

/** Wraps text at spaces into lines of at most `maxChars` characters. Longer words are not split. */
export const wrapText = (
  text: string,
  maxChars: number,
  indent = '',
  measure = ({ length }: string) => length,
): string[] => {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const extended = line === '' ? word : `${line} ${word}`;
    if (line.trim() === '' || measure(extended) <= maxChars) line = extended;
    else {
      lines.push(line);
      line = indent + word;
    }
  }
  return [...lines, line];
};
