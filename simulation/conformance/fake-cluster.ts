/**
 * The fake cluster that the node under test joins. It consists of two fake peers, which send
 * announcements and heartbeats like real members, and holds the leader's log and the current term.
 * The cluster keeps running while test scripts wait.
 */

import type { Clock } from '../../actors/bus/clock.ts';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { REQUIRED_FEATURES } from '../../protocol/cluster/required-features.ts';
import { type Contract, contractDigest } from '../../protocol/cluster/timing.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { FakePeer } from './fake-peer.ts';
import { LeaderLog } from './leader-log.ts';

export interface FakeClusterOptions {
  readonly clock: Clock;
  /** Returns the Unix time in milliseconds. */
  readonly wall: () => number;
  readonly district: { readonly name: string; readonly contract: Contract };
  readonly seal?: MessageAuthenticator | undefined;
}

/** Interval at which the cluster checks for announcements and heartbeats that are due. */
const TICK_MS = 40;
/** Interval between the announcements of a fake peer. */
const ANNOUNCE_INTERVAL_MS = 500;
/** Maximum time for which heartbeats are paused while a test waits for a response. */
const HEARTBEAT_PAUSE_MAX_MS = 150;

export class FakeCluster {
  readonly name: string;
  readonly peers: readonly [FakePeer, FakePeer];
  readonly log: LeaderLog;
  /** The leader and the term that the fake peers announce. */
  leader: FakePeer | null;
  term = 1;
  /**
   * The last log index that the leader reports in its heartbeats. It never exceeds the index of the
   * last entry sent.
   */
  sentIndex = 0;
  /** The longest observed interval between two heartbeats of a fake peer. */
  longestHeartbeatGapMs = 0;
  #isLeaderSilent = false;
  #pausedAtMs: number | undefined;
  /**
   * Heartbeats resume if a response is late, and may then overtake the request on another socket.
   * They must not announce its entries, or a correct node would request them.
   */
  #indexAtPause = Number.POSITIVE_INFINITY;
  #lastHeartbeatMs: number | undefined;
  #lastAnnouncementMs = Number.NEGATIVE_INFINITY;
  #timer: unknown;
  #send: (peer: FakePeer, message: Message) => void = () => {};
  readonly #options: FakeClusterOptions;

  constructor(options: FakeClusterOptions) {
    this.#options = options;
    const { clock, wall, district, seal } = options;
    const incarnation = Math.floor(wall());
    const suffix = incarnation.toString(36);
    this.name = `1.3.conform.${suffix}`;
    const common = { incarnation, group: this.name, district: district.name, clock, wall, seal };
    const peer = (letter: string) =>
      new FakePeer({ id: `conform-${letter}-${suffix}`, store: `${letter}-${suffix}`, ...common });
    this.peers = [peer('a'), peer('b')];
    this.leader = this.peers[0];
    const voters = this.peers.map(({ id: node, store }) => ({ node, store }));
    const members = voters.map((voter) => ({ ...voter, links: [] }));
    this.log = new LeaderLog({ index: 3, term: 1, state: { voters, members } });
  }

  get timing() {
    return this.#options.district.contract.timing;
  }

  /**
   * Sends announcements and heartbeats until `stop` is called. `send` multicasts a message, and
   * `onTick` is called after each tick.
   */
  start(send: (peer: FakePeer, message: Message) => void, onTick: () => void): void {
    this.#send = send;
    const tick = () => {
      this.#tick();
      this.#timer = this.#options.clock.setTimeout(tick, TICK_MS);
      onTick();
    };
    tick();
  }

  async stop(): Promise<void> {
    this.#options.clock.clearTimeout(this.#timer);
    for (const peer of this.peers) await peer.close();
  }

  /**
   * Pauses or resumes the fake peers' heartbeats. A test pauses them while it waits for a response.
   * Overdue heartbeats are sent as soon as the pause ends, because the next request may start
   * another pause.
   */
  setHeartbeatsPaused(isPaused: boolean): void {
    this.#pausedAtMs = isPaused ? this.#options.clock.now() : undefined;
    this.#indexAtPause = isPaused ? this.sentIndex : Number.POSITIVE_INFINITY;
    if (!isPaused) this.#tick();
  }

  get areHeartbeatsPaused(): boolean {
    return this.#pausedAtMs !== undefined;
  }

  /** The time since the fake peers last sent their heartbeats. */
  get heartbeatAgeMs(): number {
    return this.#options.clock.now() - (this.#lastHeartbeatMs ?? Number.NEGATIVE_INFINITY);
  }

  /** While true, the leader sends no heartbeats, which simulates a leader failure. */
  set isLeaderSilent(isSilent: boolean) {
    this.#isLeaderSilent = isSilent;
    this.#lastHeartbeatMs = undefined;
  }

  get isLeaderSilent(): boolean {
    return this.#isLeaderSilent;
  }

  createHeartbeat({ store }: FakePeer): Message {
    const hasLeader = this.leader !== null && !this.#isLeaderSilent;
    const index = Math.min(this.sentIndex, this.#indexAtPause);
    return {
      type: 'detector.beat',
      term: this.term,
      ...(hasLeader && { leader: this.leader?.id ?? '' }),
      store,
      index,
      commit: Math.min(index, this.log.commit),
    };
  }

  createAnnouncement({ store, address }: FakePeer, asks: boolean): Message {
    const { name: district, contract } = this.#options.district;
    return {
      type: 'membership.announce',
      district,
      ...address,
      store,
      phase: 'member',
      asks,
      versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
      features: [...REQUIRED_FEATURES],
      contract: contractDigest(contract),
      ...(this.leader && { leader: this.leader.id }),
      term: this.term,
    };
  }

  #tick(): void {
    const now = this.#options.clock.now();
    if (now - this.#lastAnnouncementMs >= ANNOUNCE_INTERVAL_MS) {
      this.#lastAnnouncementMs = now;
      for (const peer of this.peers) this.#send(peer, this.createAnnouncement(peer, false));
    }
    const isPaused =
      this.#pausedAtMs !== undefined && now - this.#pausedAtMs < HEARTBEAT_PAUSE_MAX_MS;
    const elapsedMs = this.heartbeatAgeMs;
    if (isPaused || elapsedMs < this.timing.beatMs) return;
    if (this.#lastHeartbeatMs !== undefined)
      this.longestHeartbeatGapMs = Math.max(this.longestHeartbeatGapMs, elapsedMs);
    this.#lastHeartbeatMs = now;
    for (const peer of this.peers) {
      if (peer !== this.leader || !this.#isLeaderSilent)
        this.#send(peer, this.createHeartbeat(peer));
    }
  }
}
