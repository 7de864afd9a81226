/**
 * Simulates a TCP connection between two ports of an in-memory network: frames arrive in order and
 * without loss, and the failure modes match TCP. A closed port refuses the connection, a dead peer
 * resets it, and a cut link delays all frames until the link is restored or a timeout expires.
 *
 * Ordering needs no clock: each frame has a timer, and whichever timer fires delivers the frame at
 * the head of the queue. Acknowledgements take time only on a narrow link.
 */
import { computeTransferMs, DROPPABLE_QUEUE_BYTES_MAX, QUEUE_BYTES_MAX } from '../limits.ts';
import type { Address, Loss } from '../transport.ts';
import type { Host, MemoryLinks, Receiver } from './memory-links.ts';

export interface MemoryConnectionOptions {
  readonly links: MemoryLinks;
  readonly from: Host;
  readonly to: Address;
  /** The destination host, or undefined if no host has the address `to`. */
  readonly peer: Host | undefined;
  /**
   * Called once when the connection fails or closes, possibly during `send`. Frames sent afterwards
   * are not delivered.
   */
  onClose(reason: Loss): void;
}

export class MemoryConnection {
  readonly #options: MemoryConnectionOptions;
  readonly #frames: Uint8Array[] = [];
  #framesBytes = 0;
  /** The number of queued frames whose simulated latency has elapsed. */
  #dueCount = 0;
  /**
   * The message handler of the port that accepted this simulated connection. If the host later
   * opens a new port, that port receives nothing from this connection.
   */
  #receiver: Receiver | undefined;
  #state: 'connecting' | 'established' | 'ended' = 'connecting';
  /**
   * The reason why frames cannot be delivered although their latency has elapsed: a lost packet is
   * being retransmitted, or the link is cut.
   */
  #blockedBy: 'loss' | 'cut' | undefined;
  /**
   * Number of times that the simulated link has been repaired. A timeout is ignored if it was
   * started before the latest repair.
   */
  #repairs = 0;
  #hasTimeout = false;
  /** The number of delivered frames whose acknowledgement is still crossing a narrow link. */
  #acksInFlight = 0;
  #acksReceived = 0;

  constructor(options: MemoryConnectionOptions) {
    this.#options = options;
    const { links } = options;
    links.later(this.#handshake, links.latencyMs() + links.latencyMs());
  }

  send(bytes: Uint8Array, isDroppable = false) {
    if (isDroppable && this.#framesBytes + bytes.length >= DROPPABLE_QUEUE_BYTES_MAX) return;
    if (this.#framesBytes + bytes.length >= QUEUE_BYTES_MAX) return this.#end('overflow');
    this.#frames.push(bytes);
    this.#framesBytes += bytes.length;
    if (this.#state === 'established') this.#sendFrame(bytes);
  }

  get unacknowledged(): number {
    return this.#frames.length + this.#acksInFlight;
  }

  /**
   * Handles a crash of the sending process. Frames that its kernel has already sent are still
   * delivered.
   */
  handleSenderCrash() {
    if (this.#state === 'connecting') this.#end('reset');
  }

  /**
   * Handles the closing of the peer's port. The peer's host sends a reset if the link allows it.
   */
  handlePeerClose() {
    // If the connection is not established yet, its simulated handshake will fail later with a
    // connection-refused error.
    if (this.#state !== 'established') return;
    const { links } = this.#options;
    const receiveReset = () => {
      if (this.#canPeerReply()) this.#end('reset');
    };
    links.later(receiveReset, links.latencyMs());
  }

  /**
   * Called whenever any link in the simulated network is restored. If this connection's link works
   * again, the blocked frames are retransmitted.
   */
  handleLinkRepair() {
    if (!this.#canReachPeer() || !this.#canPeerReply()) return;
    this.#repairs += 1;
    this.#hasTimeout = false;
    if (this.#blockedBy !== 'cut') return;
    const { links } = this.#options;
    links.later(this.#resume, links.faults.retransmitMs);
  }

  readonly #handshake = () => {
    if (this.#state !== 'connecting') return;
    if (!this.#canReachPeer() || !this.#canPeerReply()) return this.#block();
    const { peer, to } = this.#options;
    this.#receiver = peer?.address.port === to.port ? peer.receiver : undefined;
    if (!this.#receiver) return this.#end('refused');
    this.#state = 'established';
    for (const frame of this.#frames) this.#sendFrame(frame);
  };

  #sendFrame(frame: Uint8Array) {
    const { links, from, peer } = this.#options;
    const propagate = () =>
      links.later(this.#arrive, links.latencyMs() + links.delayMs(from, peer));
    if (!peer || !links.isNarrow(from, peer)) return void propagate();
    links.transmit(from, peer, frame.length, propagate);
    if (this.#acksInFlight === 0 && frame === this.#frames[0]) this.#startAckTimeout();
  }

  #acknowledge() {
    const { links, from, peer } = this.#options;
    if (!peer || !links.isNarrow(from, peer)) {
      this.#acksReceived += 1;
      return;
    }
    const receive = () => {
      this.#acksInFlight -= 1;
      this.#acksReceived += 1;
      if (this.unacknowledged > 0) this.#startAckTimeout();
    };
    this.#acksInFlight += 1;
    links.transmit(peer, from, 1, () =>
      links.later(receive, links.latencyMs() + links.delayMs(peer, from)),
    );
  }

  /** Like a real connection, this one fails if a queue delays its next acknowledgement too long. */
  #startAckTimeout() {
    const { links } = this.#options;
    const acksAtStart = this.#acksReceived;
    const onTimeout = () => {
      if (acksAtStart === this.#acksReceived) this.#end('unreachable');
    };
    const transferMs = computeTransferMs(this.#frames[0]?.length ?? 0);
    links.later(onTimeout, links.faults.unreachableMs + transferMs);
  }

  readonly #arrive = () => {
    this.#dueCount += 1;
    if (this.#blockedBy) return;
    const { links } = this.#options;
    if (!links.chance(links.faults.lossRatio)) return this.#deliver();
    this.#blockedBy = 'loss';
    links.later(this.#resume, links.faults.retransmitMs);
  };

  readonly #resume = () => {
    this.#blockedBy = undefined;
    if (this.#state === 'connecting') this.#handshake();
    else this.#deliver();
  };

  #deliver() {
    const { from, peer } = this.#options;
    while (this.#dueCount > 0 && this.#state === 'established') {
      if (!this.#canReachPeer()) return this.#block();
      if (peer?.receiver !== this.#receiver) {
        if (this.#canPeerReply()) this.#end('reset');
        else this.#startTimeout();
        return;
      }
      this.#dueCount -= 1;
      const frame = this.#frames.shift()!;
      this.#framesBytes -= frame.length;
      this.#acknowledge();
      this.#receiver?.heard(frame, from.unicastOrigin);
      // The frame was delivered, but the return link is cut, so its acknowledgement is lost.
      if (!this.#canPeerReply()) this.#startTimeout();
    }
  }

  #block() {
    const { links, from, peer } = this.#options;
    if (peer && links.rejects(from, peer)) {
      return this.#end(this.#state === 'connecting' ? 'refused' : 'reset');
    }
    this.#blockedBy = 'cut';
    this.#startTimeout();
  }

  /**
   * Starts the timeout after which the peer is reported as unreachable, unless the link is repaired
   * first.
   */
  #startTimeout() {
    if (this.#hasTimeout) return;
    this.#hasTimeout = true;
    const { links } = this.#options;
    const repairsAtStart = this.#repairs;
    const onTimeout = () => {
      if (repairsAtStart === this.#repairs) this.#end('unreachable');
    };
    links.later(onTimeout, links.faults.unreachableMs);
  }

  #canReachPeer(): boolean {
    const { links, from, peer } = this.#options;
    return peer !== undefined && links.carries(from, peer, 'tcp');
  }

  #canPeerReply(): boolean {
    const { links, from, peer } = this.#options;
    return peer !== undefined && links.reaches(peer, from);
  }

  #end(reason: Loss) {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#frames.length = 0;
    this.#framesBytes = 0;
    this.#options.onClose(reason);
  }
}
