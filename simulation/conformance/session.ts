/**
 * The state of one conformance run: the fake cluster, the messages of the node under test, the
 * reference node, and the verdicts. Scripts send their messages here, and wait here for answers.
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
  /** All messages of the node. */
  readonly received: ReceivedMessage[] = [];
  reference: ReferenceNode | undefined;
  /** Why connections to the node were lost. */
  readonly connectionLosses: string[] = [];
  /** The number of fences in a row that the node did not answer. */
  unanswered = 0;
  /**
   * The node's answer to the last fence. It proves that the node had received everything sent
   * before.
   */
  fence = { counter: 0, at: 0 };
  readonly options: SessionOptions;
  readonly #monitor: Monitor;
  readonly #runner: ScriptRunner;
  /** The time of the node's last heartbeat, and the longest time between two. In milliseconds. */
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
    if (!this.recorder.subject) throw new Error('nobody is tried yet');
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
          // Both peers receive a message to all, so only the first records it.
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
   * Sends a message to the node and to the reference node. Returns what the node should send in
   * answer.
   */
  ask(peer: FakePeer, message: Message, via: 'all' | 'one' = 'all'): Send[] {
    this.send(peer, message, via);
    if (!this.reference) return [];
    const expected = this.reference.receive(message, peer);
    this.#monitor.noteReference(this.reference);
    // Heartbeats name no index beyond what was sent. Otherwise each would make the node request the
    // rest.
    this.cluster.sent = this.reference.status.index;
    return expected;
  }

  /** Sends a message to the node alone. */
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

  /** The longest time between two heartbeats, of the peers or of the node. In milliseconds. */
  get pauseMs(): number {
    return Math.max(this.cluster.pauseMs, this.#longestPauseMs);
  }

  /**
   * Whether heartbeats were sent or read so late that a node may have lost its leader because of
   * it.
   */
  get isBusy(): boolean {
    const { beatMs, acceptablePauseMs } = this.cluster.timing;
    return this.pauseMs > beatMs + acceptablePauseMs / 2;
  }

  /** Whether the node sent this message after it had received everything before the last fence. */
  isAfterFence({ counter, message: { at } }: ReceivedMessage): boolean {
    const { fence, cluster } = this;
    // If the node's counter does not grow, a message that arrives much later still counts as later.
    return counter > fence.counter || at > fence.at + cluster.timing.beatMs;
  }

  /** Starts the reference node. Call it when the node has joined the cluster. */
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
   * If the node has lost its leader although heartbeats were sent, the reference node has to lose
   * it too. Otherwise the two could no longer be compared.
   */
  #compareLeader(leader: string | undefined): void {
    const { reference, cluster } = this;
    const known = reference?.status.leader ?? null;
    if (!reference || known === null || cluster.isHeld || cluster.isLeaderSilent) return;
    if (leader !== undefined) {
      this.verdicts.check('keeps', leader === known, () => `it follows ${leader}, not ${known}`);
      return;
    }
    const detail = () => `it beats without a leader, though ${known} beats`;
    if (!this.isBusy) this.verdicts.check('keeps', false, detail);
    reference.applyFact({ type: 'detector.suspected', peer: known, reason: 'lost', phi: 8 });
  }
}
