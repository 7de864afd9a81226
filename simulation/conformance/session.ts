/**
 * The state of one conformance run: the fake cluster, the messages received from the node under
 * test, the reference node and the results. Test scripts use the session to send messages and to
 * wait for responses.
 */
import type { Message, Send } from '../../protocol/cluster/event.ts';
import type { Address, Transport } from '../../transport/transport.ts';
import { FakeCluster, type FakeClusterOptions } from './fake-cluster.ts';
import type { FakePeer, Override } from './fake-peer.ts';
import { Monitor } from './monitor.ts';
import { isOfType, type ReceivedMessage, Recorder, type Subject } from './recorder.ts';
import { ReferenceNode } from './reference-node.ts';
import { type Script, ScriptRunner } from './script-runner.ts';
import { Verdicts } from './verdicts.ts';

export interface SessionOptions extends FakeClusterOptions {
  readonly transports: readonly [Transport, Transport];
  readonly target: Address;
}

export class Session {
  readonly verdicts = new Verdicts();
  readonly cluster: FakeCluster;
  readonly recorder: Recorder;
  /** All messages received from the node under test. */
  readonly received: ReceivedMessage[] = [];
  reference: ReferenceNode | undefined;
  /** The reason for each lost connection to the node under test. */
  readonly connectionLosses: string[] = [];
  /** Number of consecutive barrier probes that the node did not answer. */
  unanswered = 0;
  /**
   * Counter and arrival time of the node's response to the last barrier probe. That response proves
   * that the node had received all earlier messages.
   */
  fence = { counter: 0, at: 0 };
  readonly options: SessionOptions;
  readonly #monitor: Monitor;
  readonly #runner: ScriptRunner;
  /**
   * Arrival time of the node's last heartbeat, and the longest interval between two of its
   * heartbeats.
   */
  #lastBeatMs: number | undefined;
  #longestPauseMs = 0;

  constructor(options: SessionOptions) {
    this.options = options;
    const { clock, wall, district, target } = options;
    this.cluster = new FakeCluster(options);
    this.#runner = new ScriptRunner(clock);
    this.#monitor = new Monitor({ verdicts: this.verdicts, wall });
    this.recorder = new Recorder({
      target,
      district: district.name,
      group: this.cluster.name,
      isFakePeer: (id) => this.cluster.peers.some((peer) => peer.id === id),
      now: clock.now,
      received: (message) => this.#receive(message),
      malformed: (why) => this.verdicts.check('form', false, () => why),
    });
  }

  get subject(): Subject {
    if (!this.recorder.subject) throw new Error('the node under test has not announced itself yet');
    return this.recorder.subject;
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
        (to, why) => {
          if (to.host === target.host && to.port === target.port) this.connectionLosses.push(why);
        },
      );
    }
    const ask = (peer: FakePeer, message: Message) => {
      if (message.type === 'membership.announce') this.send(peer, message, 'all');
      else this.ask(peer, message);
    };
    this.cluster.start(ask, () => this.#runner.check());
  }

  play(script: Script): Promise<void> {
    return this.#runner.play(script);
  }

  async close(): Promise<void> {
    this.#monitor.finish();
    await this.cluster.end();
  }

  until(ms: number, is: () => boolean): Script<boolean> {
    return this.#runner.until(ms, is);
  }

  pause(ms: number): Script {
    return this.#runner.pause(ms);
  }

  /**
   * Sends a message to both the node under test and the reference node. Returns the reference
   * node's responses.
   */
  ask(peer: FakePeer, message: Message, via: 'all' | 'one' = 'all'): Send[] {
    this.send(peer, message, via);
    if (!this.reference) return [];
    const expected = this.reference.receive(message, peer);
    this.#monitor.noteReference(this.reference);
    // Limit the index in heartbeats to the entries already sent. Otherwise every heartbeat would
    // make the node request the missing entries.
    this.cluster.sent = this.reference.status.index;
    return expected;
  }

  /** Sends a message to the node under test, but not to the reference node. */
  send(
    peer: FakePeer,
    message: Message,
    via: 'all' | 'one' = 'one',
    override: Override = {},
  ): void {
    this.sendBytes(peer, peer.bytesOf(message, override), via);
  }

  sendBytes(peer: FakePeer, bytes: Uint8Array, via: 'all' | 'one' = 'one'): void {
    if (via === 'all') peer.sendAll(bytes);
    else peer.sendOne(this.options.target, bytes);
  }

  /**
   * The longest interval between two heartbeats, whether from a fake peer or from the node under
   * test.
   */
  get pauseMs(): number {
    return Math.max(this.cluster.pauseMs, this.#longestPauseMs);
  }

  /**
   * True if the host delayed heartbeats for so long that the node may have considered its leader
   * lost.
   */
  get isBusy(): boolean {
    const { beatMs, acceptablePauseMs } = this.cluster.timing;
    return this.pauseMs > beatMs + acceptablePauseMs / 2;
  }

  /** True if the node sent the message after its response to the last barrier probe. */
  isAfterFence({ counter, message: { at } }: ReceivedMessage): boolean {
    const { fence, cluster } = this;
    // Fall back to the arrival time in case the node's counter does not increase as required.
    return counter > fence.counter || at > fence.at + cluster.timing.beatMs;
  }

  /** Starts the reference node. Must be called once the node under test has joined the cluster. */
  startReference(): void {
    const { id, store } = this.subject;
    const { timing, name: group, peers } = this.cluster;
    this.reference = new ReferenceNode({ id, store, timing, group });
    for (const { id: peer, incarnation, store: kept, address } of peers) {
      const life = { peer, peerIncarnation: incarnation, store: kept };
      this.reference.applyFact({ type: 'membership.joined', ...life, ...address });
    }
  }

  #receive(received: ReceivedMessage): void {
    this.received.push(received);
    this.#monitor.inspect(received, this.subject, this.reference);
    if (!isOfType(received, 'detector.beat')) return;
    const { at, leader } = received.message;
    if (this.#lastBeatMs !== undefined)
      this.#longestPauseMs = Math.max(this.#longestPauseMs, at - this.#lastBeatMs);
    this.#lastBeatMs = at;
    if (this.isAfterFence(received)) this.#compareLeader(leader);
  }

  /**
   * Checks that the node follows the same leader as the reference node. If the node has lost its
   * leader despite regular heartbeats, the reference node is made to lose it too, so that the two
   * stay comparable.
   */
  #compareLeader(leader: string | undefined): void {
    const { reference, cluster } = this;
    const known = reference?.status.leader ?? null;
    if (!reference || known === null || cluster.isHeld || cluster.isLeaderSilent) return;
    if (leader !== undefined) {
      this.verdicts.check(
        'keeps',
        leader === known,
        () => `the node follows ${leader} instead of ${known}`,
      );
      return;
    }
    const detail = () => `the node reports no leader although ${known} is sending heartbeats`;
    if (!this.isBusy) this.verdicts.check('keeps', false, detail);
    reference.applyFact({ type: 'detector.suspected', peer: known, reason: 'lost', phi: 8 });
  }
}
