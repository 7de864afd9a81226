/**
 * Builds a journal from the messages that an observer receives: heartbeats, announcements and lamp
 * status reports. An observer cannot read the nodes' own journals, so this journal contains nothing
 * else.
 */
import { arrivalsOf, phiAfter } from '../../machines/membership/phi-accrual.ts';
import type { Alarm, AlarmChange } from '../../protocol/alarms.ts';
import type { Emitted, Heard } from '../../protocol/cluster/event.ts';
import { facts, messages, withoutState } from '../../protocol/cluster/event.ts';
import type { JournalLine, Seen } from '../../protocol/journal/journal.ts';
import { messageId, UNTOLD } from '../../protocol/journal/journal.ts';

/** Number of heartbeat intervals from which the suspicion level φ is computed. */
const ARRIVALS_MAX = 60;

interface JournalOptions {
  /** The observer's name. */
  readonly by: string;
  readonly beatMs: number;
  /** The observer's clock, which also timestamps received events. */
  readonly now: () => number;
  readonly wall: () => number;
  readonly write: (line: JournalLine) => void;
}

interface Known {
  told: string;
  seen: Seen;
  lastAt: number | undefined;
  intervalsMs: number[];
}

export class ObservedJournal {
  readonly #options: JournalOptions;
  readonly #known = new Map<string, Known>();
  /** The most recently reported alarms of each node. */
  readonly #alarms = new Map<string, readonly Alarm[]>();
  /**
   * The nodes in the observer's membership view. It prevents a delayed message from reviving a node
   * that has left.
   */
  readonly #view = new Set<string>();

  constructor(options: JournalOptions) {
    this.#options = options;
  }

  /** Records an event from the observer's bus. */
  record = (event: (Emitted | Heard) & { at: number }): void => {
    const { by, wall, write } = this.#options;
    if (isMessage(event)) {
      const { type, from: peer, bytes, incarnation, counter = 0 } = event;
      const id = messageId(incarnation, counter);
      write({ t: wall(), node: by, kind: 'heard', type, peer, id, bytes });
      this.#readMessage(event);
      return;
    }
    if (!Object.hasOwn(facts, event.type) || UNTOLD.has(event.type)) return;
    const { at: _, ...told } = withoutState(event);
    write({ t: wall(), node: by, kind: 'fact', event: told as JournalFact });
    if (told.type === 'membership.joined') {
      this.#view.add(told.peer);
      this.#write(told.peer, { incarnation: told.peerIncarnation });
    } else if (told.type === 'membership.left') {
      this.#known.delete(told.peer);
      this.#view.delete(told.peer);
      this.#readAlarms(told.peer, []);
      write({ t: wall(), node: told.peer, kind: 'seen', by, standing: 'gone' });
    }
  };

  /** Writes the suspicion level φ of each node. Call this periodically. */
  writeSuspicions(): void {
    const { now, beatMs } = this.#options;
    for (const [node, { lastAt, intervalsMs }] of this.#known) {
      if (lastAt === undefined) continue;
      const arrivals = arrivalsOf(intervalsMs, { expectedMs: beatMs, floorMs: beatMs / 8 });
      const phi = Math.max(0, phiAfter(now() - lastAt, arrivals));
      this.#write(node, { phi: Math.round(phi * 10) / 10 });
    }
  }

  #readMessage(message: Heard): void {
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
      case 'node.alarms':
        this.#readAlarms(from, message.alarms);
        return;
      case 'phases.tell': {
        const { stage, mode, plan } = message;
        this.#write(from, {
          mode,
          ...(stage !== undefined && { stage }),
          ...(plan !== undefined && { plan }),
        });
        return;
      }
    }
  }

  /** Writes a journal line for each alarm of a node that was raised, acknowledged or ended. */
  #readAlarms(node: string, alarms: readonly Alarm[]): void {
    const { wall, write } = this.#options;
    const before = this.#alarms.get(node) ?? [];
    this.#alarms.set(node, alarms);
    const tell = ({ alarm, about, ...more }: Alarm, standing: AlarmChange['standing']) => {
      const { reason, by } = more;
      const what = { alarm, ...(about !== undefined && { about }) };
      const details = { ...(reason !== undefined && { reason }), ...(by !== undefined && { by }) };
      write({ t: wall(), node, kind: 'alarm', standing, ...what, ...details });
    };
    const sameIn = (list: readonly Alarm[], { alarm, about }: Alarm) =>
      list.find((one) => one.alarm === alarm && one.about === about);
    for (const one of before) if (!sameIn(alarms, one)) tell(one, 'ended');
    for (const one of alarms) {
      const known = sameIn(before, one);
      if (!known) tell(one, 'raised');
      if (one.by !== undefined && one.by !== known?.by) tell(one, 'acknowledged');
    }
  }

  #recordHeartbeat(node: string, at: number): void {
    const known = this.#recordOf(node);
    if (known.lastAt !== undefined) known.intervalsMs.push(at - known.lastAt);
    if (known.intervalsMs.length > ARRIVALS_MAX) known.intervalsMs.shift();
    known.lastAt = at;
  }

  /** Writes the observed state of a node, unless it is unchanged since the last line. */
  #write(node: string, seen: Seen): void {
    const { by, wall, write } = this.#options;
    const known = this.#recordOf(node);
    const { leader: _, ...rest } = known.seen;
    // A heartbeat or announcement without a leader means that the node has none. Other messages
    // carry no leader information.
    const isOfLeader = seen.term !== undefined;
    known.seen = { ...(isOfLeader ? rest : known.seen), ...seen };
    const told = JSON.stringify(known.seen);
    if (told === known.told || !this.#view.has(node)) return;
    known.told = told;
    write({ t: wall(), node, kind: 'seen', by, standing: 'there', ...known.seen });
  }

  #recordOf(node: string): Known {
    const known = this.#known.get(node) ?? {
      told: '',
      seen: {},
      lastAt: undefined,
      intervalsMs: [],
    };
    this.#known.set(node, known);
    return known;
  }
}

type JournalFact = Extract<JournalLine, { kind: 'fact' }>['event'];

const isMessage = (event: { type: string }): event is Heard => Object.hasOwn(messages, event.type);
