/**
 * A panel that stays at the bottom of the terminal, while log lines scroll away above it. It is
 * never larger than the terminal, because what has wrapped or scrolled cannot be redrawn.
 * `log-update` is not used: it takes as long to load as a node, and leaves old text on the screen
 * when a line is removed from the middle of a frame.
 */
import widthOf from 'string-width';
import { wrapLines } from '../../runtime/io/fitted-text.ts';
import { Screen } from '../../runtime/io/live-output.ts';

const REDRAW_INTERVAL_MS = 200;
/** Maximum number of log lines that wait for a paused terminal. Older ones are dropped. */
const PENDING_LINES_MAX = 1000;
/** The size of a terminal that reports none. */
const DEFAULT_SIZE = { columns: 80, rows: 24 };
/** The panel leaves this share of the rows to the log. */
const LOG_SHARE = 0.2;

const HIDE_CURSOR = '\u001B[?25l';
const SHOW_CURSOR = '\u001B[?25h';
const CLEAR_SCREEN = '\u001B[H\u001B[2J';
const eraseRowsAbove = (count: number) => (count > 0 ? `\r\u001B[${count}A\u001B[J` : '');

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** Returns the number of rows that lines take, if the terminal breaks those that are too long. */
export const countRows = (lines: readonly string[], columns: number): number =>
  lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(widthOf(line) / columns)), 0);

/** The part of `Screen` that a panel uses. */
export interface Terminal extends Size {
  readonly isReady: boolean;
  write(text: string): unknown;
}

export class LivePanel {
  readonly #terminal: Terminal;
  readonly #render: (size: Size) => readonly string[];
  readonly #timer: NodeJS.Timeout;
  readonly #showCursor = () => void this.#terminal.write(SHOW_CURSOR);
  #pending: string[] = [];
  #drawn: (Size & { readonly text: string; readonly rowCount: number }) | undefined;

  /** `render` returns the lines of the panel, for the space that it may take. */
  constructor(render: (size: Size) => readonly string[], terminal: Terminal = new Screen()) {
    this.#render = render;
    this.#terminal = terminal;
    this.#timer = setInterval(() => {
      if (terminal.isReady) this.#draw();
    }, REDRAW_INTERVAL_MS).unref();
    terminal.write(HIDE_CURSOR);
    // Prepend this listener, because the `exit` listener in `program.ts` terminates the process
    // immediately.
    process.prependOnceListener('exit', this.#showCursor);
  }

  /** Prints a line above the panel. */
  log(text: string): void {
    this.#pending.push(text);
    if (this.#pending.length > PENDING_LINES_MAX) this.#pending.shift();
  }

  /** Draws the panel for the last time. */
  close(): void {
    clearInterval(this.#timer);
    this.#draw();
    process.off('exit', this.#showCursor);
    this.#showCursor();
  }

  #draw(): void {
    const terminal = this.#terminal;
    const { columns, rows } = terminal.columns > 0 && terminal.rows > 0 ? terminal : DEFAULT_SIZE;
    // The cursor takes the last row.
    const lines = this.#render({ columns, rows: rows - 1 - Math.floor(rows * LOG_SHARE) });
    const text = joinLines(lines);
    const drawn = this.#drawn;
    const isResized = drawn !== undefined && (drawn.columns !== columns || drawn.rows !== rows);
    if (!isResized && text === drawn?.text && this.#pending.length === 0) return;
    // Terminals differ in how they reflow text, so after a resize the old panel could be anywhere.
    const erase = isResized ? CLEAR_SCREEN : eraseRowsAbove(drawn?.rowCount ?? 0);
    const log = joinLines(this.#pending.flatMap((line) => wrapLines(line, columns)));
    terminal.write(erase + log + text);
    this.#pending = [];
    this.#drawn = { columns, rows, text, rowCount: countRows(lines, columns) };
  }
}

const joinLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
