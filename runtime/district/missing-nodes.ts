/**
 * Warns the operator when a node is waiting for peers, and lists the peers that it has found and
 * those that are missing. A node cannot distinguish stopped peers from a network partition, and it
 * retries indefinitely, so without this warning it would report nothing.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatList } from '../../protocol/list-text.ts';
import { multicastAdvice } from '../multicast-advice.ts';
import type { NetworkOptions } from '../network-options.ts';

/** Interval between checks of whether the node has found peers and a leader. */
const POLL_INTERVAL_MS = 5_000;
/**
 * How long a node may have no peers before a warning is reported. A normal start takes a few
 * seconds.
 */
const ISOLATED_WARNING_MS = 10_000;
/**
 * How long a node may have peers but no leader before a warning is reported. Elections take longer
 * on a busy host.
 */
const LEADERLESS_WARNING_MS = 30_000;
/** Maximum number of nodes that a warning lists by name. */
const NAMES_MAX = 10;

export interface MissingNodesOptions extends NetworkOptions {
  readonly id: string;
  readonly district: District;
  readonly clock: Clock;
  readonly report: (message: string) => void;
}

export class MissingNodes {
  readonly #options: MissingNodesOptions;
  /** All other nodes in the district file. */
  readonly #others: readonly string[];
  readonly #peers = new Set<string>();
  #leader: string | null = null;
  /**
   * The most recent time at which the node knew of a leader and was not isolated from its peers.
   */
  #lastHealthyMs: number;
  #hasReported = false;
  #isKeyRevoked = false;
  #hasHadPeers = false;
  #timer: unknown;

  constructor(options: MissingNodesOptions) {
    this.#options = options;
    const { id, district, clock } = options;
    this.#others = district.intersections.flatMap(nodesOf).filter((node) => node !== id);
    this.#lastHealthyMs = clock.now();
    this.#arm();
  }

  /** Resets the known peers and leader when a new incarnation of the node starts. */
  reset(): void {
    this.#peers.clear();
    this.#leader = null;
  }

  /** Processes one event of the node. The caller must pass every event to this method. */
  record(event: Emitted): void {
    if (event.type === 'membership.sighted' && event.phase !== 'observer') {
      this.#peers.add(event.peer);
    } else if (event.type === 'membership.joined') this.#peers.add(event.peer);
    else if (event.type === 'membership.left') this.#peers.delete(event.peer);
    else if (event.type === 'election.elected') this.#leader = event.leader;
    else if (event.type === 'election.lost') this.#leader = null;
    else if (event.type === 'wire.keysChanged')
      this.#isKeyRevoked = event.status.isRevoked === true;
    this.#hasHadPeers ||= this.#peers.size > 0;
  }

  close(): void {
    this.#options.clock.clearTimeout(this.#timer);
  }

  #arm(): void {
    this.#timer = this.#options.clock.setTimeout(() => this.#check(), POLL_INTERVAL_MS);
  }

  #check(): void {
    this.#arm();
    const nowMs = this.#options.clock.now();
    const isAlone = this.#peers.size === 0;
    if (this.#leader !== null && !(isAlone && this.#others.length > 0)) {
      this.#lastHealthyMs = nowMs;
      this.#hasReported = false;
      return;
    }
    if (
      this.#hasReported ||
      nowMs - this.#lastHealthyMs < (isAlone ? ISOLATED_WARNING_MS : LEADERLESS_WARNING_MS)
    )
      return;
    this.#hasReported = true;
    this.#report();
  }

  #report(): void {
    const { district, report } = this.#options;
    const missing = this.#others.filter((node) => !this.#peers.has(node));
    const expected =
      district.expect === undefined ? '' : ` of the ${district.expect} expected nodes`;
    const state =
      this.#leader === null
        ? `waiting for a majority${expected}: found ${formatNodeList([...this.#peers])}`
        : 'running alone: found no peers';
    const absent = missing.length === 0 ? '' : `, missing ${formatNodeList(missing)}`;
    const advice = this.#peers.size === 0 ? `. ${this.#explainIsolation()}` : '';
    report(`${state}${absent}${advice}`);
  }

  #explainIsolation(): string {
    const { district, interface: address, peers } = this.#options;
    if (this.#isKeyRevoked) return 'Its key is revoked, so no peer responds.';
    return this.#hasHadPeers && address.startsWith('127.')
      ? 'Check that the other nodes on this host are still running.'
      : multicastAdvice(address, district.discovery, peers);
  }
}

const formatNodeList = (names: readonly string[]): string =>
  formatList(names.toSorted(), NAMES_MAX) || 'no peers';
