/** Stores the latest status messages received from each node, for `greenwave status`. */

import { isOutdatedNode } from '../../../protocol/cluster/required-features.ts';
import type { InboundMessage, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { Arrivals } from './arrivals.ts';

/**
 * Maximum number of nodes to track. Further node ids are ignored, because without authentication
 * any host could send an unlimited number of ids.
 */
const NODES_MAX = 2_000;

export const remember = <V>(map: Map<string, V>, node: string, value: V): void => {
  if (map.size < NODES_MAX || map.has(node)) map.set(node, value);
};

export interface ReceivedStatus {
  announce?: InboundMessageOf<'membership.announce'>;
  beat?: InboundMessageOf<'detector.beat'>;
  lastAt: number;
  readonly intervalsMs: number[];
}

/** A follower's last heartbeat to all may be older than its announcement. */
export const selectLatest = ({ announce, beat }: ReceivedStatus) =>
  beat && (!announce || beat.at >= announce.at) ? beat : announce;

export class ReceivedStatuses {
  readonly nodes = new Map<string, ReceivedStatus>();
  /** The latest alarm report of each node. */
  readonly alarms = new Map<string, InboundMessageOf<'node.alarms'>>();
  /** The latest signal forecast of each node. Its times are relative to the message's arrival. */
  readonly forecasts = new Map<string, InboundMessageOf<'node.forecast'>>();
  readonly arrivals = new Arrivals();

  /** How far each node's clock is ahead of this computer's. */
  readonly clockOffsetsMs = new Map<string, number>();

  /** Lists the nodes of a district that owe an alarm report. An outdated node may send none. */
  listUnreported(district: string): string[] {
    return [...this.nodes].flatMap(([node, { announce }]) =>
      announce?.district === district && !isOutdatedNode(announce) && !this.alarms.has(node)
        ? node
        : [],
    );
  }

  /** `timestampS` is the time in the message header, if the message came directly from the node. */
  record(message: InboundMessage, timestampS?: number): void {
    this.arrivals.record(message, message.at);
    if (timestampS !== undefined && this.nodes.has(message.from)) {
      this.clockOffsetsMs.set(message.from, timestampS * 1000 - Date.now());
    }
    if (message.type === 'node.alarms') remember(this.alarms, message.from, message);
    if (message.type === 'node.forecast') remember(this.forecasts, message.from, message);
    if (message.type !== 'detector.beat' && message.type !== 'membership.announce') return;
    if (message.type === 'membership.announce' && message.phase === 'observer') return;
    const { from, at } = message;
    const status = this.nodes.get(from) ?? { lastAt: at, intervalsMs: [] };
    if (message.type === 'membership.announce') status.announce = message;
    else {
      if (status.beat) status.intervalsMs.push(at - status.lastAt);
      status.beat = message;
      status.lastAt = at;
    }
    remember(this.nodes, from, status);
  }
}
