/**
 * Tracks a node's alarms, forecasts its signal changes, and responds to queries for alarms and
 * forecasts. The responder is not a state machine, because no control decision depends on it.
 */

import type { MemberView } from '../../../machines/cluster/alarms/watcher.ts';
import type { NodeView } from '../../../machines/district/alarms/watcher.ts';
import {
  type Subscriber,
  withSubscriber,
} from '../../../machines/district/operator/status-subscribers.ts';
import { districtStateMachine, serialiseState } from '../../../machines/district/state-machine.ts';
import { nodeWatchers, statusReaders } from '../../../machines/node.ts';
import { CHUNK_CHARS_MAX } from '../../../protocol/cluster/consensus-messages.ts';
import { alarmTable } from '../../../protocol/district/alarm-table.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { collectStatusValues } from '../../../protocol/district/events/status-fields.ts';
import { REPORTED_ORDERS_MAX } from '../../../protocol/district/events/status-messages.ts';
import {
  countExpectedNodes,
  intersectionOf,
  isShared,
} from '../../../protocol/district/queries.ts';
import { isWaiting } from '../../../protocol/district/status/startup-status.ts';
import type { AlarmRunner } from '../../alarm-list/alarm-runner.ts';
import { AlarmTracker } from '../../alarm-list/alarm-tracker.ts';
import { connectWatchers } from '../../node/assembly.ts';
import { readCalls } from '../observability/call-status.ts';
import { ForecastPublisher } from '../observability/forecast-publisher.ts';
import { IntersectionStatus } from '../observability/intersection-status.ts';
import { computeNodeForecast } from '../observability/node-forecast.ts';
import { OrderDurability } from '../observability/order-durability.ts';
import { readRetimingExclusions } from '../observability/retiming-view.ts';
import { readPlanSetStatus, readScheduleStatus } from '../observability/schedule-view.ts';
import { readServedPreemption } from '../observability/served-preemption.ts';
import { readTimeBaseStatus } from '../observability/time-base-view.ts';
import type { GreenwaveNode } from './node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';
import { readQuorumStatus, readRosterView } from './roster-view.ts';

interface ReplyAddress {
  readonly host: string;
  readonly port: number;
}

export const createStatusResponder = (
  wiring: NodeWiring,
  options: ResolvedNodeOptions,
  description: GreenwaveNode['description'],
): Pick<GreenwaveNode, 'alarms' | 'forecast'> & { readonly watchers: AlarmRunner } => {
  const { id, clock, wall, alarmRecorder } = options;
  const district = options.district.name;
  const intersection = intersectionOf(options.district, id)?.id;

  /** The observers that receive a report after each change of an alarm. */
  let subscribers: readonly Subscriber[] = [];
  alarmRecorder?.recordRestart(wall());
  const alarms = new AlarmTracker({
    node: id,
    wall,
    onChange: (change) => {
      wiring.writeJournal({ t: wall(), kind: 'alarm', ...change });
      alarmRecorder?.recordChange(change, wall());
      subscribers = subscribers.filter(({ untilMs }) => untilMs > clock.now());
      for (const subscriber of subscribers) sendAlarms(subscriber, getDetails());
    },
  });
  const intersectionStatus = new IntersectionStatus();
  const storedOrders = new OrderDurability(options.store);
  const sendAlarms = ({ host, port }: ReplyAddress, details = {}) => {
    const ended = alarms.ended();
    const calls = readCalls(wiring.stateOf, clock.now());
    const status = {
      alarms: alarms.standing(),
      ...(ended.length > 0 && { ended }),
      ...(calls.length > 0 && { calls }),
      ...intersectionStatus.getOverrides(),
      ...storedOrders.getReport(),
      ...(intersection !== undefined && { control: intersectionStatus.getControl() }),
      ...collectStatusValues((name) => statusReaders[name](wiring.stateOf)),
      wallMs: wiring.majorityClock.read().wallMs,
      timeBase: readTimeBaseStatus(wiring.stateOf, clock.now()),
      ...(options.readEventLog && { servesEventLog: true }),
      ...getQuorum(),
      ...getCommit(),
      ...details,
    };
    wiring.sendMessage({ type: 'node.alarms', district, ...status }, { host, port });
  };
  const getDetails = () => {
    const arrivals = wiring.stateOf('arrivals')?.context;
    return {
      ...intersectionStatus.getDetails(arrivals?.sensors ?? []),
      ...readServedPreemption(wiring.stateOf),
      ...(description && { description: description.status }),
    };
  };
  /** An observer that receives this node's heartbeats reads the commit index there. */
  const getCommit = () => {
    const detector = wiring.stateOf('detector')?.context;
    return detector?.monitors && { commit: detector.commit };
  };
  /** Learners leave this report to the voters, unless those may all be down. */
  const getQuorum = () => {
    const quorum = readQuorumStatus(wiring.stateOf);
    const replica = wiring.stateOf('replica')?.context;
    const isLeaderLive = quorum?.voters.some(
      ({ node, isLive }) => isLive && node === replica?.leader,
    );
    const isVoter = quorum?.voters.some(({ node }) => node === id);
    return quorum && (isVoter || !isLeaderLive) ? { quorum } : undefined;
  };
  /**
   * Reports all overrides, including those whose node is absent. A follower leaves this to its
   * leader.
   */
  const getCommittedOrders = () => {
    const replica = wiring.stateOf('replica')?.context;
    // The replica remembers a lost leader until the next term.
    const election = wiring.stateOf('election')?.context;
    const orders = (election?.leader ?? id) === id ? replica?.state.orders : undefined;
    return orders && { committedOrders: orders.slice(0, REPORTED_ORDERS_MAX) };
  };
  const getPlanning = () => {
    const notRetimed = readRetimingExclusions(wiring.stateOf);
    const schedule = readScheduleStatus(wiring.stateOf);
    const plans = readPlanSetStatus(wiring.stateOf);
    return notRetimed && { notRetimed, ...(schedule && { schedule }), ...(plans && { plans }) };
  };

  const forecast = () => computeNodeForecast(wiring.stateOf, clock.now());
  const forecastPublisher = new ForecastPublisher({
    clock,
    send: ({ host, port }) => {
      const groups = forecast();
      if (!groups || intersection === undefined) return;
      wiring.sendMessage({ type: 'node.forecast', district, intersection, groups }, { host, port });
    },
  });

  const respond = (event: BusEvent) => {
    if (event.type === 'phases.ask') {
      if (event.forecast) forecastPublisher.subscribe(event.reply, event.forMs);
      if (event.alarmChanges) {
        const subscriber = { ...event.reply, untilMs: clock.now() + event.forMs };
        subscribers = withSubscriber(subscribers, subscriber, clock.now());
      }
      const history = event.alarmHistory && alarmRecorder && { history: alarmRecorder.listEnded() };
      if (event.alarms) sendAlarms(event.reply, { ...getDetails(), ...getPlanning(), ...history });
    } else if (event.type === 'membership.announce') {
      if (event.forecast) forecastPublisher.subscribe(event, 0);
      if (event.alarms) sendAlarms(event, { ...getCommittedOrders(), ...getPlanning() });
      // A waiting node may be outside the observer's cluster, where no status request reaches it.
      else if (event.phase === 'observer' && isWaiting(description?.startupStatus ?? ''))
        sendAlarms(event, getDetails());
    } else if (event.type === 'node.acknowledge') {
      if (alarms.acknowledge(event.about, event.by, event.alarm)) sendAlarms(event.reply);
    }
  };

  const watchers = connectWatchers(wiring.cluster, options, {
    watchers: nodeWatchers,
    rules: alarmTable,
    tracker: alarms,
    stateMachine: districtStateMachine,
    view: createView(wiring, options),
  });
  if (!options.isObserver) {
    wiring.watch((emitted) => {
      // The bus also carries messages from other nodes, although the listener's TypeScript type
      // does not include them.
      const event = emitted as BusEvent;
      intersectionStatus.onEvent(event);
      storedOrders.onEvent(event);
      forecastPublisher.onEvent(event);
      respond(event);
    });
  }
  return { alarms, forecast, watchers };
};

/** Returns what a district's watchers see besides the cluster. */
const createView = (
  { stateOf, majorityClock }: NodeWiring,
  { id, district, store, cabinet }: ResolvedNodeOptions,
): Omit<NodeView, Exclude<keyof MemberView, 'expect'>> => {
  const intersection = intersectionOf(district, id);
  return {
    expect: countExpectedNodes(district),
    intersection: intersection?.id,
    sharedGroups:
      intersection && isShared(intersection)
        ? intersection.groups.flatMap((group) =>
            intersection.nodes?.[group.id] === id ? group.id : [],
          )
        : undefined,
    district,
    store: { id: store.id, isRetired: store.recovered.isRetired === true },
    driverLacksFlash: () => cabinet?.driver.lacksFlash === true,
    readRoster: () => readRosterView(stateOf),
    readPlans: () => stateOf('coordination')?.context,
    compareClocks: () => majorityClock.compare(),
  };
};

/**
 * Supplies a node's replicated state to an operator command that finds no leader. The state may be
 * old, so it bypasses the command's own replica, which follows only a leader.
 */
export const serveState = (wiring: NodeWiring, id: string): void =>
  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const event = emitted as BusEvent;
    if (event.type !== 'phases.ask' || event.stateFrom !== id) return;
    const view = readRosterView(wiring.stateOf);
    const text = view ? serialiseState(view.state, event) : '';
    for (let offset = 0; offset < text.length; offset += CHUNK_CHARS_MAX) {
      const data = text.slice(offset, offset + CHUNK_CHARS_MAX);
      wiring.sendMessage({ type: 'node.state', offset, total: text.length, data }, event.reply);
    }
  });
