/** Collects the latest news of each node, from which a command judges its effect and its obstacles. */

import { realClock } from '../../actors/bus/clock.ts';
import type { BusEvent, InboundMessageOf } from '../../protocol/cluster/event.ts';
import { type State, stateSchema } from '../../protocol/cluster/log-commands.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import type { Evidence, Peer } from './obstacles.ts';
import { remember } from './received-statuses.ts';
import { remedyFor } from './status-listener.ts';

export class DistrictReports {
  /** The alarms, overrides and lamps of each node. */
  readonly byNode = new Map<string, InboundMessageOf<'node.alarms'>>();
  /** The stage that each node serves. */
  readonly stages = new Map<string, InboundMessageOf<'phases.tell'>>();
  readonly peers = new Map<string, Peer>();
  /** The other districts that are heard, each with one of its nodes. */
  readonly otherDistricts = new Map<string, string>();
  /** The state that a node has supplied in place of a leader. */
  supplied: { readonly node: string; readonly state: State } | undefined;
  #stateText = '';
  #keyRemedy: string | undefined;

  /** Receives every event of the client. The bus also carries messages from other nodes. */
  record = (emitted: { readonly type: string }): void => {
    const event = emitted as BusEvent;
    if (event.type === 'node.alarms') remember(this.byNode, event.from, event);
    else if (event.type === 'phases.tell' && event.moment !== 'taken')
      remember(this.stages, event.from, event);
    else if (event.type === 'membership.sighted' && event.phase !== 'observer') {
      const { peer: node, host, port, leader } = event;
      remember(this.peers, node, { node, address: `${host}:${port}`, leader });
    } else if (event.type === 'node.state') this.#recordChunk(event);
    else if (event.type === 'wire.refused') this.#keyRemedy ??= remedyFor(event.code ?? '');
  };

  recordOtherDistrict(received: { readonly type: string }, own: string): void {
    const message = received as BusEvent;
    if (message.type !== 'membership.announce' || message.phase === 'observer') return;
    if (message.district !== own) remember(this.otherDistricts, message.district, message.from);
  }

  describeSearch(district: string): NonNullable<Evidence['search']> {
    const peers = [...this.peers.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
    return {
      district,
      peers,
      otherDistricts: [...this.otherDistricts.keys()],
      keyRemedy: this.#keyRemedy,
    };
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
    try {
      const state: unknown = JSON.parse(this.#stateText);
      if (schemaCheck(stateSchema).isValid(state)) this.supplied = { node, state };
    } catch {
      // The client asks again.
    }
  }
}
