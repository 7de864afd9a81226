/** Collects the latest news of each node, from which a command judges its effect and its obstacles. */

import { realClock } from '../../../actors/bus/clock.ts';
import type {
  BusEvent,
  FactOf,
  InboundMessageOf,
} from '../../../protocol/district/events/event.ts';
import { type State, stateSchema } from '../../../protocol/district/log/log-commands.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { Arrivals } from './arrivals.ts';
import type { Peer } from './obstacles.ts';
import { remember } from './received-statuses.ts';
import { remedyFor } from './status-listener.ts';

/** Maximum number of rejection reasons in an error message. */
const REASONS_MAX = 5;

export class RejectionReasons {
  /**
   * The reasons why messages were rejected. Only the first reason is kept for each pair of sender
   * and rejection code.
   */
  readonly #reasons = new Map<string, string>();
  /** Set if messages arrive that need another key. */
  remedy: string | undefined;

  record({ code = '', peer, reason }: Omit<FactOf<'wire.refused'>, 'at'>): void {
    const key = `${peer} ${code}`;
    this.remedy ??= remedyFor(code);
    if (this.#reasons.size < REASONS_MAX && !this.#reasons.has(key))
      this.#reasons.set(key, `; rejected a message from ${peer}: ${reason}`);
  }

  /**
   * Formats the reasons why messages were rejected, for use in an error message. Returns an empty
   * string if there are none. If one reason has a `remedy`, all are omitted, because the others
   * are only side effects. For example, an observer without a key cannot parse authenticated
   * messages, so it also reports them as invalid JSON.
   */
  get text(): string {
    return this.remedy === undefined ? [...this.#reasons.values()].join('') : '';
  }
}

export class DistrictReports {
  /** The alarms, overrides and lamps of each node. */
  readonly byNode = new Map<string, InboundMessageOf<'node.alarms'>>();
  /** The last report of each node that had its `history`. */
  readonly alarmHistories = new Map<string, InboundMessageOf<'node.alarms'>>();
  /** The stage that each node serves. */
  readonly stages = new Map<string, InboundMessageOf<'phases.tell'>>();
  readonly peers = new Map<string, Peer>();
  /** The other districts that are heard, each with one of its nodes. */
  readonly otherDistricts = new Map<string, string>();
  readonly rejections = new RejectionReasons();
  readonly arrivals = new Arrivals();
  /** The state that a node has supplied in place of a leader. */
  supplied: { readonly node: string; readonly state: State } | undefined;
  #stateText = '';

  /** Receives every event of the client. The bus also carries messages from other nodes. */
  record = (emitted: { readonly type: string }): void => {
    const event = emitted as BusEvent;
    this.arrivals.record(event, realClock.now());
    if (event.type === 'node.alarms' && event.history)
      remember(this.alarmHistories, event.from, event);
    if (event.type === 'node.alarms') remember(this.byNode, event.from, event);
    else if (event.type === 'phases.tell' && event.moment !== 'taken')
      remember(this.stages, event.from, event);
    else if (event.type === 'membership.sighted' && event.phase !== 'observer') {
      const { peer: node, host, port, leader } = event;
      remember(this.peers, node, { node, address: `${host}:${port}`, leader });
    } else if (event.type === 'node.state') this.#recordChunk(event);
    else if (event.type === 'wire.refused') this.rejections.record(event);
  };

  recordOtherDistrict(received: { readonly type: string }, own: string): void {
    const message = received as BusEvent;
    if (message.type !== 'membership.announce' || message.phase === 'observer') return;
    if (message.district !== own) remember(this.otherDistricts, message.district, message.from);
  }

  findAlarm(node: string, ...kinds: string[]) {
    return this.byNode.get(node)?.alarms.find(({ alarm }) => kinds.includes(alarm));
  }

  /** Returns the time since the last report of a node, or infinity if there is none. */
  ageMs(node: string): number {
    const times = [this.byNode, this.stages].map((latest) => latest.get(node)?.at ?? -Infinity);
    return realClock.now() - Math.max(...times);
  }

  #recordChunk({ from: node, offset, total, data }: InboundMessageOf<'node.state'>): void {
    if (offset !== 0 && offset !== this.#stateText.length) return;
    this.#stateText = this.#stateText.slice(0, offset) + data;
    if (this.#stateText.length < total) return;
    const state = parseValidJson(this.#stateText, schemaCheck(stateSchema).isValid);
    // If the state is invalid, the client asks again.
    if (state) this.supplied = { node, state };
  }
}
