/**
 * Terminal view of a running district: a table that is redrawn in place, or plain log lines if the
 * output is not a terminal.
 */

import Table from 'cli-table3';
import type { createLogUpdate } from 'log-update';
import pc from 'picocolors';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { Screen } from '../../runtime/io/live-output.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { describeControl, type NodeView, roleOf } from '../../visualizer/model/district-view.ts';
import { formatJournalLine, formatLogTime } from '../output/journal-text.ts';
import {
  isRunning,
  type Summary,
  type TerminalState,
  type TrafficSummary,
} from './terminal-state.ts';

const REDRAW_INTERVAL_MS = 200;
const RECENT_LINES = 8;
/** Identical messages within this time window are printed only once. */
const DEDUPLICATION_WINDOW_MS = 3000;
/** Interval between traffic statistics lines if the output is not a terminal. */
const TRAFFIC_INTERVAL_MS = 30_000;

/**
 * True if two timestamps are more than `ms` apart. Uses the absolute difference, because the wall
 * clock may have been set back.
 */
const isApart = (t: number, other: number, ms: number) => Math.abs(t - other) > ms;

/** Symbol for each lamp state. The shapes differ as well as the colours, for colour-blind users. */
const LAMP_SYMBOLS: Record<Lamp, string> = {
  red: pc.red('■'),
  redAmber: pc.yellow('◪'),
  green: pc.green('●'),
  flashingGreen: pc.green('◐'),
  greenPermissive: pc.green('○'),
  amber: pc.yellow('▲'),
  flashingAmber: pc.yellow('△'),
  flashingRed: pc.red('□'),
  dark: pc.dim('·'),
};

const LEGEND = Object.entries(LAMP_SYMBOLS)
  .map(([lamp, symbol]) => `${symbol} ${lamp}`)
  .join('  ');

type RunSummary = Summary & { readonly traffic?: TrafficSummary };

export interface TerminalView {
  handleJournalLine(line: JournalLine): void;
  /** Shows a status message from the `greenwave up` supervisor process. */
  note(text: string): void;
  summary(summary: RunSummary): string;
  close(): Promise<void> | void;
}

export const createTerminalView = (
  state: TerminalState,
  { isQuiet, print }: { isQuiet: boolean; print: (line: string) => void },
): TerminalView => {
  if (isQuiet)
    return { handleJournalLine: () => {}, note: () => {}, summary: formatSummary, close: () => {} };
  return process.stdout.isTTY ? createLiveView(state) : createPlainView(state, print);
};

/** Creates a display that prints events line by line, omitting individual lamp changes. */
const createPlainView = (state: TerminalState, print: (line: string) => void): TerminalView => {
  const formatLine = createLineFormatter();
  let wasConverged = false;
  let trafficMs = 0;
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
    },
    note: print,
    summary: formatSummary,
    close: () => {},
  };
};

const createLiveView = (state: TerminalState): TerminalView => {
  const screen = new Screen();
  let draw: ReturnType<typeof createLogUpdate> | undefined;
  let loading: Promise<void> | undefined;
  /**
   * Imports the `log-update` library on first use, because importing it takes about as long as
   * starting a node.
   */
  const load = async () => {
    // Set `showCursor`. Otherwise the `log-update` library would hide and show the cursor itself,
    // using blocking writes to the terminal.
    draw = (await import('log-update')).createLogUpdate(screen, { showCursor: true });
    redraw();
  };
  const showCursor = () => void screen.write('\u001B[?25h');
  screen.write('\u001B[?25l');
  // Prepend this listener, because the `exit` listener in `program.ts` terminates the process
  // immediately.
  process.prependOnceListener('exit', showCursor);
  const recent: string[] = [];
  const formatLine = createLineFormatter();
  const add = (text: string) => {
    loading ??= load();
    recent.push(text);
    if (recent.length > RECENT_LINES) recent.shift();
  };
  const redraw = () => {
    if (screen.isReady) draw?.([formatNodeTable(state), ...recent, pc.dim(LEGEND)].join('\n'));
  };
  const timer = setInterval(redraw, REDRAW_INTERVAL_MS);
  return {
    handleJournalLine: (line) => {
      if (line.kind === 'lamps') loading ??= load();
      const text = formatLine(line);
      if (text !== undefined) add(text);
    },
    note: add,
    summary: formatSummary,
    close: async () => {
      clearInterval(timer);
      await loading;
      redraw();
      draw?.done();
      showCursor();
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
const createLineFormatter = () => {
  const printedAt = new Map<string, number>();
  return (line: JournalLine): string | undefined => {
    if (line.kind === 'mode') return undefined;
    if (line.kind === 'fact' && HIDDEN_EVENTS.has(line.event.type)) return undefined;
    const text = formatJournalLine(line);
    if (text === undefined) return undefined;
    for (const [old, t] of printedAt)
      if (isApart(line.t, t, DEDUPLICATION_WINDOW_MS)) printedAt.delete(old);
    if (printedAt.has(text)) return undefined;
    printedAt.set(text, line.t);
    return `${pc.dim(formatLogTime(line.t))} ${pc.bold(line.node)} ${text}`;
  };
};

const formatConvergence = ({ nodes }: TerminalState): string => {
  const up = nodes.filter(isRunning);
  return `${up.length} nodes agree on the membership, leader ${up[0]?.leader}, term ${up[0]?.term}`;
};

const formatNodeTable = (state: TerminalState): string => {
  const nodeTable = new Table({
    head: [
      'node',
      'process',
      'intersection',
      'role',
      'term',
      'commit',
      'view',
      'plan',
      'stage',
      'lamps',
    ],
    style: { head: [], border: [], compact: true },
  });
  for (const node of state.nodes) nodeTable.push(formatNodeRow(state, node));
  return `${pc.bold(state.district.name)}  ${formatTraffic(state)}\n${nodeTable}`;
};

const formatTraffic = ({ traffic }: TerminalState): string => {
  if (!traffic) return '';
  const { perHour, inside, queue, outside, delayS } = traffic;
  const delayText = delayS === undefined ? '' : `, ${Math.round(delayS)} s mean delay`;
  const outsideText = outside > 0 ? `, ${outside} waiting to enter` : '';
  return pc.dim(
    `${inside} vehicles, ${queue} queued${outsideText}${delayText} (${perHour} per hour)`,
  );
};

const formatNodeRow = (state: TerminalState, node: NodeView): string[] => {
  const { intersection = '' } = node;
  const role = roleOf(node);
  return [
    node.node,
    isRunning(node) ? `${node.pid}` : pc.red('down'),
    intersection.slice(0, 24),
    isRunning(node) ? (role === 'leader' ? pc.cyan(role) : role) : '',
    `${node.term}`,
    `${node.commit}`,
    `${node.view.size + 1}`,
    node.plan ?? '',
    node.stage ? `${node.stage} (${describeControl(node)?.mode})` : '',
    state
      .lampsOf(intersection)
      .map((lamp) => LAMP_SYMBOLS[lamp])
      .join(' '),
  ];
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
            `${summary.unsafe.length} safety violations:`,
            ...summary.unsafe.map(
              ({ t, intersection, message }) => `  ${formatLogTime(t)} ${intersection}: ${message}`,
            ),
          ].join('\n'),
        );
  return [
    `${nodes} nodes ran for ${seconds} s: at most ${largestView} members, last leader ` +
      `${leader ?? 'none'} in term ${term}, ${pluralise(leaderChanges, 'leader change')}, ` +
      `${commit} commands committed, ${lampLines} lamp changes, ` +
      `${summary.refused} messages rejected, ${summary.errors} errors.`,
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
    `Traffic: ${perHour} vehicles per hour (simulated by ` +
    `${by}); ${came} entered, ${left} left${delayText}.`
  );
};
