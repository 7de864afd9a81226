/** Determines what is known about each entry of each node's log. */
import type { LogTail } from '../../protocol/district/journal/journal.ts';
import { isSameCluster } from './clusters.ts';
import type { DistrictView, NodeView } from './district-view.ts';

export interface LogCell {
  /** An `appended` entry is in memory, but not yet on disk. */
  readonly status: 'committed' | 'stored' | 'appended' | 'absent' | 'unknown';
  readonly term?: number | undefined;
}

/** Returns the term of an entry, if the reported end of the log includes it. */
export const termOfEntry = ({ last, terms }: LogTail, index: number): number | undefined =>
  terms[terms.length - 1 - (last - index)];

export const describeCell = (district: DistrictView, node: NodeView, index: number): LogCell => {
  const { log } = node;
  const term = log && termOfEntry(log, index);
  if (index <= (log?.commit ?? node.commit)) {
    // A committed entry is the same in every log of a cluster, so any node's report gives its term.
    return { status: 'committed', term: term ?? findCommittedTerm(district, index, node.group) };
  }
  if (!log) return { status: 'unknown' };
  if (index > log.last) return { status: 'absent' };
  return { status: index <= log.stored ? 'stored' : 'appended', term };
};

/**
 * Counts the entries up to `commit` that a log lacks, or holds in a conflicting version. `district`
 * has only the log's cluster.
 */
export const countMissingEntries = (
  district: DistrictView,
  log: LogTail,
  commit: number,
): number => {
  const conflicts = log.terms.filter((term, k) => {
    const index = log.last - log.terms.length + 1 + k;
    return index > log.commit && term !== (findCommittedTerm(district, index) ?? term);
  });
  return Math.max(0, commit - log.last) + conflicts.length;
};

/** Returns the nodes that are known to have an entry on disk. */
export const listHolders = (
  { nodes }: DistrictView,
  { index, term }: { index: number; term: number | undefined },
): string[] =>
  [...nodes.values()].flatMap(({ node, log }) =>
    log && log.stored >= index && termOfEntry(log, index) === term ? node : [],
  );

export const findCommittedTerm = (
  { log, nodes }: DistrictView,
  index: number,
  cluster?: string,
): number | undefined =>
  log.findLast((entry) => entry.index === index && isSameCluster(entry.cluster, cluster))?.term ??
  [...nodes.values()]
    .filter(({ group }) => isSameCluster(group, cluster))
    .map((node) =>
      node.log && index <= node.log.commit ? termOfEntry(node.log, index) : undefined,
    )
    .find((term) => term !== undefined);
