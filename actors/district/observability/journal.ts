/**
 * Writes a node's journal by observing the bus and subscribing to the machines, which contain no
 * journal code. Rejected alternative: XState's inspection API, which copies four or more inspection
 * events per transition.
 */
import type { AnyActorRef } from 'xstate';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { messageId } from '../../../protocol/cluster/codec.ts';
import { withoutState } from '../../../protocol/cluster/event.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type {
  BusEvent,
  Fact,
  FactOf,
  InboundMessage,
} from '../../../protocol/district/events/event.ts';
import { UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import { isRequest, type Send } from '../../../protocol/district/events/requests.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Trace } from '../../bus/causality.ts';
import { describeLogTail } from './log-tail.ts';
import { ModeTracker } from './mode-tracker.ts';
import { describeTimeBase } from './time-base-line.ts';

export interface JournalOptions {
  readonly node: string;
  readonly incarnation: number;
  readonly trace: Trace;
  /** Whether to include message payloads, which increases the size of the journal by a fifth. */
  readonly hasContents: boolean;
  /** Returns the time in milliseconds since the Unix epoch, or the virtual time in a simulation. */
  readonly wall: () => number;
  readonly write: (line: JournalLine) => void;
}

/**
 * Creates a journal writer. The caller must pass every bus event to its `event` method, and
 * register each machine with its `follow` method before the machine starts.
 */
export const createJournal = (options: JournalOptions) => {
  const { node, incarnation, trace, wall, write } = options;
  let lastAnnouncement: Send | undefined;
  const mode = new ModeTracker();

  /** Returns the `cause` field, which identifies the message that caused the current event. */
  const getCauseField = () => {
    const { cause } = trace;
    return cause === undefined ? {} : { cause };
  };
  /**
   * Returns the fields that describe the payload of the message being sent. The network actor
   * reports a sent message while it is still handling the send request, so the payload can be read
   * from the current bus event. Only an announcement may be sent later (`wire/announcer.ts`).
   */
  const getPayloadFields = (sentType: string) => {
    const current =
      trace.currentEvent?.type === 'wire.send' ? (trace.currentEvent as Send) : undefined;
    const request = current ?? (sentType === 'membership.announce' ? lastAnnouncement : undefined);
    if (!request) return undefined;
    const { message, refusal } = request;
    if (message.type === 'membership.announce') lastAnnouncement = request;
    const isBallot = message.type === 'election.lean' || message.type === 'election.vote';
    const ballot = isBallot ? { granted: message.granted, ...(refusal && { refusal }) } : undefined;
    if (!options.hasContents) return ballot;
    const { type: _, ...contents } = message;
    return { ...ballot, contents };
  };

  const event = (busEvent: { type: string }) => {
    if (isRequest(busEvent.type)) return;
    const t = wall();
    if (Object.hasOwn(messages, busEvent.type)) {
      const {
        type,
        from,
        bytes,
        incarnation: senderIncarnation,
        counter = 0,
      } = busEvent as InboundMessage;
      const id = messageId(senderIncarnation, counter);
      write({ t, node, kind: 'heard', type, peer: from, id, bytes });
      return;
    }
    const fact = busEvent as Fact;
    if (fact.type === 'wire.said') {
      const peer = fact.to === ALL ? 'all' : fact.to;
      const { message: type, bytes } = fact;
      const id = messageId(incarnation, fact.counter);
      write({
        t,
        node,
        kind: 'said',
        type,
        peer,
        id,
        bytes,
        ...getPayloadFields(type),
        ...getCauseField(),
      });
    } else if (fact.type === 'wire.repeated') {
      const { message: type, peer, bytes } = fact;
      const id = messageId(fact.peerIncarnation, fact.counter);
      write({ t, node, kind: 'repeated', type, peer, id, bytes });
    } else if (fact.type === 'wire.refused') {
      write({ t, node, kind: 'refused', ...refusalFields(fact) });
    } else if (fact.type === 'phases.terminated') {
      const { intersection, terminations } = fact;
      write({ t, node, kind: 'activity', intersection, terminations });
    } else if (fact.type === 'startup.changed') {
      write({ t, node, kind: 'startup', status: fact.status });
    } else if (fact.type === 'timebase.changed') {
      write(describeTimeBase(fact as FactOf<'timebase.changed'>, { t, node }));
    } else if (fact.type === 'timetable.selected') {
      write({ t, node, kind: 'timetable', plan: fact.plan });
    } else if (!UNJOURNALED_FACTS.has(fact.type)) {
      const { at, ...fields } = withoutState(fact) as Fact & { at: number };
      // The node's monotonic time is meaningless to journal readers. Cluster time is recorded
      // instead, because leases refer to it.
      const clusterTime = fact.type === 'timekeeper.synced' ? { groupMs: at + fact.offsetMs } : {};
      write({ t, node, kind: 'fact', event: fields as Fact, ...clusterTime, ...getCauseField() });
      if (isRefusal(fact)) write({ t, node, kind: 'refused', ...refusalFields(fact) });
    }
    if (mode.onEvent(fact as BusEvent)) write({ t, node, kind: 'mode', ...mode.report });
  };

  let lastReplica: Replica | undefined;
  const recordLog = (replica: Replica) => {
    const isSame =
      replica.log === lastReplica?.log &&
      replica.durable === lastReplica.durable &&
      replica.commit === lastReplica.commit;
    lastReplica = replica;
    if (!isSame) write({ t: wall(), node, kind: 'log', ...describeLogTail(replica) });
  };

  const follow = (machine: string, actor: AnyActorRef) => {
    let last: unknown;
    let lastText: string | undefined;
    const next = ({ value, context }: { readonly value: unknown; readonly context: unknown }) => {
      if (machine === 'replica') recordLog(context as Replica);
      if (value === last) return;
      const text = JSON.stringify(value);
      const isSame = text === lastText;
      last = value;
      lastText = text;
      if (!isSame) write({ t: wall(), node, kind: 'state', machine, value, ...getCauseField() });
    };
    // Errors in child actors are reported by the supervisor machine.
    actor.subscribe({ next, error: () => {} });
  };

  return { event, follow };
};

interface Refusal {
  readonly reason: string;
  readonly code?: string;
  readonly peer?: string;
}

const refusalFields = ({ reason, code, peer }: Refusal): Refusal => ({
  reason,
  ...(code !== undefined && { code }),
  ...(peer !== undefined && { peer }),
});

/**
 * Returns true if the event reports a rejection. The journal records a rejection twice: once as an
 * ordinary local event, and once as an entry of kind `refused`.
 */
const isRefusal = (fact: Fact): fact is Fact & Refusal =>
  fact.type === 'membership.refused' ||
  fact.type === 'replica.refused' ||
  fact.type === 'enrolment.refused' ||
  fact.type === 'membership.duplicate';
