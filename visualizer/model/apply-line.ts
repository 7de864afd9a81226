/**
 * The reducer of the journal model: applies one journal line to the district view. It mutates the
 * given view in place and has no other side effects. `history.ts` stores copies of the view for
 * earlier points in time.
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

/** Length of the window over which byte rates are measured. */
const RATE_MS = 1000;

/** Applies a journal line to the district view, mutating the view. */
export const applyLine = (district: DistrictView, line: JournalLine): void => {
  district.t = Math.max(district.t, line.t);
  read(district, line);
  const note = noteOf(line);
  // A line that arrives out of order takes effect now, so its note uses the view's current time.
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

/** Status of any node that writes a journal line: its process must be running. */
const awake = { standing: 'up' } as const;

/**
 * Updates the view of the node that a journal line refers to. Ignores nodes outside the district.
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
  // The first measurement window is incomplete, so no rate is computed from it.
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
      // A node's incarnation appears only in the journals of its peers, not in its own.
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
      // A new term has no leader yet.
      change(district, line, ({ term, leader }) => ({
        term: event.term,
        leader: event.term > term ? undefined : leader,
      }));
      return;
    case 'election.elected':
      change(district, line, () => ({ leader: event.leader, term: event.term }));
      // A follower may report the election result before the leader does.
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
      // A node may restore an older state than other nodes have already reported.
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

/** True if the node is not down and its own journal has not yet reported its election in `term`. */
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
  // Every node reports every log entry. The first report is used as the commit time.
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

/** Applies an observer's report about a node whose own journal is not available. */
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

/** Removes the alarms of a node whose process has exited, because it no longer reports them. */
const forgetAlarms = (district: DistrictView, node: string): void => {
  district.alarms = district.alarms.filter((alarm) => alarm.node !== node);
};

/**
 * Returns a blank node view after a process start or exit, which invalidates the previous state.
 */
const blankLife = (former: NodeView, standing: 'up' | 'down'): NodeView => ({
  ...unknownNode(former.node, former.intersection),
  // Clock drift is a property of the host, so it survives a process restart.
  driftPpm: former.driftPpm,
  standing,
});
