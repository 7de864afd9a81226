/**
 * The reducer of the journal model: how one journal line changes the view of the district. It
 * changes the maps of the view that it is given, and nothing else. `history.ts` keeps copies for
 * earlier instants.
 */
import { endOrders, giveOrder } from '../../machines/replicated-state/orders.ts';
import { alarmsAfter } from '../../protocol/alarms.ts';
import type { Fact } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import {
  addStreets,
  type DistrictView,
  LOG_MAX,
  type NodeView,
  type Rate,
  roleOf,
  unknownNode,
} from './district-view.ts';
import { readFaultNote } from './fault-notes.ts';
import { noteOf, withNote } from './notes.ts';
import { applyTraffic } from './traffic-view.ts';

type LineOf<K extends JournalLine['kind']> = Extract<JournalLine, { kind: K }>;

/** The period over which bytes a second are measured. In milliseconds. */
const RATE_MS = 1000;

/** Applies one line to the view. */
export const applyLine = (district: DistrictView, line: JournalLine): void => {
  district.t = Math.max(district.t, line.t);
  read(district, line);
  const note = noteOf(line);
  // A line that arrives late counts from now on, so its note gets the present time.
  if (note) district.notes = withNote(district.notes, { ...note, t: district.t });
};

const read = (district: DistrictView, line: JournalLine): void => {
  switch (line.kind) {
    case 'lamps': {
      const { intersection, lamps, t } = line;
      district.intersections.set(intersection, { lamps, sinceMs: t });
      return;
    }
    case 'said':
      change(district, line, ({ said }) => ({ ...awake, said: counted(said, line) }));
      return;
    case 'heard':
      change(district, line, ({ heard }) => ({ ...awake, heard: counted(heard, line) }));
      return;
    case 'state':
      readState(district, line);
      return;
    case 'fact':
      readFact(district, line, line.event);
      return;
    case 'seen':
      readSeen(district, line);
      return;
    case 'process':
      readProcess(district, line);
      return;
    case 'alarm':
      district.alarms = alarmsAfter(district.alarms, line, line.t);
      return;
    case 'roads':
    case 'traffic':
      district.traffic = applyTraffic(district.traffic, line);
      return;
    case 'error':
      if (line.node === 'city') readCity(district, line);
      else change(district, line, () => ({ trouble: line.message }));
      return;
  }
};

/** A process that writes to its journal is running. */
const awake = { standing: 'up' } as const;

/**
 * Changes the view of the node that a line is about. Lines of nodes outside the district are
 * ignored.
 */
const change = (
  district: DistrictView,
  { node }: { node: string },
  to: (known: NodeView) => Partial<NodeView>,
): void => {
  const known = district.nodes.get(node);
  if (known) district.nodes.set(node, { ...known, ...to(known) });
};

const readState = (district: DistrictView, line: LineOf<'state'>): void => {
  const { machine, value } = line;
  change(district, line, ({ machines, steps }) => {
    const from = machines[machine];
    const step = { atMs: district.t, from };
    return {
      ...awake,
      machines: { ...machines, [machine]: value },
      ...(from !== undefined && { steps: { ...steps, [machine]: step } }),
    };
  });
};

const counted = (
  { sinceMs, bytes, perSecond }: Rate,
  line: { readonly t: number; readonly bytes: number },
): Rate => {
  const lastedMs = line.t - sinceMs;
  if (lastedMs < RATE_MS) return { sinceMs, bytes: bytes + line.bytes, perSecond };
  // The first period is not complete.
  const rate = sinceMs === 0 ? perSecond : (bytes * 1000) / lastedMs;
  return { sinceMs: line.t, bytes: line.bytes, perSecond: rate };
};

const readFact = (district: DistrictView, line: LineOf<'fact'>, event: Fact): void => {
  const { t } = line;
  switch (event.type) {
    case 'membership.joined':
      change(district, line, ({ view }) => {
        const { peer, peerIncarnation: incarnation } = event;
        const joined = { peer, incarnation, sinceMs: t, suspected: undefined };
        return { view: new Map(view).set(peer, joined) };
      });
      // A node's journal does not contain its own incarnation, but its peers' journals do.
      change(district, { node: event.peer }, () => ({ incarnation: event.peerIncarnation }));
      return;
    case 'membership.left':
      change(district, line, ({ view }) => {
        const rest = new Map(view);
        rest.delete(event.peer);
        return { view: rest };
      });
      return;
    case 'detector.suspected':
    case 'detector.cleared': {
      const { peer } = event;
      const suspected =
        event.type === 'detector.cleared' ? undefined : { phi: event.phi, reason: event.reason };
      change(district, line, ({ view }) => {
        const seen = view.get(peer);
        return seen ? { view: new Map(view).set(peer, { ...seen, suspected }) } : {};
      });
      return;
    }
    case 'genesis.formed':
      change(district, line, () => ({ group: event.group }));
      return;
    case 'election.advanced':
      // A term that has just begun has no leader yet.
      change(district, line, ({ term, leader }) => ({
        term: event.term,
        leader: event.term > term ? undefined : leader,
      }));
      return;
    case 'election.elected':
      change(district, line, () => ({ leader: event.leader, term: event.term }));
      // A follower's line may arrive before the line of the leader itself.
      change(district, { node: event.leader }, (known) =>
        isElectedLater(known, event.term) ? { leader: event.leader, term: event.term } : {},
      );
      return;
    case 'election.lost':
      change(district, line, () => ({ leader: undefined }));
      return;
    case 'timekeeper.synced':
      change(district, line, ({ groupAheadMs }) => ({
        boundMs: event.boundMs,
        groupAheadMs: line.groupMs === undefined ? groupAheadMs : line.groupMs - t,
      }));
      return;
    case 'timekeeper.voided':
      change(district, line, () => ({ boundMs: undefined, groupAheadMs: undefined }));
      return;
    case 'phases.changed':
      change(district, line, () => ({ stage: event.stage, mode: event.mode }));
      return;
    case 'replica.configured':
      district.voters = event.voters;
      return;
    case 'replica.restored': {
      const { index, state } = event;
      change(district, line, () => ({ commit: index, plan: state.plan?.id }));
      // A node may restore an older state than others have reported.
      const isNew = index >= (district.log.at(-1)?.index ?? 0);
      if (state.plan && isNew && district.plan?.plan.id !== state.plan.id) {
        district.plan = { plan: state.plan, sinceMs: t };
      }
      if (isNew) district.orders = state.orders ?? [];
      if (state.voters.length > 0) district.voters = state.voters;
      for (const { intersection, links } of state.members) {
        if (intersection) addStreets(district, { intersections: [intersection], links });
      }
      return;
    }
    case 'replica.committed':
      readCommitted(district, line, event);
      return;
  }
};

/** The journal of this node has not told yet that it was elected in a term. */
const isElectedLater = (known: NodeView, term: number): boolean =>
  known.standing !== 'down' &&
  (known.term < term || (known.term === term && roleOf(known) === 'candidate'));

const readCommitted = (
  district: DistrictView,
  line: LineOf<'fact'>,
  { index, term, command }: Extract<Fact, { type: 'replica.committed' }>,
): void => {
  const plan = command.kind === 'plan.adopt' ? { plan: command.plan.id } : {};
  change(district, line, () => ({ commit: index, ...plan }));
  if (command.kind === 'district.admit' && command.intersection) {
    addStreets(district, { intersections: [command.intersection], links: command.links });
  }
  const last = district.log.at(-1);
  // Every node reports every entry. The first report is taken as the time of the commit.
  const isNew = last === undefined || index > last.index || term > last.term;
  if (!isNew) return;
  if (command.kind === 'plan.adopt') district.plan = { plan: command.plan, sinceMs: line.t };
  district.orders = ordersAfter(district.orders, command);
  const kept = district.log.filter((entry) => entry.index < index).slice(1 - LOG_MAX);
  district.log = [...kept, { index, term, command, atMs: line.t }];
};

const ordersAfter = (orders: readonly Order[], command: Command): readonly Order[] => {
  const state = { voters: [], members: [], orders: [...orders] };
  if (command.kind === 'order.give') return giveOrder(state, command).orders ?? [];
  return command.kind === 'order.end' ? (endOrders(state, command).orders ?? []) : orders;
};

/** What an observer reports about a node whose journal is not read here. */
const readSeen = (
  district: DistrictView,
  { kind: _, by: __, t: ___, ...seen }: LineOf<'seen'>,
): void => {
  const { node, standing, leader, ...told } = seen;
  if (standing === 'gone') {
    change(district, { node }, (known) => blankLife(known, 'down'));
    return;
  }
  change(district, { node }, () => ({ ...awake, ...told, leader }));
};

const readProcess = (district: DistrictView, { node, standing, pid }: LineOf<'process'>): void => {
  if (standing === 'ended') forgetAlarms(district, node);
  change(district, { node }, (known) => {
    if (standing === 'started') return { ...blankLife(known, 'up'), pid };
    if (standing === 'ended') return blankLife(known, 'down');
    return { standing: standing === 'stopped' ? 'stalled' : 'up' };
  });
};

const readCity = (district: DistrictView, { message }: LineOf<'error'>): void => {
  const note = readFaultNote(message);
  if (!note) return;
  if (note.kind === 'network') {
    district.network = note.change(district.network);
    return;
  }
  if (note.kind === 'killed') forgetAlarms(district, note.node);
  change(district, note, (known) => {
    if (note.kind === 'started') return blankLife(known, 'up');
    if (note.kind === 'killed') return blankLife(known, 'down');
    if (note.kind === 'drifting') return { driftPpm: note.ppm };
    return note.kind === 'stalled' ? { standing: 'stalled' } : {};
  });
};

/** Nobody says any more what the node of an ended process said. */
const forgetAlarms = (district: DistrictView, node: string): void => {
  district.alarms = district.alarms.filter((alarm) => alarm.node !== node);
};

/** A process ended or started: nothing of its former state holds. */
const blankLife = (former: NodeView, standing: 'up' | 'down'): NodeView => ({
  ...unknownNode(former.node, former.intersection),
  // The clock belongs to the host, which keeps running.
  driftPpm: former.driftPpm,
  standing,
});
