/**
 * Connects a node to a transport: incoming bytes become events, and outgoing events become bytes.
 * Everything from outside is limited, verified and decoded in `admission.ts` before a machine sees
 * it. Rejected messages are counted and logged, and never cause an exception.
 *
 * A message to all nodes that does not fit a datagram is sent to each known peer over TCP.
 * Fragments were rejected, because the loss of one loses the whole message. Under load, short
 * messages with entries take that way as well: a datagram would overtake the batch before it, and
 * the backup would drop it, ask for both again and fall behind.
 */
import { fromCallback } from 'xstate';
import type { NodeInput } from '../../machines/node.ts';
import { type decode, encode } from '../../protocol/cluster/codec.ts';
import {
  ALL,
  type BusEvent,
  type Heard,
  type Message,
  type Send,
} from '../../protocol/cluster/event.ts';
import { isOperators } from '../../protocol/cluster/log-commands.ts';
import type { Seal } from '../../protocol/cluster/message-authentication.ts';
import {
  type Address,
  DATAGRAM_BYTES_MAX,
  FRAME_BYTES_MAX,
  type Origin,
  type Port,
  type Transport,
} from '../../transport/transport.ts';
import type { Deliver } from '../bus/bus.ts';
import type { Clock } from '../bus/clock.ts';
import { stamped } from '../bus/stamps.ts';
import { Admission, type ReceivedMessage } from './admission.ts';
import { FreshnessChallenge } from './freshness-challenge.ts';
import { isNeeded } from './message-priority.ts';
import { RejectionLog, ReportLimit } from './rejection-log.ts';

/** The event types that the wire handles. */
export const wireEvents = [
  'wire.send',
  'membership.sighted',
  'membership.joined',
  'membership.left',
  'genesis.formed',
  'election.advanced',
  'storage.reset',
] as const;

/** Peers whose address is remembered. */
const ADDRESSES_MAX = 2000;
/** So many entries in a row of batches are load. The founding of a group has fewer. */
const LOAD_ENTRIES_MIN = 32;
/** Load ends when no batch was too long for a datagram for so long. In milliseconds. */
const LOAD_PAUSE_MS = 200;
/** With more peers, short messages over TCP would cost more than they save. */
const LOAD_PEERS_MAX = 16;
/**
 * What an observer may send. It takes no part in the group, but it may fetch the state, ask for the
 * time, propose commands, and pass on forecasts of other districts. No node counts any of these
 * messages.
 */
const OBSERVER_MESSAGES: ReadonlySet<string> = new Set([
  'wire.challenge',
  'wire.proof',
  'membership.announce',
  'membership.contract',
  'merge.ask',
  'replica.fetch',
  'replica.nack',
  'replica.propose',
  'phases.ask',
  'node.acknowledge',
  'timekeeper.ask',
  'arrivals.forecast',
]);
export interface WireOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  /** Unix seconds for the header. They are for people; no decision depends on them. */
  readonly timestamp: () => number;
  /** How bytes become messages. */
  readonly decode: typeof decode;
  /** With keys: outgoing messages are authenticated, and all others are rejected. */
  readonly seal?: Seal | undefined;
  readonly deliver: Deliver;
  /** The index of the last entry in the node's log. */
  readonly logEnd: () => number;
  /** Called when the transport cannot be opened. The node fails. */
  readonly fail: (message: string) => void;
  /** Something an operator should know. */
  readonly trouble: (message: string) => void;
  /** Receives, at the start, the function that counts rejected messages. */
  readonly rejections?: (counts: RejectionLog['counts']) => void;
}

export const wireActor = (options: WireOptions) =>
  fromCallback<BusEvent, NodeInput>(({ input, receive }) => {
    const wire = new Wire(input, options);
    receive((event) => {
      try {
        wire.take(event);
      } catch (error) {
        // XState cleans up after actors that stop, but not after those that fail.
        wire.close();
        throw error;
      }
    });
    return () => wire.close();
  });

/** An encoded message. */
interface EncodedMessage {
  readonly type: Message['type'];
  readonly counter: number;
  readonly bytes: Uint8Array;
}

class Wire {
  readonly #node: NodeInput;
  readonly #options: WireOptions;
  readonly #addresses = new Map<string, Address>();
  readonly #admission: Admission;
  readonly #challenge: FreshnessChallenge | undefined;
  /** The last announcement, to be repeated after a challenge. */
  #announcement: Message | undefined;
  #counter = 0;
  /** The entries of the last row of batches that were too long for a datagram, and its end. */
  #load = { entries: 0, untilMs: 0 };
  #port: Port | undefined;
  #isClosed = false;
  /** The node has given up its store and sends nothing more. */
  #isMute = false;
  readonly #repeatReports = new ReportLimit();

  constructor(node: NodeInput, options: WireOptions) {
    this.#node = node;
    this.#options = options;
    const { clock, deliver, decode, seal } = options;
    const rejections = new RejectionLog({
      now: clock.now,
      report: (reason, peer, code) => deliver({ type: 'wire.refused', reason, code, peer }),
    });
    options.rejections?.(() => rejections.counts());
    this.#challenge =
      seal &&
      new FreshnessChallenge({
        district: node.district,
        clock,
        nonce: () => seal.nonce(),
        send: (message) => this.#send({ to: ALL, message }),
        announcement: () => this.#announcement,
      });
    const keyed = seal && this.#challenge && { seal, proof: this.#challenge };
    const repeated = (message: ReceivedMessage, counter: number) =>
      this.#reportRepeated(message, counter);
    this.#admission = new Admission({
      node,
      decode,
      rejections,
      keyed,
      repeated,
      now: clock.now,
      logEnd: options.logEnd,
    });
    options.transport
      .open({
        heard: (bytes, origin) => this.#receive(bytes, origin),
        lost: (to, why) => this.#reportLoss(to, why),
        troubled: (message) => options.trouble(message),
      })
      .then((port) => {
        this.#port = port;
        if (this.#isClosed) {
          void port.close();
          return;
        }
        const { host, port: number } = port.address;
        options.deliver({ type: 'wire.opened', host, port: number });
      })
      .catch((error: Error) => options.fail(error.message));
  }

  take(event: BusEvent): void {
    if (event.type === 'wire.send') this.#send(event);
    else if (event.type === 'genesis.formed') this.#admission.group = event.group;
    else if (event.type === 'election.advanced') this.#admission.entered(event.term);
    else if (event.type === 'storage.reset') this.#isMute = true;
    else if (event.type === 'membership.left') this.#admission.left(event.peer);
    else if (event.type === 'membership.sighted' || event.type === 'membership.joined') {
      if (this.#addresses.size >= ADDRESSES_MAX && !this.#addresses.has(event.peer)) return;
      this.#addresses.set(event.peer, { host: event.host, port: event.port });
      if (event.type === 'membership.joined') {
        this.#admission.joined(event.peer, event.peerIncarnation);
      }
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#challenge?.close();
    void this.#port?.close();
  }

  #send({ to, message }: Pick<Send, 'to' | 'message'>): void {
    if (!this.#port || this.#isMute) return;
    if (this.#node.isObserver && !OBSERVER_MESSAGES.has(message.type)) return;
    const { id, incarnation } = this.#node;
    const timestamp = this.#options.timestamp();
    const counter = ++this.#counter;
    const sender = { id, group: this.#admission.group, incarnation, counter, timestamp };
    const bytes = this.#authenticated(message, encode(message, sender));
    if (message.type === 'membership.announce' && to === ALL) this.#announcement = message;
    if (bytes.length > FRAME_BYTES_MAX) {
      this.#options.trouble(
        `${message.type} needs ${bytes.length} bytes, which is too many to send`,
      );
      return;
    }
    const letter = { type: message.type, counter, bytes };
    if (to === ALL) this.#sendAll(letter, this.#isDatagram(message, bytes));
    else if (typeof to !== 'string') this.#sendOne(`${to.host}:${to.port}`, to, letter);
    else {
      const address = this.#addresses.get(to);
      if (address) this.#sendOne(to, address, letter);
    }
  }

  #isDatagram(message: Message, { length }: Uint8Array): boolean {
    const fits = length <= DATAGRAM_BYTES_MAX;
    if (message.type !== 'replica.prepare' || this.#addresses.size > LOAD_PEERS_MAX) return fits;
    const nowMs = this.#options.clock.now();
    const entries = nowMs < this.#load.untilMs ? this.#load.entries : 0;
    if (fits) return entries < LOAD_ENTRIES_MIN;
    this.#load = { entries: entries + message.entries.length, untilMs: nowMs + LOAD_PAUSE_MS };
    return false;
  }

  /** Sends by multicast, or to every known peer. */
  #sendAll(letter: EncodedMessage, isDatagram: boolean): void {
    if (isDatagram) {
      this.#port?.sendAll(letter.bytes, !isNeeded(letter.type));
      this.#reportSent(ALL, letter);
      return;
    }
    for (const [peer, address] of this.#addresses) this.#sendOne(peer, address, letter);
  }

  #sendOne(name: string, to: Address, letter: EncodedMessage): void {
    this.#port?.sendOne(to, letter.bytes, !isNeeded(letter.type));
    this.#reportSent(name, letter);
  }

  #reportSent(
    to: string,
    { type: message, counter, bytes: { length: bytes } }: EncodedMessage,
  ): void {
    this.#options.deliver({ type: 'wire.said', message, to, counter, bytes });
  }

  #authenticated(message: Message, bytes: Uint8Array): Uint8Array {
    const { seal } = this.#options;
    if (!seal) return bytes;
    const isCommand =
      message.type === 'node.acknowledge' ||
      (message.type === 'replica.propose' && isOperators(message.command));
    return seal.seal(bytes, isCommand && seal.isOperator ? 'operator' : 'node');
  }

  #receive(bytes: Uint8Array, origin: Origin): void {
    const at = this.#options.clock.now();
    const admitted = this.#admission.admit(bytes, origin);
    if (!admitted) return;
    const { message, counter } = admitted;
    // `decode` may share one message among several nodes, so the message is copied.
    const heard = stamped(message, at);
    (heard as { counter?: number }).counter = counter;
    this.#options.deliver(heard as Heard);
  }

  #reportRepeated({ type, from, incarnation, bytes }: ReceivedMessage, counter: number): void {
    if (!this.#repeatReports.isDue(this.#options.clock.now())) return;
    const what = { message: type, peer: from, peerIncarnation: incarnation, counter, bytes };
    this.#options.deliver({ type: 'wire.repeated', ...what });
  }

  #reportLoss(to: Address, why: 'reset' | 'refused' | 'unreachable' | 'overflow'): void {
    for (const [peer, { host, port }] of this.#addresses) {
      if (host === to.host && port === to.port)
        this.#options.deliver({ type: 'wire.lost', peer, why });
    }
  }
}
