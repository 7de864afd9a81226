/**
 * The layout that all printers apply. The `greenwave` program sets one if it writes to a terminal.
 * Elsewhere, as in a service or the library, text is unchanged and no layout code is loaded.
 */

export type StreamName = 'stdout' | 'stderr';
type TextLayout = (text: string, stream: StreamName) => string;

let layout: TextLayout = (text) => text;

export const setTextLayout = (next: TextLayout): void => {
  layout = next;
};

/** Lays out text that is meant for people. The content of a file, such as CSV, must bypass this. */
export const layOutText = (text: string, stream: StreamName = 'stdout'): string =>
  layout(text, stream);
