/**
 * Checks whether a simulation has converged: all running nodes have the same membership view,
 * follow the same leader and have committed a new entry. A simulation must converge within
 * `CONVERGENCE_MS_MAX` of the last fault.
 */
import { type Pairs, valueAt } from '../../machines/collections/immutable-map.ts';
import type { City } from '../district/city.ts';

/**
 * The convergence deadline, which every seed must meet. It covers the failure timeout (3 s), two
 * elections (5 s each), an announcement (5 s), the enrolment and snapshot transfer for a node with
 * an empty disk, and a margin.
 */
export const CONVERGENCE_MS_MAX = 30_000;

interface View {
  readonly view?: Pairs<unknown>;
  readonly group?: string;
}

/** The last committed index of every cluster that has existed, keyed by cluster id. */
export type Progress = ReadonlyMap<string, number>;

/**
 * Returns the reason why a simulation has not converged, or undefined if it has. Every node must
 * have committed an entry after the index in `since`.
 */
export const whyNotConverged = (city: City, since: Progress = new Map()): string | undefined => {
  const running = city.running();
  const groups = new Set(running.map((id) => contextOf<View>(city, id, 'membership')?.group));
  const [group = ''] = groups;
  if (groups.size !== 1) return `expected one cluster, found: ${[...groups].join(', ')}`;
  const sinceIndex = since.get(group) ?? 0;
  const leaders = running.map(
    (id) => contextOf<{ leader: string | null }>(city, id, 'election')?.leader ?? null,
  );
  const [leader] = leaders;
  for (const [k, id] of running.entries()) {
    if (leaders[k] === null) return `${id} has no leader`;
    if (leaders[k] !== leader)
      return `${id} follows ${leaders[k]}, but ${running[0]} follows ${leader}`;
    const view = contextOf<View>(city, id, 'membership')?.view ?? [];
    const missing = running.find((other) => other !== id && valueAt(view, other) === undefined);
    if (missing !== undefined) return `${missing} is missing from the membership view of ${id}`;
    if (view.length > running.length - 1) {
      const [extra] = view.find(([other]) => other === id || !running.includes(other)) ?? [];
      return `${id} still has ${extra} in its membership view`;
    }
    const commit = contextOf<{ commit: number }>(city, id, 'replica')?.commit ?? 0;
    if (commit <= sinceIndex)
      return `${id} is at commit index ${commit} and has committed nothing after ${sinceIndex}`;
  }
  if (leader === undefined || leader === null || !running.includes(leader))
    return 'no leader is running';
  const isInOffice = city.place(leader).stateOf('election')?.value === 'leader';
  return isInOffice ? undefined : `the nodes follow ${leader}, but it is not in the leader state`;
};

export const progressOf = (city: City): Progress =>
  new Map([...city.invariants.groups].map(([group, record]) => [group, record.lastCommitted]));

/** Returns the highest committed index of any cluster. */
export const lastCommitted = (city: City): number => Math.max(0, ...progressOf(city).values());

const contextOf = <Context>(
  city: City,
  id: string,
  concern: 'membership' | 'election' | 'replica',
): Context | undefined => city.place(id).stateOf(concern)?.context as Context | undefined;
