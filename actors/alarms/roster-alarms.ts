/**
 * Raises an alarm for each node of the roster that this node cannot reach. The failure detector
 * reports only peers that it has seen fail, which excludes a clean stop and a host that stays down
 * after a power cut. An absent node may only be cut off, so no reason says that it is down.
 */
import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import { ALARMS_MAX } from '../../protocol/alarms.ts';
import { describeFallback, hasFallbackCycle } from '../../protocol/cabinet/fallback-notice.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import { isRetired, isVacant } from '../../protocol/cluster/roster.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import { type RosterView, readRosterView } from '../observability/roster-view.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

/** Time for a node that has joined a cluster to discover its peers. */
const DISCOVERY_MS = 10_000;
/** Delay between a change and the comparison, which batches changes. */
const COMPARISON_DELAY_MS = 2_000;
/** Leaves room for the node's own alarms when most of a large district is down. */
const ABSENCE_ALARMS_MAX = ALARMS_MAX / 2;

const RETIRED_REASON =
  'this node has been removed from the district; stop its services, or start it with an empty data directory to add it again';

/** True if a board with this node id has been retired, and none has replaced it. */
const hasRetired = (state: RosterView['state'], id: string): boolean =>
  state.retired?.some(({ node }) => node === id) === true &&
  state.members.every((member) => member.node !== id || isVacant(member));

/** Returns the reason for an alarm, by the id of each absent node. */
const findAbsentNodes = ({ state, voters, liveStoreOf }: RosterView): Map<string, string> => {
  const absent = new Map<string, string>();
  for (const { node, store } of [...voters, ...state.members]) {
    if (liveStoreOf(node) !== undefined || isRetired(state, { node, store })) continue;
    absent.set(
      node,
      `${node} is stopped or unreachable; check the network, then start or retire it`,
    );
  }
  for (const intersection of intersectionsOf(state)) {
    for (const node of nodesOf(intersection)) {
      const store = liveStoreOf(node);
      if (store !== undefined && !isRetired(state, { node, store })) continue;
      const { id } = intersection;
      const reason = hasRetired(state, node)
        ? `${id} has no live node ${node}, which is retired; replace its board`
        : `${node} of ${id} is stopped or unreachable; check the network, then start or replace it`;
      absent.set(node, `${reason}, or retire ${id}`);
    }
  }
  return absent;
};

const updateFallbackAlarms = (
  { state, liveStoreOf }: RosterView,
  district: ResolvedNodeOptions['district'],
  alarms: AlarmTracker,
): void => {
  const orphaned = intersectionsOf(state)
    .filter((one) => hasFallbackCycle(district, one))
    .filter((one) => nodesOf(one).every((node) => liveStoreOf(node) === undefined));
  const ids = orphaned.map(({ id }) => id);
  for (const { alarm, about = '' } of alarms.standing()) {
    if (alarm === 'fallbackActive' && !ids.includes(about)) alarms.end(alarm, about);
  }
  for (const intersection of orphaned.slice(0, ABSENCE_ALARMS_MAX / 2)) {
    const { id } = intersection;
    // A node that learns of its retirement makes the signals flash.
    const condition = nodesOf(intersection).some((node) => hasRetired(state, node))
      ? 'if its node was down when it was retired'
      : 'if its node is down';
    alarms.raise(
      'fallbackActive',
      `orders and preemption cannot reach ${id} from there; ${condition}, its ${describeFallback(id)}`,
      id,
    );
  }
};

const isRelevant = (event: Emitted): boolean =>
  event.type === 'merge.retired' ||
  event.type === 'membership.left' ||
  event.type === 'membership.joined' ||
  event.type === 'replica.restored' ||
  (event.type === 'replica.committed' && /^(district|voters)\./.test(event.command.kind));

export const watchRoster = (
  wiring: NodeWiring,
  { id, store, clock, district }: ResolvedNodeOptions,
  alarms: AlarmTracker,
): void => {
  let timer: unknown;
  let isRetiredElsewhere = store.recovered.isRetired === true;
  const compare = () => {
    timer = undefined;
    const view = readRosterView(wiring.stateOf);
    if (!view) return;
    if (isRetiredElsewhere || isRetired(view.state, { node: id, store: store.id })) {
      alarms.raise('nodeRetired', RETIRED_REASON, id);
    } else alarms.end('nodeRetired', id);
    const absent = findAbsentNodes(view);
    const lost = alarms.standing().filter(({ alarm }) => alarm === 'nodeLost');
    for (const { about = '' } of lost) if (!absent.has(about)) alarms.end('nodeLost', about);
    for (const [node, reason] of [...absent].slice(0, ABSENCE_ALARMS_MAX)) {
      // The failure detector's reason is more specific, until a retirement changes the remedy.
      const isReported = lost.some(({ about }) => about === node);
      if (!isReported || hasRetired(view.state, node)) alarms.raise('nodeLost', reason, node);
    }
    updateFallbackAlarms(view, district, alarms);
  };
  wiring.watch((event) => {
    if (event.type === 'merge.retired') isRetiredElsewhere = true;
    if (event.type === 'genesis.formed') {
      clock.clearTimeout(timer);
      timer = clock.setTimeout(compare, DISCOVERY_MS);
    } else if (isRelevant(event)) timer ??= clock.setTimeout(compare, COMPARISON_DELAY_MS);
  });
  wiring.onStop(() => clock.clearTimeout(timer));
};
