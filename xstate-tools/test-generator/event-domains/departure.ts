/** Test generator inputs for `departure`: the views of a cluster that a leaving node can have. */
import type { ClusterView } from '../../../machines/cluster/member-lifecycle/departure.ts';
import type { EventDomain } from '../event-domain.ts';

const [PEER, SELF] = [
  { node: 'a', isLive: true },
  { node: 'b', isLive: true },
];
const DEAD_PEER = { ...PEER, isLive: false };
const led: ClusterView = {
  leader: 'a',
  members: [PEER, SELF],
  voters: [PEER],
  peers: ['a'],
  isRemoved: false,
};
const views: readonly ClusterView[] = [
  led,
  { ...led, isRemoved: true },
  { ...led, leader: null },
  // The peer has not joined the roster yet.
  { ...led, leader: 'b', members: [SELF], voters: [SELF] },
  { ...led, leader: 'b', members: [DEAD_PEER, SELF], voters: [SELF], peers: [] },
  { ...led, leader: null, members: [DEAD_PEER, SELF], voters: [DEAD_PEER], peers: [] },
];

export const departure: EventDomain = {
  starts: { 'a leaving node': {} },
  leaves: ['cluster.polled'],
  events: views.map((view) => ({ type: 'cluster.polled', id: 'b', view })),
};
