/**
 * A journal snapshot consists of the most recent journal lines and the district state just before
 * them, as JSON. The server sends a snapshot to clients that connect late, and a saved journal
 * starts with one. The field names are therefore part of a file format.
 */
import { lan, type Timing } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import {
  createEmptyView,
  type DistrictView,
  type NodeView,
  type PeerDeparture,
  type PeerView,
  type Streets,
} from './district-view.ts';

/**
 * A `DistrictView` with arrays in place of maps, for JSON serialisation. Fields added in later
 * releases may be missing from older saved journals.
 */
export type SerialisedView = Omit<
  DistrictView,
  'nodes' | 'intersections' | 'alarms' | 'orders' | 'episodes'
> & {
  readonly episodes?: DistrictView['episodes'];
  readonly alarms?: DistrictView['alarms'];
  readonly orders?: DistrictView['orders'];
  readonly nodes: readonly (Omit<NodeView, 'view' | 'departures'> & {
    view: readonly PeerView[];
    departures?: readonly (readonly [string, PeerDeparture])[];
  })[];
  readonly intersections: readonly (readonly [
    string,
    DistrictView['intersections'] extends Map<string, infer I> ? I : never,
  ])[];
};

export interface JournalSnapshot {
  readonly name: string;
  readonly streets: Streets;
  /** The district's timing parameters, if they are known. */
  readonly timing?: Timing;
  /**
   * The district state before the first line. Set only if the journal does not go back to the
   * district's startup.
   */
  readonly picture?: SerialisedView;
  readonly lines?: readonly JournalLine[];
}

export const createSnapshot = (district: DistrictView): JournalSnapshot => {
  const { nodes, intersections, name, streets } = district;
  const serialised: SerialisedView = {
    ...district,
    nodes: [...nodes.values()].map((node) => ({
      ...node,
      view: [...node.view.values()],
      departures: [...node.departures],
    })),
    intersections: [...intersections],
  };
  return { name, streets, picture: serialised };
};

/** Restores the district state as it was before the first journal line in the snapshot. */
export const restoreView = ({ name, streets, timing, picture }: JournalSnapshot): DistrictView => {
  const silenceMs = (timing ?? lan()).heartbeatTimeoutMs;
  if (!picture) return { ...createEmptyView(name, streets), silenceMs };
  const nodes = picture.nodes.map((node): [string, NodeView] => [
    node.node,
    {
      ...node,
      view: new Map(node.view.map((peer) => [peer.peer, peer])),
      departures: new Map(node.departures),
    },
  ]);
  return {
    silenceMs,
    ...picture,
    alarms: picture.alarms ?? [],
    orders: picture.orders ?? [],
    episodes: picture.episodes ?? [],
    nodes: new Map(nodes),
    intersections: new Map(picture.intersections),
  };
};
