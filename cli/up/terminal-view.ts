/**
 * Terminal view of a running district: log lines above a panel that is redrawn in place, or only log
 * lines if the output is not a terminal.
 */

import { styleText } from 'node:util';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import {
  createAdmissionFilter,
  formatJournalLine,
  formatLogLine,
  formatLogTime,
} from '../output/journal-text.ts';
import { DistrictPanel, formatTraffic } from './district-panel.ts';
import { WAIT_ENDED } from './first-green.ts';
import { LivePanel } from './live-panel.ts';
import { isRunning, type TerminalState } from './terminal-state.ts';

/** Identical messages within this time window are printed only once. */
const DEDUPLICATION_WINDOW_MS = 3000;
/** Interval between traffic statistics lines if the output is not a terminal. */
const TRAFFIC_INTERVAL_MS = 30_000;

/**
 * True if two timestamps are more than `ms` apart. Uses the absolute difference, because the wall
 * clock may have been set back.
 */
const isApart = (t: number, other: number, ms: number) => Math.abs(t - other) > ms;

export interface TerminalView {
  handleJournalLine(line: JournalLine): void;
  /** Shows a status message from the `greenwave up` supervisor process. */
  note(text: string): void;
  /** Shows an address, which stays visible in a terminal until the view is closed. */
  pin(text: string): void;
  close(): void;
}

export const createTerminalView = (
  state: TerminalState,
  { isQuiet, print }: { isQuiet: boolean; print: (line: string) => void },
): TerminalView => {
  if (isQuiet)
    return {
      handleJournalLine: () => {},
      note: () => {},
      pin: () => {},
      close: () => {},
    };
  return process.stdout.isTTY ? createLiveView(state) : createPlainView(state, print);
};

/** Creates a display that prints events line by line, omitting individual lamp changes. */
const createPlainView = (state: TerminalState, print: (line: string) => void): TerminalView => {
  const formatLine = createLineFormatter(state);
  let wasConverged = false;
  let trafficMs = 0;
  let lastWait: string | undefined;
  return {
    handleJournalLine: (line) => {
      const text = formatLine(line);
      if (text !== undefined) print(text);
      if (line.kind === 'traffic' && isApart(line.t, trafficMs, TRAFFIC_INTERVAL_MS)) {
        trafficMs = line.t;
        print(`${styleText('dim', formatLogTime(line.t))} ${formatTraffic(state)}`);
      }
      const isConverged = state.isConverged();
      if (isConverged && !wasConverged)
        print(styleText('green', `${styleText('bold', 'all')} ${formatConvergence(state)}`));
      wasConverged = isConverged;
      const wait = state.describeWait();
      if (wait !== lastWait) print(wait ?? WAIT_ENDED);
      lastWait = wait;
    },
    note: print,
    pin: print,
    close: () => {},
  };
};

const createLiveView = (state: TerminalState): TerminalView => {
  const content = new DistrictPanel(state);
  const panel = new LivePanel((size) => content.render(size));
  const formatLine = createLineFormatter(state);
  return {
    handleJournalLine: (line) => {
      const text = formatLine(line);
      if (text !== undefined) panel.log(text);
    },
    note: (text) => panel.log(text),
    pin: (text) => content.pin(text),
    close: () => {
      content.unpinAll();
      panel.close();
    },
  };
};

/** Routine event types, which the terminal output omits. */
const HIDDEN_EVENTS = new Set([
  'phases.changed',
  'membership.joined',
  'wire.opened',
  'genesis.formed',
]);

/**
 * Creates a formatter that returns the text of a journal line, or undefined if the line should not
 * be printed. If several nodes report the same event within a short time, only the first report is
 * printed.
 */
const createLineFormatter = (state: TerminalState) => {
  const printedAt = new Map<string, number>();
  const isNew = createAdmissionFilter();
  return (line: JournalLine): string | undefined => {
    if (line.kind === 'mode' || line === state.repeatedEntry || !isNew(line)) return undefined;
    if (line.kind === 'fact' && HIDDEN_EVENTS.has(line.event.type)) return undefined;
    const text = formatJournalLine(line);
    if (text === undefined) return undefined;
    for (const [old, t] of printedAt)
      if (isApart(line.t, t, DEDUPLICATION_WINDOW_MS)) printedAt.delete(old);
    // The leader and its followers report one election in different words.
    const key =
      line.kind === 'fact' && line.event.type === 'election.elected'
        ? `${line.event.leader} leads ${line.event.term}`
        : text;
    if (printedAt.has(key)) return undefined;
    printedAt.set(key, line.t);
    return formatLogLine(line, text);
  };
};

const formatConvergence = ({ nodes }: TerminalState): string => {
  const up = nodes.filter(isRunning);
  return `${pluralise(up.length, 'node')} ${up.length === 1 ? 'agrees' : 'agree'} on the membership, leader ${up[0]?.leader}, term ${up[0]?.term}`;
};
