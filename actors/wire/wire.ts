/**
 * The network actor, which connects a node to a transport. It decodes incoming bytes into events
 * and encodes outgoing messages. All input is rate-limited, verified and decoded (`admission.ts`)
 * before a machine receives it. Rejected messages are counted and logged, and never cause an
 * exception.
 * A multicast message that does not fit in a datagram is sent to each known peer over TCP. Messages
 * are not fragmented, because losing one fragment would lose the whole message. Under load, short
 * replication messages also use TCP. Otherwise a datagram would overtake the preceding batch of log
 * entries. The follower would then drop the datagram, request both messages again and fall behind.
 *
 * A commit notice, which is a `replica.prepare` without entries, waits until the end of the event
 * loop's turn or the next message. A commit often causes the next entry, whose message has the same
 * commit index. The notice is then dropped, which halves the messages that a follower processes.
 */
import { fromCallback } from 'xstate';
import type { BusEvent, FactOf, InboundMessage } from '../../protocol/cluster/event.ts';
import type {
  Authorship,
  MessageAuthenticator,
} from '../../protocol/cluster/message-authentication.ts';
import type { AnyMessage, Message } from '../../protocol/cluster/messages.ts';
import type { Send } from '../../protocol/cluster/requests.ts';
import { ALL, type Audience } from '../../protocol/cluster/requests.ts';
import {
  type Address,
  DATAGRAM_BYTES_MAX,
  FRAME_BYTES_MAX,
  formatAddress,
  type Origin,
  type Port,
  type Transport,
} from '../../transport/transport.ts';
import type { Deliver } from '../bus/bus.ts';
import type { Clock } from '../bus/clock.ts';
import { withTimestamp } from '../bus/event-timestamp.ts';
import { AddressBook } from './address-book.ts';
import { Admission, type NodeIdentity, type Protocol, type ReceivedMessage } from './admission.ts';
import { Announcer } from './announcer.ts';
import { FreshnessChallenge } from './freshness-challenge.ts';
import { InFlight, identifyRetry } from './in-flight.ts';
import { Introducer } from './introducer.ts';
import { isHighPriority } from './message-priority.ts';
import { buildRecipientFilter } from './recipients.ts';
import { answerFetch, buildFetch } from './record-transfer.ts';
import { RejectionLog, ReportLimit } from './rejection-log.ts';
import { isSentAsOperator, mayObserverSend } from './sender-rules.ts';

/** The event types that the network actor handles. */
export const wireEvents = [
  'wire.send',
  'membership.sighted',
  'membership.joined',
  'membership.left',
  'genesis.formed',
  'election.advanced',
  'storage.reset',
  'keys.differ',
] as const;

/**
 * Replication load counts as high once this many log entries have been sent in consecutive batches
 * that were too large for a datagram. Cluster bootstrap does not reach this threshold.
 */
const LOAD_ENTRIES_MIN = 32;
/**
 * The node assumes that replication load has returned to normal if no batch of log entries has
 * exceeded the datagram size for this many milliseconds.
 */
const LOAD_TIMEOUT_MS = 200;
/**
 * Under high load, short replication messages are sent over TCP instead of multicast, but only if
 * the number of peers does not exceed this limit. With more peers, one TCP send per peer is too
 * expensive.
 */
const LOAD_PEERS_MAX = 16;

/** Where the user of the cluster takes part in sending and receiving. */
export interface WireHooks {
  /** Adds to an outgoing message what the machine that has built it does not know. */
  complete?(message: AnyMessage): AnyMessage;
  /** Like `identifyRetry` of `in-flight.ts`, for the user's own messages. */
  identifyRetry?(message: AnyMessage): string | undefined;
  /** Completes an admitted message in place. Returns true if it has responded instead of a machine. */
  intercept?(
    received: AnyMessage,
    author: Authorship,
    respond: (to: string, message: Message) => void,
  ): boolean;
  /** Receives the time of day of a peer, in Unix seconds, after its message has been delivered. */
  recordTimestamp?(peer: string, timestamp: number, at: number): void;
  /** Returns the Unix time by which keys expire. Defaults to that of the host. */
  readWallMs?(): number;
  /** Called with a message, or a host, whose key this node will not accept later either. */
  onKeyRejected?(rejected: { readonly bytes: Uint8Array } | { readonly host: string }): void;
}

interface WireInput extends NodeIdentity {
  readonly isObserver: boolean;
  readonly founders?: number;
}

export interface WireOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  /** Returns the Unix time in seconds for message headers. */
  readonly timestamp: () => number;
  readonly protocol: Protocol;
  readonly hooks?: WireHooks;
  /**
   * The message authenticator. If set, outgoing messages are authenticated, and incoming messages
   * that fail verification are rejected.
   */
  readonly seal?: MessageAuthenticator | undefined;
  readonly deliver: Deliver;
  /** Returns the index of the last entry in the node's log. */
  readonly getLastLogIndex: () => number;
  /** Called if the transport cannot be opened, which is fatal for the node. */
  readonly onFatalError: (message: string) => void;
  /** Called with non-fatal errors that an operator should see. */
  readonly onError: (message: string) => void;
  /** Called once at startup with a function that returns the counts of rejected messages. */
  readonly rejections?: (counts: RejectionLog['counts']) => void;
}

export const wireActor = (options: WireOptions) =>
  fromCallback<BusEvent, WireInput>(({ input, receive }) => {
    const wire = new Wire(input, options);
    receive((event) => {
      try {
        wire.handle(event);
      } catch (error) {
        // XState runs the cleanup function when an actor stops, but not when it throws.
        wire.close();
        throw error;
      }
    });
    return () => wire.close();
  });

type Outgoing = Omit<Send, 'type'>;

interface EncodedMessage {
  readonly type: Message['type'];
  readonly counter: number;
  readonly bytes: Uint8Array;
  /** Equal for a message and its retries (`in-flight.ts`). */
  readonly identity: string | undefined;
}

class Wire {
  readonly #node: WireInput;
  readonly #options: WireOptions;
  readonly #addresses = new AddressBook();
  readonly #admission: Admission;
  readonly #challenge: FreshnessChallenge | undefined;
  readonly #introducer: Introducer | undefined;
  #unwatchRecords: (() => void) | undefined;
  readonly #announcer: Announcer;
  #inFlight: InFlight | undefined;
  #counter = 0;
  /**
   * Used to detect high replication load. `entries` is the number of log entries recently sent in
   * batches that were too large for a datagram. It is reset at `untilMs` unless another such batch
   * is sent before then.
   */
  #load = { entries: 0, untilMs: 0 };
  #port: Port | undefined;
  #isClosed = false;
  /**
   * True after the node has erased its persistent store. From then on, this incarnation sends no
   * messages.
   */
  #isMuted = false;
  #heldNotice: Outgoing | undefined;
  readonly #duplicateReports = new ReportLimit();
  readonly #revokedKeyReports = new ReportLimit();
  readonly #unprovenReports = new ReportLimit();

  constructor(node: WireInput, options: WireOptions) {
    this.#node = node;
    this.#options = options;
    const { clock, deliver, protocol, hooks, seal } = options;
    const rejections = new RejectionLog({
      now: clock.now,
      report: (reason, peer, code) => deliver({ type: 'wire.refused', reason, code, peer }),
    });
    options.rejections?.(() => rejections.counts());
    this.#announcer = new Announcer({
      isObserver: node.isObserver,
      isUnicast: () => this.#port?.isUnicast === true,
      clock,
      readRoundTripMs: () => this.#challenge?.readRoundTripMs() ?? 0,
      send: (message, audience) => {
        // Unlike an observer, a node needs a second announcement once it has joined the cluster.
        const served = this.#announcer.listServed().filter((id) => this.#addresses.isObserver(id));
        const knownTo = [...(audience.knownTo ?? []), ...(audience.neededBy ? [] : served)];
        this.#transmit({ to: ALL, message, ...audience, knownTo });
      },
    });
    this.#challenge =
      seal &&
      new FreshnessChallenge({
        id: node.id,
        district: node.district,
        clock,
        nonce: () => seal.nonce(),
        send: (message, audience) =>
          message.type === 'membership.announce'
            ? this.#announcer.repeat(message, audience)
            : this.#send({ to: ALL, message, ...audience }),
        onAnnounced: (peers) => this.#announcer.recordServed(peers),
        announcement: () => this.#announcer.latest,
      });
    this.#introducer = seal && new Introducer(seal, clock, (bytes) => this.#port?.sendAll(bytes));
    const keyed = seal && this.#challenge && { seal, proof: this.#challenge };
    const onDuplicate = (message: ReceivedMessage, counter: number) =>
      this.#reportDuplicate(message, counter);
    this.#admission = new Admission({
      node,
      protocol,
      rejections,
      keyed,
      onDuplicate,
      onNewSender: () => this.#announcer.onNewSender(),
      onUnknownKey: () => this.#introducer?.introduce({ isAsking: true }),
      onKeyRejected: (bytes) => hooks?.onKeyRejected?.({ bytes }),
      onUnproven: ({ from: peer, phase, isRetired, group, leader, host, port }) => {
        if (phase !== 'member' || isRetired || !this.#unprovenReports.isDue(clock.now())) return;
        deliver({ type: 'wire.unproven', peer, group, host, port, ...(leader && { leader }) });
      },
      onRevokedKey: (holder, host) => {
        this.#introducer?.notifyRevoked(holder);
        if (this.#revokedKeyReports.isDue(clock.now()))
          deliver({ type: 'wire.revokedKeyUsed', name: holder.name, host });
      },
      now: clock.now,
      wallMs: () => hooks?.readWallMs?.() ?? options.timestamp() * 1000,
      getLastLogIndex: options.getLastLogIndex,
    });
    options.transport
      .open({
        heard: (bytes, origin) => this.#receive(bytes, origin),
        lost: (to, reason) => this.#reportLoss(to, reason),
        troubled: (message) => options.onError(message),
        onKeyRejected: (host) => hooks?.onKeyRejected?.({ host }),
      })
      .then((port) => {
        this.#port = port;
        this.#inFlight = new InFlight(port);
        if (this.#isClosed) {
          void port.close();
          return;
        }
        const { host, port: portNumber } = port.address;
        // With seed peers, the grants have preceded the hellos.
        if (!port.isUnicast) this.#introducer?.introduce();
        else if (this.#node.isObserver) this.#challenge?.challengeAll();
        options.deliver({
          type: 'wire.opened',
          host,
          port: portNumber,
          ...(port.isUnicast && { isUnicast: true }),
        });
        this.#watchRecords();
      })
      .catch((error: Error) => options.onFatalError(error.message));
  }

  handle(event: BusEvent): void {
    if (event.type === 'membership.sighted') this.#connectEarly(event);
    if (event.type === 'wire.send') this.#send(event);
    else if (event.type === 'genesis.formed') this.#admission.group = event.group;
    else if (event.type === 'election.advanced') this.#admission.onTermEntered(event.term);
    else if (event.type === 'storage.reset') this.#isMuted = true;
    else if (event.type === 'keys.differ') this.#fetchRecords(event);
    else if (event.type === 'membership.left') this.#admission.onPeerLeft(event.peer);
    else if (event.type === 'membership.sighted' && event.phase === 'observer') {
      this.#addresses.setObserver(event.peer, { host: event.host, port: event.port });
    } else if (event.type === 'membership.sighted' || event.type === 'membership.joined') {
      this.#addresses.setNode(event.peer, { host: event.host, port: event.port });
      if (event.type === 'membership.joined') {
        this.#admission.onPeerJoined(event.peer, event.peerIncarnation);
      }
    }
  }

  close(): void {
    this.#releaseNotice();
    this.#isClosed = true;
    this.#announcer.cancel();
    this.#challenge?.close();
    this.#introducer?.close();
    this.#unwatchRecords?.();
    void this.#port?.close();
  }

  /**
   * An observer fetches the state over two connections, whose handshakes would follow each
   * other. With seed peers, it and the leader therefore each open theirs when they first meet.
   */
  #connectEarly({ peer, phase, leader, host, port }: FactOf<'membership.sighted'>): void {
    const { latest } = this.#announcer;
    if (!latest || !this.#port?.isUnicast || this.#addresses.get(peer)) return;
    const { id, isObserver } = this.#node;
    if (isObserver ? leader === peer : phase === 'observer' && latest.leader === id)
      this.#transmit({ to: { host, port }, message: { ...latest, asks: false } });
  }

  #watchRecords(): void {
    const { seal: { records } = {}, deliver } = this.#options;
    if (!records) return;
    let reported = '';
    const report = () => {
      const { status } = records;
      if (JSON.stringify(status) === reported) return;
      reported = JSON.stringify(status);
      deliver({ type: 'wire.keysChanged', status });
    };
    this.#unwatchRecords = records.onChange(report);
    report();
  }

  #fetchRecords({ host, port }: Address): void {
    const records = this.#options.seal?.records;
    if (!records || !this.#port) return;
    const sender = { district: this.#node.district, address: this.#port.address };
    this.#send({ to: { host, port }, message: buildFetch(records, sender) });
  }

  /** Handles what a message means for the key records, before any machine receives it. */
  #exchangeRecords(received: InboundMessage, { holder }: Authorship): void {
    const records = this.#options.seal?.records;
    if (!records || !this.#port) return;
    if (received.type === 'keys.report' && holder) received.key = holder.key;
    if (received.type === 'keys.ask') records.createKey();
    if (received.type !== 'keys.fetch') return;
    const sender = { district: this.#node.district, address: this.#port.address };
    for (const message of answerFetch(records, received, sender))
      this.#send({ to: received.reply, message });
  }

  #send(request: Outgoing): void {
    const { to, message } = request;
    if (message.type === 'replica.prepare' && to === ALL) {
      this.#heldNotice = undefined;
      if (message.entries.length === 0 && this.#port?.defer) {
        this.#heldNotice = request;
        this.#port.defer(this.#releaseNotice);
        return;
      }
    }
    this.#releaseNotice();
    if (message.type === 'membership.goodbye') this.#announcer.cancel();
    if (message.type === 'membership.announce' && to === ALL)
      this.#announcer.announce(message, request.knownTo);
    else this.#transmit(request);
    if (message.type === 'detector.beat' && this.#port?.isUnicast)
      this.#announcer.recordClock(this.#options.timestamp() * 1000 - this.#options.clock.now());
  }

  readonly #releaseNotice = (): void => {
    const notice = this.#heldNotice;
    this.#heldNotice = undefined;
    if (notice) this.#transmit(notice);
  };

  #transmit(request: Outgoing): void {
    const { to, message } = request;
    if (!this.#port || this.#isMuted) return;
    const { protocol, hooks } = this.#options;
    if (this.#node.isObserver && !mayObserverSend(protocol.senders, message)) return;
    const address = typeof to === 'string' ? this.#addresses.get(to) : to;
    const identity = identifyRetry(message) ?? hooks?.identifyRetry?.(message);
    if (to !== ALL && address && this.#inFlight?.has(address, identity)) return;
    const { id, incarnation } = this.#node;
    const timestamp = this.#options.timestamp();
    const counter = ++this.#counter;
    // Another implementation may join the first cluster that is announced, even by an observer.
    const isAnonymous = this.#node.isObserver && message.type === 'membership.announce';
    const group = isAnonymous ? '' : this.#admission.group;
    const sender = { id, group, incarnation, counter, timestamp };
    const bytes = this.#authenticate(
      message,
      protocol.encode(hooks?.complete?.(message) ?? message, sender),
    );
    if (bytes.length > FRAME_BYTES_MAX) {
      this.#options.onError(`${message.type} is too large to send: ${bytes.length} bytes`);
      return;
    }
    const encoded = { type: message.type, counter, bytes, identity };
    if (to === ALL) this.#sendAll(encoded, this.#shouldUseDatagram(message, bytes), request);
    else if (typeof to !== 'string') this.#sendOne(formatAddress(to), to, encoded);
    else if (address) this.#sendOne(to, address, encoded);
  }

  #shouldUseDatagram(message: Message, { length }: Uint8Array): boolean {
    const fits = length <= DATAGRAM_BYTES_MAX;
    if (message.type !== 'replica.prepare') return fits;
    // The log of a replicated actor holds a program's data, and every local user can read multicast.
    if (this.#options.seal && this.#node.founders !== undefined) return false;
    if (this.#addresses.size > LOAD_PEERS_MAX) return fits;
    const nowMs = this.#options.clock.now();
    const entries = nowMs < this.#load.untilMs ? this.#load.entries : 0;
    if (fits) return entries < LOAD_ENTRIES_MIN;
    this.#load = { entries: entries + message.entries.length, untilMs: nowMs + LOAD_TIMEOUT_MS };
    return false;
  }

  /** Sends a message by multicast, or over TCP to every known peer. */
  #sendAll(encoded: EncodedMessage, isDatagram: boolean, audience: Audience): void {
    if (isDatagram) {
      const isUnicast = this.#port?.isUnicast === true;
      const filter = isUnicast ? buildRecipientFilter(audience, this.#addresses) : undefined;
      this.#port?.sendAll(encoded.bytes, !isHighPriority(encoded.type), filter);
      const ids = audience.neededBy?.filter((peer) => typeof peer === 'string') ?? [];
      for (const to of isUnicast && ids.length > 0 ? ids : [ALL]) this.#reportSent(to, encoded);
      return;
    }
    for (const [peer, address] of this.#addresses.entries()) this.#sendOne(peer, address, encoded);
  }

  #sendOne(name: string, to: Address, encoded: EncodedMessage): void {
    const send = () => this.#port?.sendOne(to, encoded.bytes, !isHighPriority(encoded.type));
    this.#inFlight?.track(to, encoded.identity, send);
    this.#reportSent(name, encoded);
  }

  #reportSent(
    to: string,
    { type: message, counter, bytes: { length: bytes } }: EncodedMessage,
  ): void {
    this.#options.deliver({ type: 'wire.said', message, to, counter, bytes });
  }

  #authenticate(message: Message, bytes: Uint8Array): Uint8Array {
    const { seal, protocol } = this.#options;
    if (!seal) return bytes;
    const isCommand = seal.isOperator && isSentAsOperator(protocol.senders, message);
    return seal.seal(bytes, isCommand ? 'operator' : 'node');
  }

  #receive(bytes: Uint8Array, origin: Origin): void {
    if (this.#admission.exceedsSignatureBudget(bytes, origin)) return;
    if (this.#introducer?.receive(bytes)) return;
    const at = this.#options.clock.now();
    const admitted = this.#admission.admit(bytes, origin);
    if (!admitted) return;
    const { message, counter, timestamp, author } = admitted;
    const { hooks, seal } = this.#options;
    // Copy the message, because in a simulation several nodes may share the same decoded object.
    const received = withTimestamp(message, at) as InboundMessage;
    received.counter = counter;
    if (hooks?.intercept?.(received, author, (to, reply) => this.#send({ to, message: reply })))
      return;
    const namesLeader =
      received.type === 'membership.announce' || received.type === 'detector.beat';
    if (namesLeader && received.group === this.#admission.group) this.#announcer.compare(received);
    if (
      received.type === 'membership.announce' &&
      received.leader !== undefined &&
      received.phase === 'member'
    )
      this.#announcer.onResponse();
    this.#exchangeRecords(received, author);
    this.#options.deliver(received);
    // The records may revoke their own sender, so the journal shows the message first.
    if (received.type === 'keys.records') seal?.records?.add(received.records);
    // Record the timestamp afterwards, because an announcement may add its sender to the members.
    if (timestamp !== undefined) hooks?.recordTimestamp?.(message.from, timestamp, at);
  }

  #reportDuplicate({ type, from, incarnation, bytes }: ReceivedMessage, counter: number): void {
    if (!this.#duplicateReports.isDue(this.#options.clock.now())) return;
    const details = { message: type, peer: from, peerIncarnation: incarnation, counter, bytes };
    this.#options.deliver({ type: 'wire.repeated', ...details });
  }

  #reportLoss(to: Address, reason: 'reset' | 'refused' | 'unreachable' | 'overflow'): void {
    for (const [peer, { host, port }] of this.#addresses.entries()) {
      if (host === to.host && port === to.port)
        this.#options.deliver({ type: 'wire.lost', peer, why: reason });
    }
  }
}
