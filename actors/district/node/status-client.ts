/** Sends status queries and alarm acknowledgements to other nodes. See `status-responder.ts`. */

import type { GreenwaveNode } from './node-types.ts';
import type { NodeWiring } from './node-wiring.ts';

export const createStatusClient = (
  wiring: NodeWiring,
  district: string,
): Pick<GreenwaveNode, 'survey' | 'acknowledge' | 'askForKeyReports' | 'askForEventLog'> => {
  /**
   * The address to which other nodes send their replies. It is unknown until the transport is open,
   * so earlier requests are dropped.
   */
  let reply: { host: string; port: number } | undefined;
  wiring.watch((event) => {
    if (event.type === 'wire.opened') reply = { host: event.host, port: event.port };
  });

  return {
    survey: (forMs, { alarms, alarmChanges, alarmHistory, forecasts, stateFrom } = {}) => {
      if (!reply) return;
      wiring.sendMessage({
        type: 'phases.ask',
        reply,
        forMs,
        ...((alarms || alarmChanges || alarmHistory) && { alarms: true }),
        ...(alarmChanges && { alarmChanges }),
        ...(alarmHistory && { alarmHistory }),
        ...(forecasts && { forecast: true }),
        ...(stateFrom !== undefined && {
          stateFrom,
          ...(wiring.stateOf('replica')?.context.omitsHistory && { omitsHistory: true }),
        }),
      });
    },
    acknowledge: (about, by, alarm) => {
      if (!reply) return;
      const kind = alarm !== undefined && { alarm };
      wiring.sendMessage({ type: 'node.acknowledge', district, about, ...kind, by, reply });
    },
    askForEventLog: (node, { isSequel, ...ask }) => {
      if (!reply) return;
      const sequel = isSequel && { isSequel };
      wiring.sendMessage({ type: 'node.fetchLog', district, reply, ...ask, ...sequel }, node);
    },
    askForKeyReports: () => {
      if (reply) wiring.sendMessage({ type: 'keys.ask', district });
    },
  };
};
