/**
 * Decides which received messages reach a node's machines. The checks run cheapest first: length,
 * authentication, format, relevance to this node, replay, rate limit, plausibility of terms and log
 * indices, and the sender's permissions. Rejected messages are counted and logged. Messages for
 * other clusters and districts are dropped silently.
 */

import type { Decoded, Sender } from '../../protocol/cluster/codec.ts';
import type { InboundMessage, InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { Holder } from '../../protocol/cluster/key-records.ts';
import {
  AUTHENTICATION_FAULT_TEXTS,
  type Authorship,
  hasProof,
  hasUserKeyId,
  type MessageAuthenticator,
  UNEXPECTED_MAC_TEXT,
} from '../../protocol/cluster/message-authentication.ts';
import type { AnyMessage, MessageTable } from '../../protocol/cluster/messages.ts';
import { DATAGRAM_BYTES_MAX, FRAME_BYTES_MAX, type Origin } from '../../transport/transport.ts';
import {
  CounterBound,
  INDEX_STEP_MAX,
  latestTermOf,
  logIndexOf,
  TERM_STEP_MAX,
} from './counter-bound.ts';
import type { FreshnessChallenge } from './freshness-challenge.ts';
import { RateLimit, TokenBucket } from './rate-limit.ts';
import type { RejectionLog } from './rejection-log.ts';
import { isChallengeOrProof, messageAs, ReplayCheck } from './replay-check.ts';
import { SeenMacs } from './seen-macs.ts';
import { findDenialReason, findSenderViolation, type SenderRules } from './sender-rules.ts';
import { SignatureBudget } from './signature-budget.ts';

/**
 * The rate of duplicate messages that is considered normal, because networks duplicate datagrams.
 */
const DUPLICATE_RATE = { aSecond: 5, atOnce: 20 };

/**
 * The message types that this node accepts from a duplicate node (another process with the same
 * node id).
 */
const DUPLICATE_ID_MESSAGES: ReadonlySet<string> = new Set([
  'membership.announce',
  'membership.challenge',
  'membership.present',
]);

/** A received message without its arrival time and counter. */
export type ReceivedMessage = Omit<InboundMessage<AnyMessage>, 'at' | 'counter'>;

/** The messages of the cluster and of its user, and who may send them. */
export interface Protocol {
  readonly messages: MessageTable;
  readonly senders: SenderRules;
  readonly decode: (bytes: Uint8Array) => Decoded<AnyMessage>;
  encode(message: AnyMessage, sender: Sender): Uint8Array;
}

/** The part of the supervisor's input that identifies a node on the network. */
export interface NodeIdentity {
  readonly id: string;
  readonly incarnation: number;
  readonly store: string;
  readonly district: string;
}

export interface AdmissionOptions {
  readonly node: NodeIdentity;
  readonly protocol: Protocol;
  readonly rejections: RejectionLog;
  readonly now: () => number;
  /** Returns the district's Unix time, by which keys expire. */
  readonly wallMs?: () => number;
  /** Returns the index of the last entry in the node's log. */
  readonly getLastLogIndex: () => number;
  /**
   * Verifies message authentication codes and sends replay challenges to unknown senders. Undefined
   * if the node has no keys.
   */
  readonly keyed:
    | { readonly seal: MessageAuthenticator; readonly proof: FreshnessChallenge }
    | undefined;
  /** Called when a message is found to be a duplicate after it has been decoded. */
  readonly onDuplicate: (message: ReceivedMessage, counter: number) => void;
  /** Called with the first accepted message, or proof, of each incarnation of a sender. */
  readonly onNewSender?: () => void;
  /** Called when a message is signed with a key of this district whose grant is unknown. */
  readonly onUnknownKey?: () => void;
  /** Called with a message whose key, or lack of one, this node will not accept later either. */
  readonly onKeyRejected?: (bytes: Uint8Array) => void;
  /** Called with an authentic announcement whose sender has not responded to a challenge yet. */
  readonly onUnproven?: (announcement: InboundMessageOf<'membership.announce'>) => void;
  readonly onRevokedKey?: (holder: Holder, host: string) => void;
}

/** An accepted message and its sender's message counter. */
export interface AdmittedMessage {
  readonly message: ReceivedMessage;
  readonly counter: number;
  /** The sender's time of day, in Unix seconds. */
  readonly timestamp: number | undefined;
  readonly author: Authorship;
}

export class Admission {
  readonly #options: AdmissionOptions;
  readonly #replayCheck: ReplayCheck;
  readonly #rateLimit: RateLimit;
  readonly #termBound: CounterBound;
  readonly #indexBound: CounterBound;
  readonly #seenMacs = new SeenMacs();
  readonly #signatureBudget = new SignatureBudget();
  readonly #duplicateBudget: TokenBucket;
  /**
   * The current incarnation of each peer in the membership list. Messages from any other
   * incarnation of a listed peer are dropped.
   */
  readonly #incarnations = new Map<string, number>();
  #group = '';

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#replayCheck = new ReplayCheck(options.now, options.keyed?.proof);
    this.#rateLimit = new RateLimit(options.now);
    this.#duplicateBudget = new TokenBucket(DUPLICATE_RATE, options.now());
    this.#termBound = new CounterBound(options.now, TERM_STEP_MAX);
    this.#indexBound = new CounterBound(options.now, INDEX_STEP_MAX);
  }

  /** Sets the cluster id when the node joins a cluster. */
  set group(group: string) {
    this.#group = group;
  }

  get group(): string {
    return this.#group;
  }

  /** Called when the node enters a new term. */
  onTermEntered(term: number): void {
    this.#termBound.advanceTo(term);
  }

  /** Called when an incarnation of a peer is added to the membership list. */
  onPeerJoined(peer: string, incarnation: number): void {
    this.#incarnations.set(peer, incarnation);
    this.#rateLimit.onPeerJoined(peer);
  }

  onPeerLeft(peer: string): void {
    this.#incarnations.delete(peer);
    this.#rateLimit.onPeerLeft(peer);
  }

  /** Returns true, and logs a rejection, if a datagram is not worth its signature check. */
  exceedsSignatureBudget(bytes: Uint8Array, { via, host }: Origin): boolean {
    const { keyed, rejections, now } = this.#options;
    if (via !== 'all' || !keyed?.seal.needsSignatureCheck?.(bytes)) return false;
    if (this.#signatureBudget.take(host, now())) return false;
    const detail = () => `${host} sends too many signed datagrams that are not valid`;
    rejections.add({ why: 'too many', source: host, detail });
    return true;
  }

  /**
   * Runs all checks on a received message. Returns the decoded message, or undefined if it is
   * dropped or rejected.
   */
  admit(bytes: Uint8Array, origin: Origin): AdmittedMessage | undefined {
    const author = this.#authenticate(bytes, origin);
    if (author === undefined) return undefined;
    const decoded = this.#options.protocol.decode(bytes);
    if ('refused' in decoded) {
      const detail = () => decoded.refused;
      this.#options.rejections.add({ why: decoded.fault, source: origin.host, detail });
      return undefined;
    }
    const { message, counter, timestamp } = decoded;
    // The sender comes first, or one key could exhaust the counters and the rate limit of another.
    if (!this.#isRelevant(message) || !this.#isRightSender(message, author)) return undefined;
    const wasKnown = this.#replayCheck.knows(decoded);
    const freshness = this.#replayCheck.check(decoded, origin);
    if (!wasKnown && this.#replayCheck.knows(decoded)) this.#options.onNewSender?.();
    if (freshness === 'repeated') this.#handleDuplicate(message, counter, origin);
    if (freshness === 'unproven') this.#rejectUnproven(message);
    if (
      message.type === 'membership.announce' &&
      (freshness === 'unproven' || freshness === 'neither')
    )
      this.#options.onUnproven?.(messageAs<'membership.announce'>(message));
    if (freshness !== 'new') return undefined;
    if (this.#options.keyed) this.#signatureBudget.recordValid(origin.host, this.#options.now());
    if (this.#exceedsRate(message) || this.#isTooFarAhead(message)) return undefined;
    return this.#isPermitted(message, author) ? { message, counter, timestamp, author } : undefined;
  }

  /**
   * Checks a message's length and authentication. Returns whether a node or an operator sent it, or
   * undefined if the message is rejected.
   */
  #authenticate(bytes: Uint8Array, { via, host: source }: Origin): Authorship | undefined {
    const { rejections, keyed } = this.#options;
    const limit = via === 'all' ? DATAGRAM_BYTES_MAX : FRAME_BYTES_MAX;
    if (bytes.length > limit) {
      const detail = () => `message of ${bytes.length} bytes exceeds the limit of ${limit}`;
      rejections.add({ why: 'too long', source, detail });
      return undefined;
    }
    if (!keyed) {
      if (!hasProof(bytes)) return { by: 'operator' };
      if (this.#isUnrelated(bytes)) return undefined;
      this.#options.onKeyRejected?.(bytes);
      rejections.add({ why: 'sealed', source, detail: () => UNEXPECTED_MAC_TEXT });
      return undefined;
    }
    if (this.#seenMacs.has(bytes)) {
      this.#rejectDuplicate(source);
      return undefined;
    }
    const opened = keyed.seal.open(bytes);
    if ('by' in opened) {
      this.#seenMacs.add(bytes);
      return opened;
    }
    if (this.#isUnrelated(bytes)) return undefined;
    if (opened.fault === 'no grant') this.#options.onUnknownKey?.();
    else this.#options.onKeyRejected?.(bytes);
    if (opened.holder) this.#options.onRevokedKey?.(opened.holder, source);
    const detail = () => AUTHENTICATION_FAULT_TEXTS[opened.fault];
    rejections.add({ why: opened.fault, source, detail });
    return undefined;
  }

  /**
   * Returns true if a message that has failed authentication is no sign of a fault. Members have the
   * user's key by default, and share the default discovery address with districts and other users.
   */
  #isUnrelated(bytes: Uint8Array): boolean {
    const { keyed, protocol, node } = this.#options;
    if (!keyed?.seal.isUserKey && !hasUserKeyId(bytes)) return false;
    const decoded = protocol.decode(bytes);
    if ('refused' in decoded) return true;
    return !('district' in decoded.message && decoded.message.district === node.district);
  }

  #handleDuplicate(message: ReceivedMessage, counter: number, { host }: Origin): void {
    this.#options.onDuplicate(message, counter);
    if (this.#options.keyed) this.#rejectDuplicate(host);
  }

  /**
   * Logs duplicate messages only if they exceed the normal rate, because networks occasionally
   * duplicate datagrams.
   */
  #rejectDuplicate(source: string): void {
    if (this.#duplicateBudget.take(this.#options.now())) return;
    const detail = () =>
      'more duplicate messages than a network normally produces; possible replay';
    this.#options.rejections.add({ why: 'said before', source, detail });
  }

  #rejectUnproven({ from: source, type }: ReceivedMessage): void {
    const detail = () => `${type} from ${source}, which has not responded to freshness challenges`;
    this.#options.rejections.add({ why: 'unproven', source, detail });
  }

  /**
   * Returns true if a message belongs to this node's district and cluster and comes from the
   * sender's current incarnation.
   */
  #isRelevant(message: ReceivedMessage): boolean {
    const { type, from, group, incarnation } = message;
    if (from === this.#options.node.id && !this.#isDuplicateId(message)) return false;
    // Nodes of the same district exchange these message types even before they are in the same
    // cluster.
    if (this.#options.protocol.messages[type]?.scope === 'open')
      return !('district' in message) || this.#isOurDistrict(message);
    if (this.#group === '' || group !== this.#group) return false;
    const knownIncarnation = this.#incarnations.get(from);
    return knownIncarnation === undefined || knownIncarnation === incarnation;
  }

  #isOurDistrict({ district, from }: ReceivedMessage & { district: unknown }): boolean {
    const { node, keyed, rejections } = this.#options;
    if (district === node.district) return true;
    // If authentication is disabled, several districts may share a network. If it is enabled, an
    // authentic message from another district means that the other district uses the same key.
    const detail = () => `the message belongs to district ${JSON.stringify(district)}`;
    if (keyed) rejections.add({ why: 'another district', source: from, detail });
    return false;
  }

  /**
   * Returns true if a message comes from a duplicate node: another process with the same node id.
   * Returns false for an echo of this node's own message.
   */
  #isDuplicateId(message: ReceivedMessage): boolean {
    const { node } = this.#options;
    if (!isChallengeOrProof(message) && !DUPLICATE_ID_MESSAGES.has(message.type)) return false;
    // A node that runs on a cloned disk has the same store id as the original, so compare the
    // incarnations too.
    const isOtherStore = 'store' in message && message.store !== node.store;
    return message.incarnation !== node.incarnation || isOtherStore;
  }

  #isRightSender(message: ReceivedMessage, { holder }: Authorship): boolean {
    const records = this.#options.keyed?.seal.records;
    if (!holder || !records) return true;
    const problem = findSenderViolation(this.#options.protocol.senders, message, holder, (id) =>
      records.isBoard(id),
    );
    if (problem === undefined) return true;
    this.#options.rejections.add({
      why: 'wrong sender',
      source: holder.name,
      detail: () => problem,
    });
    return false;
  }

  #exceedsRate({ from, type }: ReceivedMessage): boolean {
    if (this.#rateLimit.allows(from, type)) return false;
    const detail = () => `${from} exceeded the rate limit: dropped one ${type}`;
    this.#options.rejections.add({ why: 'too many', source: from, detail });
    return true;
  }

  /**
   * Returns true, and logs a rejection, if a message's terms or log index are implausibly far
   * ahead.
   */
  #isTooFarAhead(message: ReceivedMessage): boolean {
    const { rejections } = this.#options;
    const { from: source, type } = message;
    if ('term' in message) {
      const term = message.term as number;
      const latest = latestTermOf(message);
      if (latest > term) {
        const detail = () => `${type} in term ${term} refers to a log entry in term ${latest}`;
        rejections.add({ why: 'term ahead', source, detail });
        return true;
      }
      if (!this.#termBound.allows(term)) {
        const detail = () => `${type} has term ${term}, more than ${TERM_STEP_MAX} ahead`;
        rejections.add({ why: 'term ahead', source, detail });
        return true;
      }
    }
    const index = logIndexOf(message);
    if (index <= INDEX_STEP_MAX || this.#isPlausibleIndex(index)) return false;
    const detail = () => `${type} refers to log index ${index}, more than ${INDEX_STEP_MAX} ahead`;
    rejections.add({ why: 'entry ahead', source, detail });
    return true;
  }

  /**
   * Checks that a received log index is not implausibly far ahead of the node's own log. Reading
   * the node's last index is slow, so this check runs only for large indices.
   */
  #isPlausibleIndex(index: number): boolean {
    this.#indexBound.advanceTo(this.#options.getLastLogIndex());
    return this.#indexBound.allows(index);
  }

  /**
   * Checks the sender's permissions. If operators have their own key, some commands require that
   * key.
   */
  #isPermitted(message: ReceivedMessage, author: Authorship): boolean {
    const { by, limits, holder } = author;
    const { keyed, rejections, wallMs = Date.now } = this.#options;
    if ((by === 'operator' && !limits) || !keyed) return true;
    if (!holder && !keyed.seal.hasOperators) return true;
    const denialReason = findDenialReason(this.#options.protocol.senders, message, author, wallMs);
    if (denialReason === undefined) return true;
    rejections.add({ why: 'no operator', source: message.from, detail: () => denialReason });
    return false;
  }
}
