/**
 * Builds a journal from the messages that an observer receives: heartbeats, announcements and lamp
 * status reports. The journal is limited to these, because an observer cannot read the nodes' own
 * journals.
 */
import { describeTimeBase } from '../../../actors/district/observability/time-base-line.ts';
import {
  computeIntervalStats,
  phiAfter,
} from '../../../machines/cluster/membership/phi-accrual.ts';
import {
  type Alarm,
  type AlarmChange,
  explanationOf,
  isSameCause,
} from '../../../protocol/alarms.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { messageId } from '../../../protocol/cluster/codec.ts';
import { withoutState } from '../../../protocol/cluster/event.ts';
import type { Topology } from '../../../protocol/cluster/membership-messages.ts';
import type { Emitted, InboundMessage } from '../../../protocol/district/events/event.ts';
import { facts, UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import { isCycling } from '../../../protocol/district/journal/activity-lines.ts';
import type {
  JournalLine,
  ObservedNodeStatus,
} from '../../../protocol/district/journal/journal.ts';
import type { ModeReport } from '../../../protocol/district/status/control-mode.ts';
import { qualifyMode, stopsCycle } from '../../../protocol/district/status/shown-mode.ts';

/**
 * Number of heartbeat intervals from which the failure detector's suspicion level (φ) is computed.
 */
const ARRIVALS_MAX = 60;
/** A status report is current for this time, which allows for one lost request of `watch`. */
export const REPORT_LIFETIME_MS = 25_000;
/** A view that is empty only briefly, as during a merge, does not count as a loss of the district. */
const EMPTY_VIEW_MS = 5_000;

const EXPIRED_MODE: ModeReport = { mode: 'unknown', reason: 'the node has not renewed its report' };

interface JournalOptions {
  /** The observer's name. */
  readonly by: string;
  readonly beatMs: number;
  /** The observer's clock, which also timestamps received events. */
  readonly now: () => number;
  readonly wall: () => number;
  readonly write: (line: JournalLine) => void;
}

interface NodeRecord {
  lastWritten: string;
  seen: ObservedNodeStatus;
  lastAt: number | undefined;
  intervalsMs: number[];
  intersection?: string;
  isForecastWithdrawn?: boolean;
  /** The mode that the node has reported, and when. Undefined once that report has expired. */
  control?: (ModeReport & { readonly at: number }) | undefined;
  /** The lamps that the node has reported since it entered that mode. */
  lamps?: Lamps | undefined;
}

export class ObservedJournal {
  readonly #options: JournalOptions;
  readonly #records = new Map<string, NodeRecord>();
  /** The most recently reported alarms of each node. */
  readonly #alarms = new Map<string, readonly Alarm[]>();
  /**
   * The nodes that the observer considers cluster members. This set prevents a delayed message from
   * re-adding a node that has left.
   */
  readonly #view = new Set<string>();
  #topology: Topology = 'mesh';
  #reportedAt: number | undefined;
  #emptiedAt = 0;

  constructor(options: JournalOptions) {
    this.#options = options;
  }

  /** Records an event from the observer's bus. */
  record = (event: (Emitted | InboundMessage) & { at: number }): void => {
    const { by, wall, write } = this.#options;
    if (isMessage(event)) {
      const { type, from: peer, bytes, incarnation, counter = 0 } = event;
      const id = messageId(incarnation, counter);
      write({ t: wall(), node: by, kind: 'heard', type, peer, id, bytes });
      this.#recordMessage(event);
      return;
    }
    if (event.type === 'timebase.changed') write(describeTimeBase(event, { t: wall(), node: by }));
    if (!Object.hasOwn(facts, event.type) || UNJOURNALED_FACTS.has(event.type)) return;
    const { at: _, ...fact } = withoutState(event);
    // A line is kept for long. With the replica's own command, it would also keep the cached state
    // that resulted from that command.
    write({ t: wall(), node: by, kind: 'fact', event: structuredClone(fact) as JournalFact });
    if (fact.type === 'detector.topologyChanged') this.#topology = fact.topology;
    else if (fact.type === 'membership.joined') {
      this.#view.add(fact.peer);
      this.#write(fact.peer, { incarnation: fact.peerIncarnation });
    } else if (fact.type === 'membership.left') {
      this.#records.delete(fact.peer);
      this.#view.delete(fact.peer);
      this.#emptiedAt = event.at;
      this.#updateAlarms(fact.peer, []);
      write({ t: wall(), node: fact.peer, kind: 'seen', by, standing: 'gone' });
    }
  };

  /** True if the last report of a star's follower has a lower commit index than another node. */
  get hasOutdatedCommit(): boolean {
    const commits = [...this.#records.values()].flatMap(({ seen }) => seen.commit ?? []);
    return this.#topology === 'star' && Math.min(...commits) < Math.max(...commits);
  }

  /** True if a node is on its way to flash or dark. It does not report by itself when it is there. */
  get awaitsLamps(): boolean {
    return this.#records
      .values()
      .some(({ control, lamps }) => stopsCycle(control?.mode) && (!lamps || isCycling(lamps)));
  }

  /** False if no node is left, or if none has renewed its report. Call it after the first request. */
  checkContact(): boolean {
    const nowMs = this.#options.now();
    this.#reportedAt ??= nowMs;
    const isDeserted = this.#view.size === 0 && nowMs - this.#emptiedAt > EMPTY_VIEW_MS;
    return !isDeserted && nowMs - this.#reportedAt <= REPORT_LIFETIME_MS;
  }

  /** Withdraws the mode and the lamps of each node whose report is old. Call this periodically. */
  expireReports(): void {
    const nowMs = this.#options.now();
    for (const [node, record] of this.#records) {
      if (!record.control || nowMs - record.control.at <= REPORT_LIFETIME_MS) continue;
      record.control = undefined;
      this.#withdrawForecast(node);
      this.#writeMode(node, EXPIRED_MODE);
    }
  }

  /**
   * Writes the suspicion level (φ) of each node that sends heartbeats to observers. Call this
   * periodically.
   */
  writeSuspicions(): void {
    const { now, beatMs } = this.#options;
    for (const [node, record] of this.#records) {
      const { lastAt, intervalsMs } = record;
      if (lastAt === undefined) continue;
      if (this.#topology !== 'mesh' && record.seen.leader !== node) {
        const { phi: _, ...seen } = record.seen;
        this.#records.set(node, { ...record, seen, lastAt: undefined, intervalsMs: [] });
        this.#write(node, {});
        continue;
      }
      const arrivals = computeIntervalStats(intervalsMs, {
        expectedMs: beatMs,
        floorMs: beatMs / 8,
      });
      const phi = Math.max(0, phiAfter(now() - lastAt, arrivals));
      this.#write(node, { phi: Math.round(phi * 10) / 10 });
    }
  }

  #recordMessage(message: InboundMessage): void {
    const { from, incarnation, group } = message;
    switch (message.type) {
      case 'detector.beat': {
        const { term, leader, commit, at } = message;
        this.#recordHeartbeat(from, at);
        this.#write(from, {
          incarnation,
          group,
          term,
          commit,
          ...(leader !== undefined && { leader }),
        });
        return;
      }
      case 'membership.announce': {
        const { term, leader, phase } = message;
        if (phase === 'observer') return;
        this.#write(from, { incarnation, group, term, ...(leader !== undefined && { leader }) });
        return;
      }
      case 'node.alarms': {
        this.#reportedAt = message.at;
        this.#updateAlarms(from, message.alarms);
        if (message.commit !== undefined && this.#view.has(from))
          this.#write(from, { commit: message.commit });
        const { lamps } = message;
        const record = this.#records.get(from);
        if (!lamps || !record) return;
        record.lamps = lamps;
        if (!isCycling(lamps)) this.#withdrawForecast(from);
        if (record.control) this.#writeMode(from, qualifyMode(record.control, lamps));
        return;
      }
      case 'node.forecast': {
        const { wall, write } = this.#options;
        const { intersection, groups: forecast } = message;
        if (!this.#view.has(from)) return;
        const record = this.#recordOf(from);
        record.intersection = intersection;
        record.isForecastWithdrawn = false;
        write({ t: wall(), node: from, kind: 'activity', intersection, forecast });
        return;
      }
      case 'phases.tell': {
        const { intersection, stage, mode, reason, plan, at } = message;
        const record = this.#recordOf(from);
        if (record.control?.mode !== mode) record.lamps = undefined;
        record.intersection = intersection;
        record.control = { mode, ...(reason !== undefined && { reason }), at };
        if (stopsCycle(mode)) this.#withdrawForecast(from);
        this.#writeMode(from, qualifyMode(record.control, record.lamps), {
          ...(stage !== undefined && { stage }),
          ...(plan !== undefined && { plan }),
        });
        return;
      }
    }
  }

  #writeMode(node: string, { mode, reason }: ModeReport, more: ObservedNodeStatus = {}): void {
    const record = this.#recordOf(node);
    const { modeReason: _, ...rest } = record.seen;
    record.seen = rest;
    this.#write(node, { mode, ...(reason !== undefined && { modeReason: reason }), ...more });
  }

  /** A node whose signals stop cycling sends no further forecast, which would leave the last one. */
  #withdrawForecast(node: string): void {
    const { wall, write } = this.#options;
    const record = this.#records.get(node);
    const intersection = record?.intersection;
    if (!record || intersection === undefined || record.isForecastWithdrawn) return;
    record.isForecastWithdrawn = true;
    write({ t: wall(), node, kind: 'activity', intersection, forecast: [] });
  }

  /** Writes a journal line for each alarm of a node that was raised, acknowledged or ended. */
  #updateAlarms(node: string, alarms: readonly Alarm[]): void {
    const { wall, write } = this.#options;
    const before = this.#alarms.get(node) ?? [];
    this.#alarms.set(node, alarms);
    const writeChange = ({ alarm, about, ...more }: Alarm, change: AlarmChange['standing']) => {
      const { by } = more;
      const subject = { alarm, ...(about !== undefined && { about }) };
      const details = { ...explanationOf(more), ...(by !== undefined && { by }) };
      write({ t: wall(), node, kind: 'alarm', standing: change, ...subject, ...details });
    };
    const findAlarm = (list: readonly Alarm[], { alarm, about }: Alarm) =>
      list.find((entry) => entry.alarm === alarm && entry.about === about);
    for (const entry of before) if (!findAlarm(alarms, entry)) writeChange(entry, 'ended');
    for (const entry of alarms) {
      const previous = findAlarm(before, entry);
      if (!previous || !isSameCause(previous, entry)) writeChange(entry, 'raised');
      if (entry.by !== undefined && entry.by !== previous?.by) writeChange(entry, 'acknowledged');
    }
  }

  #recordHeartbeat(node: string, at: number): void {
    const record = this.#recordOf(node);
    if (record.lastAt !== undefined) record.intervalsMs.push(at - record.lastAt);
    if (record.intervalsMs.length > ARRIVALS_MAX) record.intervalsMs.shift();
    record.lastAt = at;
  }

  /**
   * Writes a journal line with the observed state of a node, unless the state is unchanged since
   * the previous such line.
   */
  #write(node: string, seen: ObservedNodeStatus): void {
    const { by, wall, write } = this.#options;
    const record = this.#recordOf(node);
    const { leader: _, ...rest } = record.seen;
    // A heartbeat or announcement without a leader id means that its sender knows of no leader.
    // Other message types carry no information about the leader.
    const hasLeaderInfo = seen.term !== undefined;
    record.seen = { ...(hasLeaderInfo ? rest : record.seen), ...seen };
    const serialised = JSON.stringify(record.seen);
    if (serialised === record.lastWritten || !this.#view.has(node)) return;
    record.lastWritten = serialised;
    write({ t: wall(), node, kind: 'seen', by, standing: 'there', ...record.seen });
  }

  #recordOf(node: string): NodeRecord {
    return this.#records.getOrInsert(node, {
      lastWritten: '',
      seen: {},
      lastAt: undefined,
      intervalsMs: [],
    });
  }
}

type JournalFact = Extract<JournalLine, { kind: 'fact' }>['event'];

const isMessage = (event: { type: string }): event is InboundMessage =>
  Object.hasOwn(messages, event.type);
