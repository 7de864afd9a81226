/** Puts the states of a graph in the order in which a column shows them, from top to bottom. */
import type { ElkExtendedEdge, ElkNode } from 'elkjs/lib/elk-api.js';

/** A state without visible children, or the header of one that has them. */
export interface Row {
  readonly node: ElkNode;
  /** The number of ancestors below the root. */
  readonly depth: number;
}

export const isPseudoState = ({ id }: ElkNode): boolean => id.includes('#');

/** Returns the id of the state that a node is, or that it is a pseudo-state of. */
export const findOwner = (id = ''): string => id.replace(/#.*/, '');

/** Ranks states by their ids. States of the same rank keep the order of their definition. */
export type Ranking = ReadonlyMap<string, number>;

export const rankInitialFirst = (edges: readonly ElkExtendedEdge[]): Ranking =>
  new Map(
    edges.flatMap(({ sources, targets: [target = ''] }) =>
      sources[0]?.endsWith('#initial') ? [[target, 0] as const] : [],
    ),
  );

/**
 * Ranks states by a depth-first search, so that many transitions lead to the next row. The order of
 * a received definition does not help, because `@statelyai/inspect` sorts its keys.
 */
export const rankByTransitions = (edges: readonly ElkExtendedEdge[]): Ranking => {
  const edgesBySource = Map.groupBy(edges, ({ sources }) => findOwner(sources[0]));
  const ranks = new Map<string, number>();
  const visit = (id: string): void => {
    if (ranks.has(id)) return;
    ranks.set(id, ranks.size + 1);
    for (const { targets } of edgesBySource.get(id) ?? []) visit(findOwner(targets[0]));
  };
  for (const id of ['/', ...edgesBySource.keys()]) visit(id);
  return new Map([...ranks, ...rankInitialFirst(edges)]);
};

/** Lists the descendants of a state, each directly before its own descendants. */
export const listRows = (parent: ElkNode, ranking: Ranking, depth = 0): Row[] => {
  const rankOf = ({ id }: ElkNode) => ranking.get(id) ?? Number.MAX_SAFE_INTEGER;
  return (parent.children ?? [])
    .filter((child) => !isPseudoState(child))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .flatMap((node) => [{ node, depth }, ...listRows(node, ranking, depth + 1)]);
};
