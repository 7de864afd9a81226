/**
 * Checks whether a simulation has converged: all running nodes have the same member list, follow
 * the same leader and have committed a new entry. A simulation must converge within
 * `CONVERGENCE_MS_MAX` of the last fault.
 */
import { valueAt } from '../../machines/collections/immutable-map.ts';
import type { Simulation } from '../district/simulation.ts';

/**
 * The time within which every simulation must converge after the last fault. It covers the failure
 * timeout (3 s), two elections (5 s each), an announcement (5 s), the admission and snapshot
 * transfer for a node with an empty disk, and a margin.
 */
export const CONVERGENCE_MS_MAX = 30_000;

/** The last committed index of every cluster that has existed, keyed by cluster id. */
export type Progress = ReadonlyMap<string, number>;

/**
 * Returns the reason why a simulation has not converged, or undefined if it has. Convergence
 * requires every node to have committed an entry beyond the log index given in `since`.
 */
export const findConvergenceProblem = (
  simulation: Simulation,
  since: Progress = new Map(),
): string | undefined => {
  const running = simulation.running();
  const clusters = new Set(
    running.map((id) => simulation.node(id).getSnapshot('membership')?.context.group),
  );
  const [cluster = ''] = clusters;
  if (clusters.size !== 1) return `expected one cluster, found: ${[...clusters].join(', ')}`;
  const sinceIndex = since.get(cluster) ?? 0;
  const leaders = running.map(
    (id) => simulation.node(id).getSnapshot('election')?.context.leader ?? null,
  );
  const [leader] = leaders;
  for (const [k, id] of running.entries()) {
    if (leaders[k] === null) return `${id} has no leader`;
    if (leaders[k] !== leader)
      return `${id} follows ${leaders[k]}, but ${running[0]} follows ${leader}`;
    const view = simulation.node(id).getSnapshot('membership')?.context.view ?? [];
    const missing = running.find((other) => other !== id && valueAt(view, other) === undefined);
    if (missing !== undefined) return `${missing} is missing from the membership view of ${id}`;
    if (view.length > running.length - 1) {
      const [extra] = view.find(([other]) => other === id || !running.includes(other)) ?? [];
      return `${id} still has ${extra} in its membership view`;
    }
    const commit = simulation.node(id).getSnapshot('replica')?.context.commit ?? 0;
    if (commit <= sinceIndex)
      return `${id} is at commit index ${commit} and has committed nothing after ${sinceIndex}`;
  }
  if (leader === undefined || leader === null || !running.includes(leader))
    return 'no leader is running';
  const isLeader = simulation.node(leader).getSnapshot('election')?.value === 'leader';
  return isLeader ? undefined : `the nodes follow ${leader}, but it is not in the leader state`;
};

export const progressOf = (simulation: Simulation): Progress =>
  new Map(
    [...simulation.invariants.groups].map(([cluster, record]) => [cluster, record.lastCommitted]),
  );

/** Returns the highest committed index of any cluster. */
export const highestCommitIndex = (simulation: Simulation): number =>
  Math.max(0, ...progressOf(simulation).values());
