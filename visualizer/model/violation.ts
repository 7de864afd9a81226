/**
 * Finds the first violated invariant of a journal. A simulation checks all invariants and records
 * the violation. Nothing checks real nodes, but their journal shows if two of them lead one term.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { type DistrictView, isRunning } from './district-view.ts';
import type { Episode } from './episodes.ts';
import type { History } from './history.ts';

export interface ViolationView {
  readonly atMs: number;
  /** A sentence that names the invariant, and says what broke it. */
  readonly text: string;
  readonly nodes: readonly string[];
}

/** The replay of a violation covers at most this many episodes. */
const EPISODES_MAX = 4;
/** Without an episode, it covers this time. */
const LOOKBACK_MS = 20_000;

/** Returns the violation after `line`. `before` is the district before that line. */
export const updateViolation = (
  before: DistrictView,
  line: JournalLine,
): ViolationView | undefined => {
  const atMs = Math.max(before.t, line.t);
  if (line.kind === 'error' && line.violation)
    return { atMs, text: line.message, nodes: line.violation.nodes };
  if (before.violation || line.kind !== 'fact') return before.violation;
  const { event, node } = line;
  const cluster = before.nodes.get(node)?.group;
  if (event.type !== 'election.elected' || event.leader !== node || !cluster) return undefined;
  const rival = [...before.nodes.values()].find(
    (one) =>
      one.node !== node &&
      one.group === cluster &&
      one.leader === one.node &&
      one.term === event.term,
  );
  if (!rival) return undefined;
  const text = `The invariant “a cluster has at most one leader per term” is violated: ${node} is the leader of term ${event.term}, but so is ${rival.node}.`;
  return { atMs, text, nodes: [node, rival.node] };
};

const isFaultFree = ({ network, nodes }: DistrictView): boolean =>
  network.sides.length + network.cuts.length === 0 &&
  [...nodes.values()].every((node) => isRunning(node) || node.isRetired);

/** Returns an episode that ends with the violation, and begins when the district last had no fault. */
export const createViolationEpisode = (history: History, { atMs }: ViolationView): Episode => {
  const starts = history
    .at(atMs)
    .episodes.map(({ fromMs }) => fromMs)
    .filter((fromMs) => fromMs >= history.firstMs)
    .slice(-EPISODES_MAX);
  const fromMs =
    starts.findLast((ms) => isFaultFree(history.at(ms - 1))) ??
    starts[0] ??
    Math.max(history.firstMs, atMs - LOOKBACK_MS);
  return { kind: 'violation', title: 'violation', fromMs, settledMs: atMs };
};
