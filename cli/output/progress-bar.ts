/** Shows a progress bar on standard error: in place on a terminal, and otherwise as a few lines. */
import { createProgressReporter } from './progress.ts';

export interface Progress {
  /** The completed part of the work, from 0 to 1. */
  readonly fraction: number;
  readonly text: string;
}

const BAR_CHARACTERS = 20;
const REFRESH_MS = 250;
const CLEAR_LINE = '\r\x1b[K';

export const formatProgressBar = ({ fraction, text }: Progress): string => {
  const done = Math.max(0, Math.min(1, fraction));
  const bar = '#'.repeat(Math.floor(done * BAR_CHARACTERS)).padEnd(BAR_CHARACTERS, '-');
  return `[${bar}] ${`${Math.floor(done * 100)}`.padStart(3)} % ${text}`;
};

/** Shows the bar until the returned function is called. */
export const startProgressBar = (read: () => Progress): (() => void) => {
  const { stderr } = process;
  const report = createProgressReporter();
  const format = () => formatProgressBar(read());
  const timer = setInterval(() => {
    if (stderr.isTTY) stderr.write(`${CLEAR_LINE}${format().slice(0, (stderr.columns || 80) - 1)}`);
    else report(format);
  }, REFRESH_MS);
  return () => {
    clearInterval(timer);
    if (stderr.isTTY) stderr.write(CLEAR_LINE);
  };
};
