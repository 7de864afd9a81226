/** Selects the part of the history that the replay of a violated invariant covers. */
import { type DistrictView, isRunning, type ViolationView } from '../district-view.ts';
import type { Episode } from '../episode-view.ts';
import type { History } from '../history.ts';

/** The replay of a violation covers at most this many episodes. */
const EPISODES_MAX = 4;

/** Without an episode, it covers this time. */
const LOOKBACK_MS = 20_000;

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
