/**
 * A journal snapshot: the district view that results from the dropped lines, as JSON, followed by
 * the remaining lines. The server sends a snapshot to clients that connect late, and a saved
 * journal starts with one. The field names are therefore part of a file format.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import {
  type DistrictView,
  emptyView,
  type NodeView,
  type PeerView,
  type Streets,
} from './district-view.ts';

/**
 * A district view with arrays in place of maps, for JSON serialisation. Fields added in later
 * releases may be missing from older saved journals.
 */
export type PlainView = Omit<DistrictView, 'nodes' | 'intersections' | 'alarms' | 'orders'> & {
  readonly alarms?: DistrictView['alarms'];
  readonly orders?: DistrictView['orders'];
  readonly nodes: readonly (Omit<NodeView, 'view'> & { view: readonly PeerView[] })[];
  readonly intersections: readonly (readonly [
    string,
    DistrictView['intersections'] extends Map<string, infer I> ? I : never,
  ])[];
};

export interface Opening {
  readonly name: string;
  readonly streets: Streets;
  /**
   * The initial district view. Present if the journal does not go back to the district's startup.
   */
  readonly picture?: PlainView;
  readonly lines?: readonly JournalLine[];
}

export const snapshotOf = (picture: DistrictView): Opening => {
  const { nodes, intersections, name, streets } = picture;
  const plain: PlainView = {
    ...picture,
    nodes: [...nodes.values()].map((node) => ({ ...node, view: [...node.view.values()] })),
    intersections: [...intersections],
  };
  return { name, streets, picture: plain };
};

/** Restores the district view as it was before the snapshot's first line. */
export const viewOf = ({ name, streets, picture }: Opening): DistrictView => {
  if (!picture) return emptyView(name, streets);
  const nodes = picture.nodes.map((node): [string, NodeView] => [
    node.node,
    { ...node, view: new Map(node.view.map((peer) => [peer.peer, peer])) },
  ]);
  return {
    ...picture,
    alarms: picture.alarms ?? [],
    orders: picture.orders ?? [],
    nodes: new Map(nodes),
    intersections: new Map(picture.intersections),
  };
};
