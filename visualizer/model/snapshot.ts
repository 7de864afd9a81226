/**
 * A journal without its beginning: the view that the dropped lines led to, as JSON, and the lines
 * after it. The server sends it to pages that connect late, and a saved journal starts with it. So
 * the names of its fields are a file format.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import {
  type DistrictView,
  emptyView,
  type NodeView,
  type PeerView,
  type Streets,
} from './district-view.ts';

/** A view without maps. What came with a later release may be missing in a saved one. */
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
  /** The view at the beginning, where that is not the beginning of the district. */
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

/** The view before the snapshot's lines. */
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
