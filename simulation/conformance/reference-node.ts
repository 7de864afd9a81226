/**
 * The reference node: Greenwave's own machines, run with the id and store id of the node under
 * test. They receive every message that the node under test receives, and their output is the
 * expected response. Their timers never fire and their storage writes complete immediately, because
 * only responses to messages are compared. The effects of timeouts are injected as local events.
 */
import { type AnyActorRef, createActor } from 'xstate';
import { createBusQueue, createRoutingTable, type TimestampedEvent } from '../../actors/bus/bus.ts';
import { emptyStoredState } from '../../actors/io/storage.ts';
import type { LogEnd } from '../../machines/cluster/consensus/quorum.ts';
import { nodeMachines } from '../../machines/node.ts';
import type { Timing } from '../../protocol/cluster/timing.ts';
import type { BusEvent, Emitted } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Send } from '../../protocol/district/events/requests.ts';

export interface ReferenceNodeOptions {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly group: string;
}

/** The id and incarnation of the peer that sent a message. */
export interface Sender {
  readonly id: string;
  readonly incarnation: number;
}

/** The state of the reference node that a heartbeat reports. */
export interface NodeStatus {
  readonly term: number;
  readonly leader: string | null;
  readonly index: number;
  readonly commit: number;
}

const { detector, election, replica, lease } = nodeMachines;
const machines = { detector, election, replica, lease };
/**
 * Virtual time between two messages. The interval is long enough that no rate limit suppresses a
 * request.
 */
const MESSAGE_INTERVAL_MS = 3_600_000;
const frozenClock = { setTimeout: () => 0, clearTimeout: () => {} };

export class ReferenceNode {
  readonly #actors: Readonly<Record<string, AnyActorRef>>;
  readonly #publish: (event: { readonly type: string }, publisher?: string) => void;
  readonly #group: string;
  #nowMs = 0;
  #sent: Send[] = [];

  constructor({ id, store, timing, group }: ReferenceNodeOptions) {
    this.#group = group;
    const { vote, log } = emptyStoredState;
    const commonInput = { id, store, timing };
    const clock = frozenClock;
    this.#actors = {
      detector: createActor(detector, { clock, input: commonInput }),
      election: createActor(election, { clock, input: { ...commonInput, stored: vote } }),
      replica: createActor(replica, { clock, input: { ...commonInput, stored: log } }),
      lease: createActor(lease, { clock, input: commonInput }),
    };
    const effects: Readonly<Record<string, (event: BusEvent) => void>> = {
      storage: (event) => this.#write(event),
      wire: (event) => this.#send(event),
    };
    this.#publish = createBusQueue({
      routes: createRoutingTable(machines, { storage: ['storage.write'], wire: ['wire.send'] }),
      receiver: (name) =>
        this.#actors[name] ?? {
          send: (event: TimestampedEvent) => effects[name]?.(event as BusEvent),
        },
      now: () => this.#nowMs,
      observe: () => {},
    });
    for (const [name, actor] of Object.entries(this.#actors)) {
      actor.on('*', (event) => this.#publish(event, name));
      // Record machine errors, so that a crash is not mistaken for an empty response.
      actor.subscribe({ error: (error) => this.#fail(error) });
      actor.start();
    }
    this.applyLocalEvent({ type: 'genesis.formed', group });
  }

  /** Delivers a message to the machines and returns their responses. */
  receive(message: Message, { id: from, incarnation }: Sender): Send[] {
    const header = { from, incarnation, group: this.#group, bytes: 0 };
    const sent = this.#deliver(Object.assign({}, message, header));
    const { matched } = this.#contextOf('replica') as { readonly matched: number };
    if (message.type !== 'detector.beat') return sent;
    // The protocol requires neither the check for a forked leader, which takes seconds, nor a guess
    // that entries beyond the match index match.
    return sent.flatMap((send) => {
      if (send.message.type !== 'replica.nack') return [send];
      const index = Math.min(send.message.index, matched);
      return message.index > matched ? [{ ...send, message: { ...send.message, index } }] : [];
    });
  }

  /**
   * Delivers a local event, such as a failure detector timeout, and returns the messages that the
   * machines send.
   */
  applyLocalEvent(event: Emitted): Send[] {
    return this.#deliver(event);
  }

  get status(): NodeStatus {
    const { term, index, commit } = this.#contextOf('detector') as NodeStatus;
    const { leader } = this.#contextOf('election') as NodeStatus;
    return { term, leader, index, commit };
  }

  /**
   * True if a heartbeat may name this leader. After a vote in a leadership transfer, a node has no
   * leader, but may name the previous one until it knows the next.
   */
  mayReportLeader(leader: string | null): boolean {
    const reported = (this.#contextOf('detector') as NodeStatus).leader;
    return leader === this.status.leader || leader === reported;
  }

  get logEnd(): LogEnd {
    const { lastTerm, lastIndex } = this.#contextOf('election') as LogEnd;
    return { lastTerm, lastIndex };
  }

  #deliver(event: { readonly type: string }): Send[] {
    this.#nowMs += MESSAGE_INTERVAL_MS;
    this.#sent = [];
    this.#publish(event);
    if (this.#failure) throw this.#failure;
    return this.#sent;
  }

  #write(event: BusEvent): void {
    if (event.type !== 'storage.write') return;
    this.#publish({ type: 'storage.written', owner: event.owner, ticket: event.ticket } as Emitted);
  }

  #send(event: BusEvent): void {
    if (event.type === 'wire.send') this.#sent.push(event);
  }

  #failure: Error | undefined;

  #fail(error: unknown): void {
    this.#failure ??= new Error('a machine of the reference node failed', { cause: error });
  }

  #contextOf(name: string): unknown {
    return this.#actors[name]?.getSnapshot().context;
  }
}
