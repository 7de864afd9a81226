/** Decides which of a district's clusters a process joins if it has found several. */
import { compareGenerations } from '../../../protocol/cluster/cluster-name.ts';

/** What one node has announced about its cluster. */
export interface Sighting {
  readonly group: string;
  readonly hasLeader: boolean;
  /** True if another cluster has retired the node, which shows that the other is the district. */
  readonly isRetired: boolean;
}

/** Prefers a node that is not retired, then a cluster that can commit, then a recovered one. */
export const isPreferred = (a: Sighting, b: Sighting): boolean =>
  (Number(b.isRetired) - Number(a.isRetired) ||
    Number(a.hasLeader) - Number(b.hasLeader) ||
    compareGenerations(a.group, b.group)) > 0;
