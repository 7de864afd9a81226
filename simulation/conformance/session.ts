/**
 * The state of one conformance run: the fake cluster, the messages received from the node under
 * test, the reference node and the results. Test scripts use the session to send messages and to
 * wait for responses.
 */
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Send } from '../../protocol/district/events/requests.ts';
import type { Address, Loss, Transport } from '../../transport/transport.ts';
import { FakeCluster, type FakeClusterOptions } from './fake-cluster.ts';
import type { FakePeer, MessageOverride } from './fake-peer.ts';
import { Monitor } from './monitor.ts';
import { isOfType, type NodeUnderTest, type ReceivedMessage, Recorder } from './recorder.ts';
import { ReferenceNode } from './reference-node.ts';
import { RequirementResults } from './requirement-results.ts';
import { type Script, ScriptRunner } from './script-runner.ts';

export interface SessionOptions extends FakeClusterOptions {
  readonly transports: readonly [Transport, Transport];
  readonly target: Address;
}

export class Session {
  readonly results = new RequirementResults();
  readonly cluster: FakeCluster;
  readonly recorder: Recorder;
  /** All messages received from the node under test. */
  readonly received: ReceivedMessage[] = [];
  reference: ReferenceNode | undefined;
  /** The reason for each lost connection to the node under test. */
  readonly connectionLosses: Loss[] = [];
  /**
   * The message counter and arrival time of the node's response to the most recent synchronisation
   * probe. That response proves that the node had received all earlier messages.
   */
  lastBarrier = { counter: 0, at: 0 };
  readonly options: SessionOptions;
  readonly #monitor: Monitor;
  readonly #runner: ScriptRunner;
  /**
   * Arrival time of the node's last heartbeat, and the longest interval between two of its
   * heartbeats.
   */
  #lastHeartbeatMs: number | undefined;
  #longestHeartbeatGapMs = 0;

  constructor(options: SessionOptions) {
    this.options = options;
    const { clock, wall, district, target } = options;
    this.cluster = new FakeCluster(options);
    this.#runner = new ScriptRunner(clock);
    this.#monitor = new Monitor({ results: this.results, wall });
    this.recorder = new Recorder({
      target,
      district: district.name,
      group: this.cluster.name,
      isFakePeer: (id) => this.cluster.peers.some((peer) => peer.id === id),
      now: clock.now,
      // Each message shows that the node was still running during the checks before it.
      onMessage: (message) => {
        this.#receive(message);
        this.results.checkpoint();
      },
      onMalformed: (reason) => {
        this.results.check('form', false, () => reason);
        this.results.checkpoint();
      },
    });
  }

  get nodeUnderTest(): NodeUnderTest {
    if (!this.recorder.nodeUnderTest)
      throw new Error('the node under test has not announced itself yet');
    return this.recorder.nodeUnderTest;
  }

  get now(): number {
    return this.options.clock.now();
  }

  async open(): Promise<void> {
    const { transports, target } = this.options;
    const [first] = this.cluster.peers;
    for (const [k, peer] of this.cluster.peers.entries()) {
      await peer.open(
        transports[k] as Transport,
        (bytes, origin) => {
          // Both fake peers receive each multicast message, so only the first peer records it.
          if (origin.via === 'one' || peer === first) this.recorder.receive(bytes, origin, peer);
          this.#runner.check();
        },
        (to, reason) => {
          if (to.host === target.host && to.port === target.port)
            this.connectionLosses.push(reason);
        },
      );
    }
    const multicast = (peer: FakePeer, message: Message) => {
      if (message.type === 'membership.announce') this.send(peer, message, 'all');
      else this.sendToBoth(peer, message);
    };
    this.cluster.start(multicast, () => this.#runner.check());
  }

  run(script: Script): Promise<void> {
    return this.#runner.run(script);
  }

  async close(): Promise<void> {
    this.#monitor.finish();
    await this.cluster.stop();
  }

  until(ms: number, isMet: () => boolean): Script<boolean> {
    return this.#runner.until(ms, isMet);
  }

  pause(ms: number): Script {
    return this.#runner.pause(ms);
  }

  /**
   * Sends a message to both the node under test and the reference node. Returns the reference
   * node's responses.
   */
  sendToBoth(peer: FakePeer, message: Message, via: 'all' | 'one' = 'all'): Send[] {
    this.send(peer, message, via);
    if (!this.reference) return [];
    const expected = this.reference.receive(message, peer);
    this.#monitor.updateMatchIndex(this.reference);
    // Heartbeats must not report a log index beyond the entries already sent. Otherwise every
    // heartbeat would make the node request the missing entries.
    this.cluster.sentIndex = this.reference.status.index;
    return expected;
  }

  /** Sends a message to the node under test, but not to the reference node. */
  send(
    peer: FakePeer,
    message: Message,
    via: 'all' | 'one' = 'one',
    override: MessageOverride = {},
  ): void {
    this.sendBytes(peer, peer.encode(message, override), via);
  }

  sendBytes(peer: FakePeer, bytes: Uint8Array, via: 'all' | 'one' = 'one'): void {
    if (via === 'all') peer.sendAll(bytes);
    else peer.sendOne(this.options.target, bytes);
  }

  /**
   * The longest interval between two heartbeats, whether from a fake peer or from the node under
   * test.
   */
  get longestHeartbeatGapMs(): number {
    return Math.max(this.cluster.longestHeartbeatGapMs, this.#longestHeartbeatGapMs);
  }

  /**
   * True if the test host delayed the leader's heartbeats for so long that the node's leader
   * timeout may have expired.
   */
  get isHostBusy(): boolean {
    const { beatMs, acceptablePauseMs } = this.cluster.timing;
    return this.longestHeartbeatGapMs > beatMs + acceptablePauseMs / 2;
  }

  /**
   * True if the node sent this message after it answered the most recent synchronisation probe. The
   * node had then received all messages that were sent before that probe.
   */
  isAfterBarrier({ counter, message: { at } }: ReceivedMessage): boolean {
    const { lastBarrier, cluster } = this;
    // Also compare arrival times, in case a faulty node does not increase its message counter.
    return counter > lastBarrier.counter || at > lastBarrier.at + cluster.timing.beatMs;
  }

  /** Starts the reference node. Must be called once the node under test has joined the cluster. */
  startReference(): void {
    const { id, store } = this.nodeUnderTest;
    const { timing, name: group, peers } = this.cluster;
    this.reference = new ReferenceNode({ id, store, timing, group });
    for (const { id: peer, incarnation, store: peerStore, address } of peers) {
      const identity = { peer, peerIncarnation: incarnation, store: peerStore };
      this.reference.applyLocalEvent({ type: 'membership.joined', ...identity, ...address });
    }
  }

  #receive(received: ReceivedMessage): void {
    this.received.push(received);
    this.#monitor.inspect(received, this.nodeUnderTest, this.reference);
    if (!isOfType(received, 'detector.beat')) return;
    const { at, leader } = received.message;
    if (this.#lastHeartbeatMs !== undefined)
      this.#longestHeartbeatGapMs = Math.max(
        this.#longestHeartbeatGapMs,
        at - this.#lastHeartbeatMs,
      );
    this.#lastHeartbeatMs = at;
    if (this.isAfterBarrier(received)) this.#compareLeader(leader);
  }

  /**
   * Checks that the node follows the same leader as the reference node. If the node's leader
   * timeout expired despite regular heartbeats, the same timeout is injected into the reference
   * node, so that the two stay comparable.
   */
  #compareLeader(leader: string | undefined): void {
    const { reference, cluster } = this;
    const expectedLeader = reference?.status.leader ?? null;
    if (
      !reference ||
      expectedLeader === null ||
      cluster.areHeartbeatsPaused ||
      cluster.isLeaderSilent
    )
      return;
    if (leader !== undefined) {
      this.results.check(
        'keeps',
        leader === expectedLeader,
        () => `the node follows ${leader} instead of ${expectedLeader}`,
      );
      return;
    }
    const detail = () =>
      `the node reports no leader although ${expectedLeader} is sending heartbeats`;
    if (!this.isHostBusy) this.results.check('keeps', false, detail);
    reference.applyLocalEvent({
      type: 'detector.suspected',
      peer: expectedLeader,
      reason: 'lost',
      phi: 8,
    });
  }
}
