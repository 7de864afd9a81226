/**
 * Builds the data for the sequence diagram at the displayed time: nodes, messages and positions.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { Moment } from '../../view-model/view-model.ts';
import { chainOf, effectsOf } from './chain.ts';
import { countsOf, type Exchange, exchangesOf } from './exchange.ts';
import { presenceOf, type Turn } from './presence.ts';
import { type Rows, rowsOf } from './rows.ts';

/** Limits on how far back the journal is scanned for messages, in time and in lines. */
const WINDOW_MS = 60_000;
const LINES_MAX = 20_000;
/** Maximum number of messages to display. */
const SHOWN_MAX = 80;
/** Maximum number of lifelines that fit in the diagram. */
const COLUMNS_MAX = 12;

/** Marks the time at which a node became leader. */
export interface Mark {
  readonly node: string;
  readonly atMs: number;
  readonly text: string;
}

export interface Scene {
  readonly columns: readonly string[];
  /** Number of nodes that are omitted because they do not fit. */
  readonly left: number;
  readonly exchanges: readonly Exchange[];
  readonly rows: Rows;
  readonly turns: readonly Turn[];
  readonly marks: readonly Mark[];
  readonly counts: ReadonlyMap<string, number>;
  /** The causal chain of the selected message, or undefined if no message is selected. */
  readonly chain: ReadonlySet<string> | undefined;
  /** The nodes that were running when the first displayed message was sent. */
  readonly began: ReadonlySet<string>;
}

export interface Wanted {
  readonly hidden: ReadonlySet<string>;
  readonly chosen: string | undefined;
  readonly node: string | undefined;
}

export const sceneOf = ({ history, t, district }: Moment, wanted: Wanted): Scene => {
  const lines = history.between(t - WINDOW_MS, t, LINES_MAX);
  const fromMs = (lines[0]?.t ?? t) - 1;
  const before = history.at(fromMs);
  const { columns, left } = columnsOf(district, lines, wanted.node);
  const isShown = new Set(columns);
  const wants = (type: string) => !wanted.hidden.has(type);
  const exchanges = exchangesOf({ district: before, lines, untilMs: t, wants })
    .filter(({ from }) => isShown.has(from))
    .slice(-SHOWN_MAX)
    .map((exchange) => within(exchange, isShown));
  const firstMs = exchanges[0]?.saidMs ?? t;
  const presence = presenceOf(before);
  for (const line of lines) presence.see(line);
  const began = new Set(
    columns.filter((node) => wasThere(node, firstMs, presence.turns, before.nodes)),
  );
  return {
    columns,
    left,
    exchanges,
    rows: rowsOf(exchanges),
    turns: presence.turns.filter(({ atMs, node }) => atMs >= firstMs && isShown.has(node)),
    marks: marksIn(lines, firstMs).filter(({ node }) => isShown.has(node)),
    counts: countsOf(lines),
    chain: wanted.chosen === undefined ? undefined : chainIn(lines, wanted.chosen),
    began,
  };
};

/**
 * Picks the nodes to display. If not all fit, the selected node, the leader and the voters have
 * priority.
 */
const columnsOf = (
  district: DistrictView,
  lines: readonly JournalLine[],
  chosen: string | undefined,
): { columns: string[]; left: number } => {
  const all = [...district.nodes.keys()];
  // An observer also receives messages, although it is not a node of the district.
  for (const { kind, node } of lines) {
    if (kind === 'heard' && !all.includes(node)) all.push(node);
  }
  if (all.length <= COLUMNS_MAX) return { columns: all, left: 0 };
  const voters = district.voters.map(({ node }) => node);
  const first = [chosen, leaderOf(district)?.node, ...voters, ...all];
  const picked = new Set(first.filter((node) => node !== undefined && all.includes(node)));
  const columns = new Set([...picked].slice(0, COLUMNS_MAX));
  return { columns: all.filter((node) => columns.has(node)), left: all.length - columns.size };
};

const within = (exchange: Exchange, isShown: ReadonlySet<string>): Exchange => ({
  ...exchange,
  taken: exchange.taken.filter(({ node }) => isShown.has(node)),
  repeated: exchange.repeated.filter(({ node }) => isShown.has(node)),
  missed: exchange.missed.filter((node) => isShown.has(node)),
});

const wasThere = (
  node: string,
  atMs: number,
  turns: readonly Turn[],
  before: DistrictView['nodes'],
): boolean => {
  const last = turns.findLast((turn) => turn.node === node && turn.atMs < atMs);
  const standing = before.get(node)?.standing;
  return last ? last.isThere : standing !== 'down' && standing !== 'unknown';
};

const marksIn = (lines: readonly JournalLine[], fromMs: number): Mark[] =>
  lines.flatMap((line) => {
    if (line.kind !== 'fact' || line.t < fromMs) return [];
    const { event, node, t: atMs } = line;
    if (event.type !== 'election.elected' || event.leader !== node) return [];
    return [{ node, atMs, text: `term ${event.term}` }];
  });

const chainIn = (lines: readonly JournalLine[], chosen: string): ReadonlySet<string> => {
  const effects = effectsOf(lines);
  const causes = new Map<string, string>();
  for (const [cause, some] of effects) for (const effect of some) causes.set(effect, cause);
  return chainOf(chosen, causes, effects);
};
