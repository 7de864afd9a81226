/**
 * Builds the data for the sequence diagram at the displayed time: nodes, messages and positions.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { History } from '../../model/history.ts';
import { sortCausally, type Transition } from '../../model/replay/causal-order.ts';
import type { Replay } from '../../model/replay/replay.ts';
import { findCausalChain, indexEffects } from './chain.ts';
import { type Columns, countFittingColumns, layOutColumns } from './columns.ts';
import { collectExchanges, countMessagesByType, type Exchange } from './exchange.ts';
import { createPresenceTracker, type PresenceChange } from './presence.ts';
import { layOutRows, type Rows } from './rows.ts';
import {
  IDLE_SELECTION,
  isTypeShown,
  RAFT_SELECTION,
  type TypeSelection,
} from './type-selection.ts';

/** Limits on how far back the journal is scanned for messages, in time and in lines. */
const WINDOW_MS = 60_000;
const MAX_LINES = 20_000;
/** Maximum number of messages to display. */
const MAX_DISPLAYED_MESSAGES = 80;

/** Marks the time at which a node became leader. */
export interface LeaderMark {
  readonly node: string;
  readonly line: JournalLine;
  readonly text: string;
}

export interface SequenceScene {
  readonly types: TypeSelection;
  readonly columns: readonly string[];
  /** Number of nodes that are omitted because they do not fit in the sequence diagram. */
  readonly omittedCount: number;
  readonly exchanges: readonly Exchange[];
  readonly frame: Columns;
  readonly rows: Rows;
  readonly presenceChanges: readonly PresenceChange[];
  readonly marks: readonly LeaderMark[];
  readonly counts: ReadonlyMap<string, number>;
  /** The causal chain of the selected message, or undefined if no message is selected. */
  readonly chain: ReadonlySet<string> | undefined;
  /** The nodes that were running when the first displayed message was sent. */
  readonly initiallyRunning: ReadonlySet<string>;
}

export interface SceneOptions {
  /** Default: elections and replication, or heartbeats while there are none of those. */
  readonly types: TypeSelection | undefined;
  readonly selectedKey: string | undefined;
  readonly node: string | undefined;
  readonly widthPx: number;
  /** The open replay. The diagram then ends with the last line of its step. */
  readonly position?: { readonly replay: Replay; readonly index: number } | undefined;
}

/** Returns the latest lines in causal order, and the district before them. */
const readWindow = (history: History, t: number, { position }: SceneOptions) => {
  // A step is no point in time: a line that arrives late may belong to it, and an earlier one not.
  const { replay, index = 0 } = position ?? {};
  const earlier = history.between(t - WINDOW_MS, replay?.startMs ?? t, MAX_LINES);
  const before = history.at(earlier[0] ? earlier[0].t - 1 : (replay?.startMs ?? t));
  const transitions: Transition[] = [
    ...sortCausally(earlier),
    ...(replay?.transitions.slice(0, replay.steps[index]?.transitionCount) ?? []),
  ];
  return { before, transitions, lines: transitions.flatMap(({ lines }) => lines) };
};

export const buildSequenceScene = (
  { history, t, district }: { history: History; t: number; district: DistrictView },
  options: SceneOptions,
): SequenceScene => {
  const { before, transitions, lines } = readWindow(history, t, options);
  const { columns, omittedCount } = pickColumns(district, lines, options);
  const visibleNodes = new Set(columns);
  const collect = (types: TypeSelection) =>
    collectExchanges({
      district: before,
      lines,
      untilMs: t,
      includesType: (type) => isTypeShown(types, type),
    })
      .filter(({ from }) => visibleNodes.has(from))
      .slice(-MAX_DISPLAYED_MESSAGES)
      .map((exchange) => restrictToNodes(exchange, visibleNodes));
  let types = options.types ?? RAFT_SELECTION;
  let exchanges = collect(types);
  // The snapshot that an observer fetches on arrival is no activity of the cluster.
  const isForNode = ({ to }: Exchange) => to === 'all' || district.nodes.has(to);
  if (!options.types && !exchanges.some(isForNode)) {
    types = IDLE_SELECTION;
    exchanges = collect(types);
  }
  const first = exchanges[0] ? lines.indexOf(exchanges[0].line) : lines.length;
  const shownLines = new Set(lines.slice(first));
  const presence = createPresenceTracker(before);
  for (const line of lines) presence.observe(line);
  const earlierChanges = presence.changes.filter(({ line }) => !shownLines.has(line));
  const initiallyRunning = new Set(
    columns.filter((node) => wasRunning(node, earlierChanges, before.nodes)),
  );
  const isShown = ({ line, node }: { line: JournalLine; node: string }) =>
    shownLines.has(line) && visibleNodes.has(node);
  const presenceChanges = presence.changes.filter(isShown);
  const marks = findLeaderMarks(lines).filter(isShown);
  const frame = layOutColumns(columns, exchanges, options.widthPx);
  const annotations = [...presenceChanges, ...marks];
  return {
    types,
    columns,
    omittedCount,
    exchanges,
    frame,
    rows: layOutRows(transitions, exchanges, { annotations, isCompact: frame.isCompact }),
    presenceChanges,
    marks,
    counts: countMessagesByType(lines),
    chain: options.selectedKey === undefined ? undefined : findChain(lines, options.selectedKey),
    initiallyRunning,
  };
};

/**
 * Picks the nodes to display. If not all fit, the selected node, the leader and the voters have
 * priority.
 */
const pickColumns = (
  district: DistrictView,
  lines: readonly JournalLine[],
  { node: selectedNode, widthPx }: SceneOptions,
): { columns: string[]; omittedCount: number } => {
  const all = [...district.nodes.keys()];
  // A passive observer such as `greenwave watch` also receives messages, although it is not a node
  // of the district.
  for (const { kind, node } of lines) {
    if (kind === 'heard' && !all.includes(node)) all.push(node);
  }
  const countMax = countFittingColumns(all, widthPx);
  if (all.length <= countMax) return { columns: all, omittedCount: 0 };
  const voters = district.voters.map(({ node }) => node);
  const byPriority = [selectedNode, leaderOf(district)?.node, ...voters, ...all];
  const picked = new Set(byPriority.filter((node) => node !== undefined && all.includes(node)));
  const columns = new Set([...picked].slice(0, countMax));
  return {
    columns: all.filter((node) => columns.has(node)),
    omittedCount: all.length - columns.size,
  };
};

const restrictToNodes = (exchange: Exchange, visibleNodes: ReadonlySet<string>): Exchange => ({
  ...exchange,
  deliveries: exchange.deliveries.filter(({ node }) => visibleNodes.has(node)),
  repeated: exchange.repeated.filter(({ node }) => visibleNodes.has(node)),
  missed: exchange.missed.filter((node) => visibleNodes.has(node)),
});

const wasRunning = (
  node: string,
  changes: readonly PresenceChange[],
  before: DistrictView['nodes'],
): boolean => {
  const last = changes.findLast((change) => change.node === node);
  const status = before.get(node)?.standing;
  return last ? last.isRunning : status !== 'down' && status !== 'unknown';
};

const findLeaderMarks = (lines: readonly JournalLine[]): LeaderMark[] =>
  lines.flatMap((line) => {
    if (line.kind !== 'fact') return [];
    const { event, node } = line;
    if (event.type !== 'election.elected' || event.leader !== node) return [];
    return [{ node, line, text: `term ${event.term}` }];
  });

const findChain = (lines: readonly JournalLine[], selectedKey: string): ReadonlySet<string> => {
  const effects = indexEffects(lines);
  const causes = new Map<string, string>();
  for (const [cause, effectKeys] of effects)
    for (const effect of effectKeys) causes.set(effect, cause);
  return findCausalChain(selectedKey, causes, effects);
};
