/** The warnings of the network, for a node that has no journal in which they would appear. */
import type { BusListener } from '../../actors/node/cluster-node.ts';
import { AUTHENTICATION_FAULT_TEXTS } from '../../protocol/cluster/message-authentication.ts';
import type { Transport } from '../../transport/transport.ts';

const KEY_WARNINGS_MAX = 100;

/** A missing grant is left out, because the node asks for it. */
const isKeyMismatch = (code: string): boolean =>
  code === 'sealed' || (code !== 'no grant' && Object.hasOwn(AUTHENTICATION_FAULT_TEXTS, code));

export const createNetworkWarnings = (warn: (message: string) => void) => {
  const reported = new Set<string>();
  const wrap = (transport: Transport): Transport => ({
    open: (handlers) => transport.open({ ...handlers, troubled: warn }),
  });
  // Another cluster may share the multicast address, so each host and cause is reported only once.
  const record: BusListener = (event) => {
    if (event.type !== 'wire.refused' || !isKeyMismatch(event.code ?? '')) return;
    const cause = `${event.peer} ${event.code}`;
    if (reported.has(cause) || reported.size >= KEY_WARNINGS_MAX) return;
    reported.add(cause);
    warn(
      `ignored a message from ${event.peer}: ${event.reason}; ` +
        'if the sender belongs to this cluster, give both the same key file, or run both as one ' +
        'user with the same state directory and the same `insecure`',
    );
  };
  return { wrap, record };
};
