/**
 * The views of the web UI, in the order of their tabs.
 *
 * To add a view, export a component from `NAME/NAME.tsx` and list it here. Read `model.frame` for
 * graphics and `model.throttledFrame` for text. All views share `model.selection`, and
 * `model.pause(t)` seeks to a time. Keep a choice that changes the figure in the address, with
 * `defineChoice` of `sources/page-address.ts`.
 * Colours are defined only in `style.css`; a canvas reads them
 * through `elements/paint.ts`.
 */
import type { ComponentType } from 'preact';
import type { PaneProps } from '../view-model/view-model.ts';
import { ClusterPane } from './cluster/cluster.tsx';
import { HistoryPane } from './history/history.tsx';
import { IntersectionPane } from './intersection/intersection.tsx';
import { StreetMapPane } from './map/street-map.tsx';
import { MeasuresPane } from './measures/measures.tsx';
import { MessagesPane } from './messages/messages.tsx';
import { SignalsPane } from './signals/signals.tsx';
import { StatechartsPane } from './statecharts/statecharts.tsx';
import { TimeSpacePane } from './time-space/time-space.tsx';
import { TimingPane } from './timing/timing.tsx';

interface View {
  /** Identifies the view in URLs. */
  readonly id: string;
  readonly title: string;
  readonly Pane: ComponentType<PaneProps>;
}

export const views: readonly View[] = [
  { id: 'map', title: 'Streets', Pane: StreetMapPane },
  { id: 'cluster', title: 'Cluster', Pane: ClusterPane },
  { id: 'time-space', title: 'Time-space', Pane: TimeSpacePane },
  { id: 'measures', title: 'Measures', Pane: MeasuresPane },
  { id: 'charts', title: 'Statecharts', Pane: StatechartsPane },
  { id: 'messages', title: 'Messages', Pane: MessagesPane },
  { id: 'intersection', title: 'Intersection', Pane: IntersectionPane },
  { id: 'signals', title: 'Signals', Pane: SignalsPane },
  { id: 'timing', title: 'Timing', Pane: TimingPane },
  { id: 'history', title: 'History', Pane: HistoryPane },
];
