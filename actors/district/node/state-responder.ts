/**
 * Supplies a node's replicated state to an operator command that finds no leader. The state may be
 * old, so it bypasses the command's own replica, which follows only a leader.
 */

import { serialiseState } from '../../../machines/district/state-machine.ts';
import { CHUNK_CHARS_MAX } from '../../../protocol/cluster/consensus-messages.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { NodeWiring } from './node-wiring.ts';
import { readRosterView } from './roster-view.ts';

export const serveState = (wiring: NodeWiring, id: string): void =>
  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const event = emitted as BusEvent;
    if (event.type !== 'phases.ask' || event.stateFrom !== id) return;
    const view = readRosterView(wiring.stateOf);
    const text = view ? serialiseState(view.state, event) : '';
    for (let offset = 0; offset < text.length; offset += CHUNK_CHARS_MAX) {
      const data = text.slice(offset, offset + CHUNK_CHARS_MAX);
      wiring.sendMessage({ type: 'node.state', offset, total: text.length, data }, event.reply);
    }
  });
