/**
 * Keeps the clusters of a district apart. Nodes that bootstrap separately form several, and terms
 * and log indices can be compared only within one. A journal that begins late does not name the
 * cluster, so an unknown cluster matches any.
 */
import type { DistrictView, NodeView } from './district-view.ts';
import { formatIds } from './wording.ts';

interface Cluster {
  readonly name: string;
  readonly nodes: readonly string[];
}

export const isSameCluster = (a: string | undefined, b: string | undefined): boolean =>
  !a || !b || a === b;

/** Returns the cluster of the node or observer that has written a journal line. */
export const clusterOf = (
  { nodes, observedCluster }: DistrictView,
  reporter: string,
): string | undefined => (nodes.has(reporter) ? nodes.get(reporter)?.group : observedCluster);

/** Lists the clusters that are known to have nodes, the largest first. */
export const listClusters = ({ nodes }: DistrictView): Cluster[] => {
  const members = new Map<string, string[]>();
  for (const { node, group, isRetired } of nodes.values())
    if (group && !isRetired) members.getOrInsert(group, []).push(node);
  return [...members]
    .map(([name, ids]) => ({ name, nodes: ids }))
    .sort((a, b) => b.nodes.length - a.nodes.length);
};

/** Returns a sentence that names the nodes of each cluster, if there are several. */
export const describeClusters = (district: DistrictView): string | undefined => {
  const lists = listClusters(district).map(({ nodes }) => formatIds(nodes));
  return lists.length > 1
    ? `There are ${lists.length} clusters, each with its own terms and log: ${lists.join('; ')}.`
    : undefined;
};

/** Returns the committed entries of a cluster, or by default those of the largest. */
export const logOf = (
  district: DistrictView,
  cluster = listClusters(district)[0]?.name,
): DistrictView['log'] => district.log.filter((entry) => isSameCluster(entry.cluster, cluster));

/**
 * True if this is the first report of a committed entry. Every node reports every entry, and reports
 * it again when it replays its log after a restart.
 */
export const isNewEntry = (
  district: DistrictView,
  reporter: string,
  { index, term }: { readonly index: number; readonly term: number },
): boolean => {
  const cluster = clusterOf(district, reporter);
  const last = district.log.findLast((entry) => isSameCluster(entry.cluster, cluster));
  return last === undefined || index > last.index || term > last.term;
};

/** Returns the district with only the nodes, voters and entries of one cluster. */
export const viewCluster = (district: DistrictView, cluster: string | undefined): DistrictView => {
  const nodes = [...district.nodes.values()].filter(({ group }) => isSameCluster(group, cluster));
  if (nodes.length === district.nodes.size) return { ...district, log: logOf(district, cluster) };
  const voters = nodes.find((node) => node.voters)?.voters ?? [];
  return {
    ...district,
    nodes: new Map(nodes.map((node) => [node.node, node])),
    voters: voters.map((node) => ({ node, store: '' })),
    log: logOf(district, cluster),
  };
};

/** Returns a look-up of each node's cluster, which computes the view of a cluster only once. */
export const indexClusterViews = (district: DistrictView): ((node: NodeView) => DistrictView) => {
  const views = new Map(
    listClusters(district).map(({ name }) => [name, viewCluster(district, name)]),
  );
  return ({ group = '' }) => views.get(group) ?? district;
};

/** Returns the highest term whose leader has been reported in the cluster of a node. */
export const findElectedTerm = (
  { electedTerms = {}, nodes }: DistrictView,
  node: string,
): number | undefined => {
  const terms = Object.entries(electedTerms).flatMap(([cluster, term]) =>
    isSameCluster(cluster, nodes.get(node)?.group) ? term : [],
  );
  return terms.length > 0 ? Math.max(...terms) : undefined;
};
