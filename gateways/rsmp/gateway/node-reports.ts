/**
 * Tracks what the nodes of one intersection report about themselves. These reports need no leader
 * and no access to the cabinet, so they are the site's source when the other sources are missing.
 */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { findWait, type NodeWait } from '../../../protocol/district/status/startup-status.ts';

/** A node counts as unreachable after this time without a message: three status requests. */
export const CONTACT_TIMEOUT_MS = 30_000;
/** A district that is starting needs some time for its first election. */
const LEADERLESS_AFTER_MS = 5_000;

interface Report {
  receivedMs: number;
  lamps?: Lamps;
  orders?: readonly Order[];
  waits?: readonly NodeWait[];
  /** The time since which the node has named no leader. */
  leaderlessSinceMs?: number | undefined;
}

export class NodeReports {
  readonly #nodes: readonly string[];
  readonly #now: () => number;
  readonly #startedMs: number;
  readonly #reports = new Map<string, Report>();

  /** `now` returns monotonic time in milliseconds. */
  constructor(nodes: readonly string[], now: () => number) {
    this.#nodes = nodes;
    this.#now = now;
    this.#startedMs = now();
  }

  record(message: InboundMessage): void {
    if (!this.#nodes.includes(message.from)) return;
    const receivedMs = this.#now();
    const previous = this.#reports.get(message.from);
    const report: Report = previous && this.#isCurrent(previous) ? previous : { receivedMs };
    report.receivedMs = receivedMs;
    this.#reports.set(message.from, report);
    if (message.type === 'node.alarms') {
      report.orders = message.orders ?? [];
      report.waits = findWait(message.from, message.startup);
      if (message.lamps) report.lamps = message.lamps;
    } else if (message.type === 'detector.beat' || message.type === 'membership.announce') {
      report.leaderlessSinceMs =
        message.leader === undefined ? (report.leaderlessSinceMs ?? receivedMs) : undefined;
    }
  }

  /** True once every node has reported its alarms. */
  get isComplete(): boolean {
    return this.#nodes.every((node) => this.#reports.get(node)?.orders !== undefined);
  }

  get isInContact(): boolean {
    return this.#current().length > 0;
  }

  /** True if no node has responded for a long time. False while the gateway is starting. */
  get isContactLost(): boolean {
    return !this.isInContact && this.#now() - this.#startedMs > CONTACT_TIMEOUT_MS;
  }

  get isLeaderless(): boolean {
    const now = this.#now();
    return this.#current().some(
      ({ leaderlessSinceMs = now }) => now - leaderlessSinceMs > LEADERLESS_AFTER_MS,
    );
  }

  /** The lamp states at the last status request. They are too old to be reported individually. */
  get lamps(): Lamps {
    return Object.assign({}, ...this.#current().map(({ lamps }) => lamps));
  }

  get orders(): readonly Order[] | undefined {
    return this.#current().find(({ orders }) => orders)?.orders;
  }

  /** The nodes that run, but wait at start-up. */
  get waits(): NodeWait[] {
    return this.#current().flatMap(({ waits = [] }) => waits);
  }

  #current(): Report[] {
    return [...this.#reports.values()].filter((report) => this.#isCurrent(report));
  }

  #isCurrent({ receivedMs }: Report): boolean {
    return this.#now() - receivedMs <= CONTACT_TIMEOUT_MS;
  }
}
