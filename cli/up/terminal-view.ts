/**
 * Terminal view of a running district: log lines above a panel that is redrawn in place, or only log
 * lines if the output is not a terminal.
 */

import pc from 'picocolors';
import type { JournalLine } from '../../protocol/journal/journal.ts';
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
import {
  isRunning,
  type Summary,
  type TerminalState,
  type TrafficSummary,
} from './terminal-state.ts';

/** Identical messages within this time window are printed only once. */
const DEDUPLICATION_WINDOW_MS = 3000;
/** Interval between traffic statistics lines if the output is not a terminal. */
const TRAFFIC_INTERVAL_MS = 30_000;

/**
 * True if two timestamps are more than `ms` apart. Uses the absolute difference, because the wall
 * clock may have been set back.
 */
const isApart = (t: number, other: number, ms: number) => Math.abs(t - other) > ms;

type RunSummary = Summary & { readonly traffic?: TrafficSummary };

export interface TerminalView {
  handleJournalLine(line: JournalLine): void;
  /** Shows a status message from the `greenwave up` supervisor process. */
  note(text: string): void;
  /** Shows an address, which stays visible in a terminal. */
  pin(text: string): void;
  summary(summary: RunSummary): string;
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
      summary: formatSummary,
      close: () => {},
    };
  return process.stdout.isTTY ? createLiveView(state) : createPlainView(state, print);
};

/** Creates a display that prints events line by line, omitting individual lamp changes. */
const createPlainView = (state: TerminalState, print: (line: string) => void): TerminalView => {
  const formatLine = createLineFormatter();
  let wasConverged = false;
  let trafficMs = 0;
  let lastWait: string | undefined;
  return {
    handleJournalLine: (line) => {
      const text = formatLine(line);
      if (text !== undefined) print(text);
      if (line.kind === 'traffic' && isApart(line.t, trafficMs, TRAFFIC_INTERVAL_MS)) {
        trafficMs = line.t;
        print(`${pc.dim(formatLogTime(line.t))} ${formatTraffic(state)}`);
      }
      const isConverged = state.isConverged();
      if (isConverged && !wasConverged)
        print(pc.green(`${pc.bold('all')} ${formatConvergence(state)}`));
      wasConverged = isConverged;
      const wait = state.describeWait();
      if (wait !== lastWait) print(wait ?? WAIT_ENDED);
      lastWait = wait;
    },
    note: print,
    pin: print,
    summary: formatSummary,
    close: () => {},
  };
};

const createLiveView = (state: TerminalState): TerminalView => {
  const content = new DistrictPanel(state);
  const panel = new LivePanel((size) => content.render(size));
  const formatLine = createLineFormatter();
  return {
    handleJournalLine: (line) => {
      const text = formatLine(line);
      if (text !== undefined) panel.log(text);
    },
    note: (text) => panel.log(text),
    pin: (text) => content.pin(text),
    summary: formatSummary,
    close: () => panel.close(),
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
const createLineFormatter = () => {
  const printedAt = new Map<string, number>();
  const isNew = createAdmissionFilter();
  return (line: JournalLine): string | undefined => {
    if (line.kind === 'mode' || !isNew(line)) return undefined;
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

const formatSummary = (summary: RunSummary): string => {
  const { seconds, nodes, leader, term, commit, leaderChanges, largestView, lampLines } = summary;
  const isChecked = summary.unsafe.length > 0 || lampLines > 0;
  const safetyText = !isChecked
    ? pc.yellow(
        `No lamp was lit within ${seconds} s, so safety could not be ` +
          'checked. Run for longer, for example with --for 60.',
      )
    : summary.unsafe.length === 0
      ? pc.green('No safety violations.')
      : pc.red(
          [
            `${pluralise(summary.unsafe.length, 'safety violation')}:`,
            ...summary.unsafe.map(
              ({ t, intersection, message }) => `  ${formatLogTime(t)} ${intersection}: ${message}`,
            ),
          ].join('\n'),
        );
  return [
    `${pluralise(nodes, 'node')} ran for ${seconds} s: at most ${pluralise(largestView, 'member')}, last leader ` +
      `${leader ?? 'none'} in term ${term}, ${pluralise(leaderChanges, 'leader change')}, ` +
      `${pluralise(commit, 'command')} committed, ${pluralise(lampLines, 'lamp change')}, ` +
      `${pluralise(summary.refused, 'message')} rejected, ${pluralise(summary.errors, 'error')}.`,
    ...(summary.traffic ? [formatTrafficSummary(summary.traffic)] : []),
    ...(isChecked && nodes > 1 && largestView < 2
      ? [pc.yellow('The nodes did not discover each other.')]
      : []),
    safetyText,
  ].join('\n');
};

const formatTrafficSummary = ({ by, came, left, perHour, meanDelayS }: TrafficSummary): string => {
  const delayText = meanDelayS === null ? '' : `, mean delay ${meanDelayS} s`;
  return (
    `Traffic: ${pluralise(perHour, 'vehicle')} per hour (simulated by ` +
    `${by}); ${came} entered, ${left} left${delayText}.`
  );
};
