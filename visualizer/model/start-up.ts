/** Says what a district is doing while it starts, when its lamps and its top bar look alarming. */
import { type DistrictView, leaderOf, type NodeView } from './district-view.ts';

/** The steps of the start-up, each with the share of it that one of `count` nodes has completed. */
const STEPS: readonly (readonly [string, (node: NodeView, count: number) => number])[] = [
  ['starting', ({ standing }) => Number(standing !== 'unknown')],
  ['forming a cluster', ({ group }) => Number(group !== undefined)],
  ['finding each other', ({ view }, count) => view.size / (count - 1)],
  ['replicating the log', ({ commit }, count) => Math.min(1, commit / count)],
];

/** Returns the current step of the nodes, and the share of all steps that they have completed. */
export const measureStartUp = ({ nodes }: DistrictView): { step: string; share: number } => {
  const all = [...nodes.values()];
  const shares = STEPS.map(
    ([, shareOf]) => all.reduce((sum, node) => sum + shareOf(node, all.length), 0) / all.length,
  );
  const [step = ''] = STEPS.at(shares.findIndex((share) => share < 1)) ?? [];
  return { step, share: shares.reduce((a, b) => a + b) / STEPS.length };
};

/** True if the node's process is known to have started, but has shown no green yet. */
const isBeforeFirstGreen = ({ standing, control, stage, pid }: NodeView): boolean =>
  standing === 'up' &&
  stage === undefined &&
  (control ? ['awaitingLamps', 'startUp'].includes(control.reason ?? '') : pid !== undefined);

/** Returns nothing once the signals run, or after a fault, which then explains what is seen. */
export const describeStartUp = (district: DistrictView): string | undefined => {
  const nodes = [...district.nodes.values()];
  const waiting = nodes.filter(isBeforeFirstGreen);
  if (waiting.length === 0 || district.episodes.some(({ faults }) => faults)) return undefined;
  const leader = leaderOf(district)?.node;
  const withoutLeader =
    district.log.length > 0
      ? 'The nodes have lost their leader and will elect one again.'
      : 'The nodes, one computer at each intersection, are finding each other and will elect a leader.';
  const cluster =
    leader === undefined ? withoutLeader : `The nodes have elected ${leader} as their leader.`;
  const signals =
    waiting.length === nodes.length
      ? 'The signals'
      : `The signals of ${waiting.length} of ${nodes.length} nodes`;
  return `${cluster} ${signals} run their start-up sequence: flashing, all-red, then the first green.`;
};
