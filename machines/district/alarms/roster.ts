/**
 * Raises an alarm for each node of the roster that this node cannot reach. The failure detector
 * reports only peers that it has seen fail, which excludes a clean stop and a host that stays down
 * after a power cut. An absent node may only be cut off, so no reason says that it is down.
 */

import { ALARMS_MAX } from '../../../protocol/alarms.ts';
import {
  describeLostSignals,
  hasFallbackCycle,
} from '../../../protocol/cabinet/fallback-notice.ts';
import { isRetired, isVacant } from '../../../protocol/cluster/roster.ts';
import type { CauseOf } from '../../../protocol/district/alarm-table.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { end, endOthers, isActive, type RosterView } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from './watcher.ts';

/** Time for a node that has joined a cluster to discover its peers. */
const DISCOVERY_MS = 10_000;
/** Delay between a change and the comparison, which batches changes. */
const COMPARISON_DELAY_MS = 2_000;
/** Leaves room for the node's own alarms when most of a large district is down. */
const ABSENCE_ALARMS_MAX = ALARMS_MAX / 2;

const RETIRED_REASON =
  'this node has been removed from the district; stop its services, or start it with an empty data directory to add it again';

/** True if a board with this node id has been retired, and none has replaced it. */
const hasRetired = (state: State, id: string): boolean =>
  state.retired?.some(({ node }) => node === id) === true &&
  state.members.every((member) => member.node !== id || isVacant(member));

/** Returns the reason for an alarm, by the id of each absent node. */
const findAbsentNodes = ({
  state,
  voters,
  liveStoreOf,
}: RosterView<State>): Map<string, string> => {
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

const compareNodes = (roster: RosterView<State>, node: NodeView) => {
  const absent = findAbsentNodes(roster);
  const isReported = (peer: string) =>
    node.alarms.some(({ alarm, about }) => alarm === 'nodeLost' && about === peer);
  const raised = [...absent]
    .slice(0, ABSENCE_ALARMS_MAX)
    // The failure detector's reason is more specific, until a retirement changes the remedy.
    .filter(([peer]) => !isReported(peer) || hasRetired(roster.state, peer))
    .map(([about, reason]) =>
      raise('nodeLost', {
        about,
        cause: hasRetired(roster.state, about) ? 'retired' : 'absent',
        reason,
      }),
    );
  return [...endOthers(node, 'nodeLost', [...absent.keys()]), ...raised];
};

/** Says what in the log may keep an intersection without a node from its fallback cycle. */
const classifyFallback = (state: State, intersection: Intersection): CauseOf<'fallbackActive'> => {
  const isHere = (one: { readonly intersection: string }) => one.intersection === intersection.id;
  const orders = state.orders?.filter(isHere) ?? [];
  if (nodesOf(intersection).some((peer) => hasRetired(state, peer))) return 'retired';
  if (orderedLamps(orders) || orders.some(({ order }) => order === 'stage')) return 'order';
  return state.preemptions?.some(isHere) ? 'preemption' : 'noOverride';
};

const compareIntersections = ({ state, liveStoreOf }: RosterView<State>, node: NodeView) => {
  const orphaned = intersectionsOf(state)
    .filter((one) => hasFallbackCycle(node.district, one))
    .filter((one) => nodesOf(one).every((peer) => liveStoreOf(peer) === undefined));
  const raised = orphaned.slice(0, ABSENCE_ALARMS_MAX / 2).map((intersection) => {
    const { id } = intersection;
    const cause = classifyFallback(state, intersection);
    const reason = `remote commands cannot reach ${id}. ${describeLostSignals(cause)}`;
    return raise('fallbackActive', { about: id, cause, reason });
  });
  const ids = orphaned.map(({ id }) => id);
  return [...endOthers(node, 'fallbackActive', ids), ...raised];
};

interface Roster {
  readonly isComparisonDue: boolean;
  /** True if another cluster has reported this node's retirement. */
  readonly isRetiredElsewhere: boolean;
}

const scheduleComparison = (state: Roster) => ({
  state: { ...state, isComparisonDue: true },
  ...(!state.isComparisonDue && { timeoutMs: COMPARISON_DELAY_MS }),
});

export const rosterWatcher: Watcher<'roster', Roster> = {
  initial: { isComparisonDue: false, isRetiredElsewhere: false },
  on: {
    'genesis.formed': (_event, _node, state) => ({
      ...scheduleComparison(state),
      timeoutMs: DISCOVERY_MS,
    }),
    'merge.retired': (_event, _node, state) =>
      scheduleComparison({ ...state, isRetiredElsewhere: true }),
    'membership.joined': ({ peer }, _, state) => ({
      ...scheduleComparison(state),
      changes: [end('nodeLost', peer)],
    }),
    'membership.left': ({ peer, how, reason }, _, state) => ({
      ...scheduleComparison(state),
      changes: [
        how === 'failed'
          ? raise('nodeLost', {
              about: peer,
              cause: 'failureDetected',
              details: null,
              reason: `${reason}; check the network and its host`,
            })
          : end('nodeLost', peer),
      ],
    }),
    'replica.restored': (_event, _node, state) => scheduleComparison(state),
    'replica.committed': ({ command }, node, state) => {
      const changesRoster = /^(district|voters)\./.test(command.kind);
      // Many kinds of command can begin or end an order or a preemption.
      if (!changesRoster && !isActive(node, 'fallbackActive')) return undefined;
      // While this node was down, the failed peer may have restarted and left gracefully.
      const changes = command.kind === 'district.dismiss' ? [end('nodeLost', command.node)] : [];
      return { ...scheduleComparison(state), changes };
    },
    timeout: (_, node, known) => {
      const state = { ...known, isComparisonDue: false };
      const roster = node.readRoster();
      if (!roster) return { state };
      const { id, store } = node;
      const retirement =
        state.isRetiredElsewhere ||
        store.isRetired ||
        isRetired(roster.state, { node: id, store: store.id })
          ? raise('nodeRetired', { about: id, cause: 'retired', reason: RETIRED_REASON })
          : end('nodeRetired', id);
      return {
        state,
        changes: [retirement, ...compareNodes(roster, node), ...compareIntersections(roster, node)],
      };
    },
  },
};
