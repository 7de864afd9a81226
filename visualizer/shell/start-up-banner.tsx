/**
 * Shows the progress of a large simulation's start-up. Every node exchanges messages with every
 * other node, so the first virtual second costs more than the minute after it.
 */
import type { NodeView } from '../model/district-view.ts';
import type { PaneProps } from '../view-model/view-model.ts';

/** From this number of nodes, a simulation starts noticeably slowly. */
const SLOW_START_NODES_MIN = 60;
/** The virtual time by which the nodes have formed a cluster. */
const START_UP_MS = 2000;

/** The steps of the start-up, each with the share of it that one of `count` nodes has completed. */
const STEPS: readonly (readonly [string, (node: NodeView, count: number) => number])[] = [
  ['starting', ({ standing }) => Number(standing !== 'unknown')],
  ['forming a cluster', ({ group }) => Number(group !== undefined)],
  ['finding each other', ({ view }, count) => view.size / (count - 1)],
  ['replicating the log', ({ commit }, count) => Math.min(1, commit / count)],
];

export const StartUpBanner = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  const isSimulating = model.source.kind === 'city' && model.connection.value.state === 'open';
  if (!playback || !isSimulating || model.endMs >= START_UP_MS) return null;
  const nodes = [...playback.district.nodes.values()];
  const { length: count } = nodes;
  if (count < SLOW_START_NODES_MIN) return null;
  const shares = STEPS.map(
    ([, shareOf]) => nodes.reduce((sum, node) => sum + shareOf(node, count), 0) / count,
  );
  const [step] = STEPS.at(shares.findIndex((share) => share < 1)) ?? [];
  return (
    <p class="start-up-line" role="status">
      <progress aria-label="Start-up" max={STEPS.length} value={shares.reduce((a, b) => a + b)} />{' '}
      The {count} nodes are {step}. Start-up can take a minute; the signals start afterwards.
    </p>
  );
};
