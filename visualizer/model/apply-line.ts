/**
 * The reducer that applies one journal line to the web UI's model of a district (`DistrictView`).
 * It mutates the model in place and has no other side effects. `history.ts` stores copies of the
 * model for earlier points in time.
 */

import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import { applyOrder, endOrders } from '../../machines/district/commands/overrides.ts';
import { applyAlarmChange } from '../../protocol/alarms.ts';
import { isVacant } from '../../protocol/cluster/roster.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import { planOf } from '../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import { markFreeIntersections } from '../../protocol/district/plan.ts';
import { clusterOf, findElectedTerm, isNewEntry, isSameCluster, logOf } from './clusters.ts';
import {
  addStreets,
  createNodeView,
  type DistrictView,
  hasOwnJournal,
  LOG_MAX,
  type NodeView,
  type Rate,
  replaceDescription,
  roleOf,
  topLevelStateOf,
} from './district-view.ts';
import { addSilence, LATE_REPORT_MS, updateEpisodes } from './episodes.ts';
import { parseFaultNote } from './fault-notes.ts';
import { isLateObservation } from './faults.ts';
import { updateNotes } from './notes.ts';
import { markSilentNodes, stampLine } from './silence.ts';
import { applyTraffic } from './traffic-view.ts';
import { updateViolation } from './violation.ts';

type LineOf<K extends JournalLine['kind']> = Extract<JournalLine, { kind: K }>;

/** Length of the window over which byte rates are measured. */
const RATE_WINDOW_MS = 1000;

/** Applies a journal line to the district model, mutating it in place. */
export const applyLine = (district: DistrictView, line: JournalLine): void => {
  district.t = Math.max(district.t, line.t);
  district.episodes = updateEpisodes(district, line);
  district.notes = updateNotes(district, line);
  const violation = updateViolation(district, line);
  if (violation) district.violation = violation;
  applyByKind(district, line);
};

/**
 * Like `applyLine`, for a caller that applies the lines of all nodes in their order. Only then does
 * the absence of a node's lines mean that it is silent. Returns the nodes that have just fallen
 * silent.
 */
export const applyNextLine = (district: DistrictView, line: JournalLine): string[] => {
  const previousMs = district.t;
  applyLine(district, line);
  const silent = markSilentNodes(district, previousMs);
  for (const node of silent) district.episodes = addSilence(district.episodes, node);
  return silent.map(({ node }) => node);
};

const applyByKind = (district: DistrictView, line: JournalLine): void => {
  switch (line.kind) {
    case 'lamps': {
      const { intersection, lamps, byFallback, byOrder, t } = line;
      district.intersections.set(intersection, {
        lamps,
        sinceMs: t,
        ...(byFallback && { byFallback }),
        ...(byOrder && { byOrder }),
      });
      return;
    }
    case 'said':
      updateNode(district, line, (current) => ({
        ...markRunning(current),
        lastLineMs: stampLine(district, current, line),
        sent: updateRate(current.sent, line),
      }));
      return;
    case 'heard':
      updateNode(district, line, (current) => ({
        ...markRunning(current),
        lastLineMs: stampLine(district, current, line),
        received: updateRate(current.received, line),
      }));
      return;
    case 'state':
      applyState(district, line);
      return;
    case 'fact':
      markResponsive(district, line);
      applyLocalEvent(district, line, line.event);
      return;
    case 'log':
      markResponsive(district, line);
      applyLog(district, line);
      return;
    case 'seen':
      if (!isLateObservation(line, district)) applyObservation(district, line);
      return;
    case 'mode':
      updateNode(district, line, () => ({ control: line }));
      return;
    case 'timeBase': {
      const planAheadMs = line.planMs === undefined ? undefined : line.planMs - line.t;
      if (!district.nodes.has(line.node)) district.observedPlanAheadMs = planAheadMs;
      updateNode(district, line, () => ({ planAheadMs }));
      return;
    }
    case 'timetable':
      updateNode(district, line, () => ({ plan: line.plan.id }));
      return;
    case 'activity':
      applyActivity(district, line);
      return;
    case 'process':
      applyProcessEvent(district, line);
      return;
    case 'alarm':
      district.alarms = applyAlarmChange(district.alarms, line, line.t);
      return;
    case 'roads':
    case 'traffic':
      district.traffic = applyTraffic(district.traffic, line);
      return;
    case 'error':
      if (line.node === 'city') applyFaultNote(district, line);
      else updateNode(district, line, () => ({ trouble: line.message, troubleMs: line.t }));
      return;
  }
};

/** A node that writes a journal line must be running, so it is given this status. */
const markRunning = ({ standing }: NodeView): Partial<NodeView> =>
  standing === 'down'
    ? { standing: 'up', hasStopped: false, stoppedIncarnation: undefined }
    : { standing: 'up' };

/** Any line that a node writes ends its suspension or silence, even one that shows no start. */
const markResponsive = (district: DistrictView, line: JournalLine): void =>
  updateNode(district, line, (current) =>
    current.standing === 'stalled' || current.lastLineMs !== undefined
      ? { standing: 'up', lastLineMs: stampLine(district, current, line) }
      : {},
  );

/**
 * Updates the displayed state of the node that a journal line refers to. Ignores nodes outside the
 * district.
 */
const updateNode = (
  district: DistrictView,
  { node }: { node: string },
  update: (current: NodeView) => Partial<NodeView>,
): void => {
  const current = district.nodes.get(node);
  if (current) district.nodes.set(node, { ...current, ...update(current) });
};

const applyState = (district: DistrictView, line: LineOf<'state'>): void => {
  const { node, machine, value } = line;
  if (district.isMachinesOnly && !district.nodes.has(node))
    district.nodes.set(node, createNodeView(node, undefined));
  if (machine === 'node' && value === 'stopped') {
    updateNode(district, line, (current) => ({
      ...resetNodeView(current, 'down'),
      pid: current.pid,
      stoppedIncarnation: current.incarnation ?? current.stoppedIncarnation,
      hasStopped: topLevelStateOf(current.machines['node']) !== 'failSafe',
    }));
    return;
  }
  // The other machines may record their last state after the supervisor has stopped.
  if (machine !== 'node' && district.nodes.get(line.node)?.standing === 'down') return;
  updateNode(district, line, (current) => {
    const { machines, steps } = current;
    const from = machines[machine];
    const step = { atMs: line.t, from, cause: line.cause };
    return {
      ...markRunning(current),
      lastLineMs: stampLine(district, current, line),
      machines: { ...machines, [machine]: value },
      ...(from !== undefined && { steps: { ...steps, [machine]: step } }),
    };
  });
};

const applyLog = (district: DistrictView, line: LineOf<'log'>): void => {
  const { last, terms, stored, commit, pending } = line;
  const log = { last, terms, stored, commit, ...(pending && { pending }) };
  updateNode(district, line, () => ({ commit, log }));
};

const applyActivity = (district: DistrictView, line: LineOf<'activity'>): void => {
  const { t, detectors, occupied, calls, holds, forecast } = line;
  updateNode(district, line, ({ activity }) => ({
    activity: {
      ...activity,
      ...(detectors && { detectors }),
      ...(occupied && { occupied }),
      ...(calls && { calls }),
      ...(holds && { holds }),
      ...(forecast && { forecast: { atMs: t, groups: forecast } }),
    },
  }));
};

const updateRate = (
  { sinceMs, bytes, perSecond }: Rate,
  line: { readonly t: number; readonly bytes: number },
): Rate => {
  const elapsedMs = line.t - sinceMs;
  if (elapsedMs < RATE_WINDOW_MS) return { sinceMs, bytes: bytes + line.bytes, perSecond };
  // Skip the first measurement window when computing the byte rate, because that window is
  // incomplete.
  const rate = sinceMs === 0 ? perSecond : (bytes * 1000) / elapsedMs;
  return { sinceMs: line.t, bytes: line.bytes, perSecond: rate };
};

const applyLocalEvent = (district: DistrictView, line: LineOf<'fact'>, event: Fact): void => {
  const { t } = line;
  switch (event.type) {
    case 'membership.joined':
      updateNode(district, line, ({ view, departures }) => {
        const { peer, peerIncarnation: incarnation } = event;
        const joined = { peer, incarnation, sinceMs: t, suspected: undefined };
        const rest = new Map(departures);
        rest.delete(peer);
        return { view: new Map(view).set(peer, joined), departures: rest, trouble: undefined };
      });
      // A node's incarnation number appears only in the journals of its peers, not in its own.
      updateNode(district, { node: event.peer }, () => ({ incarnation: event.peerIncarnation }));
      return;
    case 'membership.left':
      updateNode(district, line, ({ view, departures }) => {
        const rest = new Map(view);
        rest.delete(event.peer);
        const departure = { hasFailed: event.how === 'failed', reason: event.reason };
        return { view: rest, departures: new Map(departures).set(event.peer, departure) };
      });
      if (event.how === 'goodbye')
        updateNode(district, { node: event.peer }, () => ({ hasStopped: true }));
      return;
    case 'detector.suspected':
    case 'detector.cleared': {
      const { peer } = event;
      const suspected =
        event.type === 'detector.cleared' ? undefined : { phi: event.phi, reason: event.reason };
      updateNode(district, line, ({ view }) => {
        const peerView = view.get(peer);
        return peerView ? { view: new Map(view).set(peer, { ...peerView, suspected }) } : {};
      });
      return;
    }
    case 'detector.topologyChanged':
      updateNode(district, line, () => ({ topology: event.topology }));
      return;
    case 'genesis.formed':
      if (!district.nodes.has(line.node)) district.observedCluster = event.group;
      updateNode(district, line, () => ({ group: event.group }));
      return;
    case 'merge.yielded':
      // The node restarts within its process.
      updateNode(district, line, (current) => ({
        ...resetNodeView(current, 'up'),
        pid: current.pid,
        control: current.control,
        group: event.group,
      }));
      return;
    case 'election.advanced':
      // A new term has no leader yet.
      updateNode(district, line, ({ term, leader }) => ({
        term: event.term,
        leader: event.term > term ? undefined : leader,
      }));
      return;
    case 'election.elected':
      updateNode(district, line, () => ({
        leader: event.leader,
        term: event.term,
        lostLeader: undefined,
        trouble: undefined,
      }));
      if (event.term <= (findElectedTerm(district, event.leader) ?? 0)) return;
      district.electedTerms = {
        ...district.electedTerms,
        [district.nodes.get(event.leader)?.group ?? '']: event.term,
      };
      // A follower may be the first to report the result. A later report may be outdated.
      updateNode(district, { node: event.leader }, (current) =>
        isElectionUnreported(current, event.term) ? { leader: event.leader, term: event.term } : {},
      );
      return;
    case 'election.lost':
      markMissed(district, line, event.term);
      updateNode(district, line, ({ leader }) => ({ leader: undefined, lostLeader: leader }));
      return;
    case 'timekeeper.synced':
      updateNode(district, line, ({ groupAheadMs }) => ({
        boundMs: event.boundMs,
        groupAheadMs: line.groupMs === undefined ? groupAheadMs : line.groupMs - t,
      }));
      return;
    case 'timekeeper.voided':
      updateNode(district, line, () => ({ boundMs: undefined, groupAheadMs: undefined }));
      return;
    case 'phases.changed':
      updateNode(district, line, () => ({ stage: event.stage, mode: event.mode }));
      return;
    case 'replica.configured':
      district.voters = event.voters;
      updateNode(district, line, () => ({ voters: event.voters.map(({ node }) => node) }));
      return;
    case 'replica.answered':
      if (event.owner === 'coordination' && event.index !== undefined)
        updateNode(district, line, () => ({ ownPlanIndex: event.index }));
      return;
    case 'replica.restored': {
      const { index, state } = event;
      updateNode(district, line, () => ({ commit: index, plan: state.plan?.id }));
      // Ignore a signal plan that a node restored from a snapshot if other nodes have already
      // reported newer log entries.
      const lastIndex = logOf(district, clusterOf(district, line.node)).at(-1)?.index ?? 0;
      const isNew = index >= lastIndex;
      const isAhead = index > lastIndex;
      const plan = runningPlanOf(state);
      if (plan && isNew) {
        const intersections = state.members.flatMap(({ intersection }) => intersection ?? []);
        // An edit or an adjustment changes the timings of a plan, and keeps its id.
        const sinceMs = district.plan?.plan.id === plan.id ? district.plan.sinceMs : t;
        district.plan = { plan: markFreeIntersections(plan, intersections), sinceMs };
      }
      if (isNew) district.orders = state.orders ?? [];
      if (isNew && state.voters.length > 0) district.voters = state.voters;
      for (const { intersection, links } of state.members) {
        if (!intersection) continue;
        addStreets(district, { intersections: [intersection], links });
        if (isAhead) replaceDescription(district, intersection);
      }
      if (isNew) restoreRetirements(district, state);
      return;
    }
    case 'replica.committed':
      applyCommitted(district, line, event);
      return;
  }
};

/** Records that a node has lost the leader of `term`, unless another has just reported that. */
const markMissed = (district: DistrictView, { node, t }: JournalLine, term: number): void => {
  for (const leader of district.nodes.values()) {
    if (!isSameCluster(leader.group, district.nodes.get(node)?.group)) continue;
    const isRepeated = leader.missedMs !== undefined && t - leader.missedMs < LATE_REPORT_MS;
    if (leader.term === term && leader.leader === leader.node && !isRepeated)
      updateNode(district, leader, () => ({ missedMs: t }));
  }
};

/**
 * True if the node's own journal has not yet recorded that the node won the election in `term`.
 * Always false for a node that is down.
 */
const isElectionUnreported = (current: NodeView, term: number): boolean =>
  current.standing !== 'down' &&
  (current.term < term || (current.term === term && roleOf(current) === 'candidate'));

const applyCommitted = (
  district: DistrictView,
  line: LineOf<'fact'>,
  { index, term, command }: Extract<Fact, { type: 'replica.committed' }>,
): void => {
  const plan = command.kind === 'plan.adopt' ? { plan: command.plan.id } : {};
  updateNode(district, line, () => ({ commit: index, ...plan }));
  if (command.kind === 'district.admit' && command.intersection) {
    addStreets(district, { intersections: [command.intersection], links: command.links });
  }
  const cluster = clusterOf(district, line.node);
  // The time of the first report is used as the commit time.
  if (!isNewEntry(district, line.node, { index, term })) return;
  if (command.kind === 'plan.adopt') {
    const running = markFreeIntersections(planOf(command), district.streets.intersections);
    district.plan = { plan: running, sinceMs: line.t };
  }
  if (command.kind === 'district.admit' && command.intersection) {
    replaceDescription(district, command.intersection);
  }
  applyRetirement(district, command);
  district.orders = applyOrderCommand(district.orders, command);
  const retained = district.log
    .filter((entry) => entry.index < index || !isSameCluster(entry.cluster, cluster))
    .slice(1 - LOG_MAX);
  district.log = [...retained, { index, term, command, atMs: line.t, ...(cluster && { cluster }) }];
};

const applyRetirement = (district: DistrictView, command: Command): void => {
  if (command.kind === 'district.admit' && !isVacant(command))
    updateNode(district, command, () => ({ isRetired: false }));
  const decoded = decodeCommand(command);
  if (decoded.kind !== 'roster.retire') return;
  const { nodes, intersections } = decoded.retire;
  for (const { node, intersection = '' } of district.nodes.values()) {
    if (nodes.includes(node) || intersections.includes(intersection))
      updateNode(district, { node }, () => ({ isRetired: true }));
  }
};

const restoreRetirements = (district: DistrictView, { retired = [], members }: State): void => {
  for (const one of retired) updateNode(district, one, () => ({ isRetired: true }));
  for (const one of members)
    if (!isVacant(one)) updateNode(district, one, () => ({ isRetired: false }));
};

const applyOrderCommand = (orders: readonly Order[], written: Command): readonly Order[] => {
  const command = decodeCommand(written);
  if (command.kind === 'roster.retire') {
    return orders.filter(
      ({ intersection }) => !command.retire.intersections.includes(intersection),
    );
  }
  const state = { voters: [], members: [], orders: [...orders] };
  if (command.kind === 'order.give') return applyOrder(state, command).orders ?? [];
  return command.kind === 'order.end' ? (endOrders(state, command).orders ?? []) : orders;
};

/**
 * Updates a node from the report of a passive observer such as `greenwave watch`. Used if the
 * node's own journal is not available.
 */
const applyObservation = (
  district: DistrictView,
  { kind: _, by: __, t: ___, ...seen }: LineOf<'seen'>,
): void => {
  const { node, standing, leader, phi, modeReason: reason, ...reported } = seen;
  if (standing === 'gone') {
    updateNode(district, { node }, (current) => resetNodeView(current, 'down'));
    return;
  }
  const { mode } = reported;
  const control = mode !== undefined && { control: { mode, ...(reason && { reason }) } };
  updateNode(district, { node }, (current) => {
    // The observer also reports the rising suspicion of a silent node, which is no news from it.
    if (roleOf(current) === 'silent') return {};
    // The observer repeats the last heartbeat, which is older than the node's own journal.
    const isOutdated = hasOwnJournal(current) && (reported.term ?? 0) <= current.term;
    const own = { term: current.term, leader: current.leader, commit: current.commit };
    return {
      ...markRunning(current),
      ...reported,
      ...control,
      leader,
      phi,
      isObserved: true,
      ...(isOutdated && own),
    };
  });
};

const applyProcessEvent = (
  district: DistrictView,
  { node, standing, pid }: LineOf<'process'>,
): void => {
  if (standing === 'ended') clearAlarms(district, node);
  updateNode(district, { node }, (current) => {
    if (standing === 'started') return { ...resetNodeView(current, 'up'), pid };
    if (standing === 'ended') return resetNodeView(current, 'down');
    return { standing: standing === 'stopped' ? 'stalled' : 'up', lastLineMs: undefined };
  });
};

const applyFaultNote = (district: DistrictView, { message, fault }: LineOf<'error'>): void => {
  const note = parseFaultNote(message, fault);
  if (!note) return;
  if (note.kind === 'network') {
    district.network = note.change(district.network);
    return;
  }
  if (note.kind === 'killed') clearAlarms(district, note.node);
  updateNode(district, note, (current) => {
    if (note.kind === 'started') return resetNodeView(current, 'up');
    if (note.kind === 'killed') return resetNodeView(current, 'down');
    if (note.kind === 'drifting') return { driftPpm: note.ppm };
    // The host of a node that is down can be suspended too.
    return note.kind === 'stalled' && current.standing !== 'down' ? { standing: 'stalled' } : {};
  });
};

/** Removes the alarms of a node whose process has exited, because it no longer reports them. */
const clearAlarms = (district: DistrictView, node: string): void => {
  district.alarms = district.alarms.filter((alarm) => alarm.node !== node);
};

/** Resets the displayed state of a node after its process has started or exited. */
const resetNodeView = (previous: NodeView, status: 'up' | 'down'): NodeView => ({
  ...createNodeView(previous.node, previous.intersection),
  // Clock drift is a property of the host, so it survives a process restart.
  driftPpm: previous.driftPpm,
  standing: status,
  lastLineMs: undefined,
  isRetired: previous.isRetired,
  hasStopped: status === 'down' && previous.hasStopped,
  ...(status === 'down' && {
    group: previous.group,
    stoppedIncarnation: previous.stoppedIncarnation,
  }),
  ...(status === 'down' && previous.log && { log: previous.log }),
});
