/**
 * Collects the status of a node for `greenwave metrics`. Most values are read from the machines on
 * request. Counters that no machine stores (elections, green intervals and bytes transferred) are
 * computed from bus events. The counters persist across incarnations within the same process.
 */

import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { readQuorumStatus } from '../../actors/district/node/roster-view.ts';
import { boundAt, type Estimate } from '../../machines/cluster/consensus/clock-estimate.ts';
import type { Context as Timekeeper } from '../../machines/cluster/consensus/timekeeper.ts';
import type { Context as Detector } from '../../machines/cluster/membership/detector.ts';
import { phiAfter } from '../../machines/cluster/membership/phi-accrual.ts';
import { intervalStatsOf } from '../../machines/cluster/membership/suspicion.ts';
import { readProcessMetrics, TimerLag } from '../../platform/process-metrics.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import { type NodeStatus, RECENT_ALARM_MS } from '../../protocol/host-status.ts';

export class NodeStatusCollector {
  readonly lateness = new TimerLag();
  #sentBytes = 0;
  #receivedBytes = 0;
  #elections = 0;
  #electedTerm = 0;
  #mode: string | undefined;
  #orders: readonly Order[] = [];
  readonly #greens = new Map<string, number>();
  readonly #greenEnds = new Map<string, number>();

  /**
   * Updates the counters. The caller must pass every event on the node's event bus to this method.
   */
  record(event: BusEvent): void {
    if (event.type === 'wire.said') this.#sentBytes += event.bytes;
    else if ('bytes' in event) this.#receivedBytes += event.bytes;
    else if (event.type === 'election.elected') {
      // Count at most one election per term, because the node may emit the event again when it
      // learns of the election from its peers.
      if (event.term !== this.#electedTerm) this.#elections += 1;
      this.#electedTerm = event.term;
    } else if (event.type === 'orders.changed') this.#orders = event.orders;
    else if (event.type === 'phases.changed') {
      this.#mode = event.mode;
      increment(this.#greens, event.mode);
    } else if (event.type === 'phases.terminated') {
      for (const { reason, isWalk } of event.terminations)
        if (!isWalk) increment(this.#greenEnds, reason);
    }
  }

  /** Returns the node's status at time `nowMs`, as measured by the node's clock. */
  of(node: GreenwaveNode, intersection: string | undefined, nowMs: number): NodeStatus {
    const replica = node.getSnapshot('replica')?.context;
    const view = node.getSnapshot('membership')?.context.view ?? [];
    const sensors = node.getSnapshot('arrivals')?.context.sensors ?? [];
    const boundMs = clockBoundMs(node.getSnapshot('timekeeper')?.context, nowMs);
    // The replica remembers a lost leader until the next term.
    const leader = node.getSnapshot('election')?.context.leader ?? null;
    const quorum = readQuorumStatus(node.getSnapshot);
    return {
      type: 'node.status',
      node: node.id,
      process: readProcessMetrics(this.lateness.maxMs(nowMs)),
      ...(intersection !== undefined && { intersection }),
      ...(this.#mode !== undefined && { mode: this.#mode }),
      ...(leader !== null && { leader }),
      term: replica?.term ?? 0,
      commit: replica?.commit ?? 0,
      inView: view.length + 1,
      ...(quorum && { quorum }),
      phi: phiByPeer(node.getSnapshot('detector')?.context, nowMs),
      ...(boundMs !== undefined && { clockBoundMs: boundMs }),
      sensors: sensors.length,
      failedSensors: sensors.filter(({ fault }) => fault !== null).length,
      elections: this.#elections,
      greens: Object.fromEntries(this.#greens),
      greenEnds: Object.fromEntries(this.#greenEnds),
      rejected: countRejections(node),
      sentBytes: this.#sentBytes,
      receivedBytes: this.#receivedBytes,
      alarms: node.alarms.standing(),
      endedAlarms: node.alarms
        .ended()
        .filter(({ untilMs }) => Math.abs(Date.now() - untilMs) < RECENT_ALARM_MS),
      orders: this.#orders.map(({ order, of, untilMs }) => ({
        order,
        ...(of !== undefined && { of }),
        ...(untilMs !== undefined && { untilMs }),
      })),
    };
  }
}

const increment = (counts: Map<string, number>, name: string): void => {
  counts.set(name, (counts.get(name) ?? 0) + 1);
};

const phiByPeer = (detector: Detector | undefined, nowMs: number): Record<string, number> => {
  if (!detector) return {};
  const { peers, timing } = detector;
  return Object.fromEntries(
    Object.entries(peers).map(([peer, watched]) => {
      const phi = phiAfter(nowMs - watched.lastAt, intervalStatsOf(timing, watched));
      return [peer, Math.max(0, Math.round(phi * 100) / 100)];
    }),
  );
};

const clockBoundMs = (timekeeper: Timekeeper | undefined, nowMs: number): number | undefined => {
  const last: Estimate | undefined = timekeeper?.estimates.at(-1);
  return timekeeper && last && boundAt(last, nowMs, timekeeper.timing);
};

const countRejections = (node: GreenwaveNode): Record<string, number> => {
  const sums: Record<string, number> = {};
  for (const { why: reason, count: rejectedCount } of node.rejections())
    sums[reason] = (sums[reason] ?? 0) + rejectedCount;
  return sums;
};
