/**
 * Drops a node's own datagrams when multicast loopback delivers them back. The node would also drop
 * them, but only after authenticating, parsing and validating them. Loopback cannot be disabled,
 * because other nodes on the same host depend on it.
 */
import type { Transport } from './transport.ts';

/**
 * Maximum number of sent datagrams that are remembered for echo detection. Echoes of older
 * datagrams are passed on to the node.
 */
const PENDING_ECHOES_MAX = 16;

export const withoutEchoes = (transport: Transport): Transport => ({
  open: async (handlers) => {
    const pendingEchoes: Uint8Array[] = [];
    /**
     * Returns true if `bytes` is the echo of a sent datagram. Echoes arrive in order, so the echoes
     * of earlier datagrams are considered lost.
     */
    const consumeEcho = (bytes: Uint8Array): boolean => {
      const index = pendingEchoes.findIndex(
        (sent) => sent.length === bytes.length && Buffer.compare(sent, bytes) === 0,
      );
      if (index >= 0) pendingEchoes.splice(0, index + 1);
      return index >= 0;
    };
    const port = await transport.open({
      ...handlers,
      heard: (bytes, origin) => {
        if (origin.via !== 'all' || !consumeEcho(bytes)) handlers.heard(bytes, origin);
      },
    });
    return {
      address: port.address,
      isUnicast: port.isUnicast === true,
      sendAll: (bytes, isDroppable, isRecipient) => {
        if (pendingEchoes.push(bytes) > PENDING_ECHOES_MAX) pendingEchoes.shift();
        port.sendAll(bytes, isDroppable, isRecipient);
      },
      sendOne: (to, bytes, isDroppable) => port.sendOne(to, bytes, isDroppable),
      countUnacknowledged: (to) => port.countUnacknowledged?.(to) ?? 0,
      ...(port.defer && { defer: port.defer.bind(port) }),
      close: () => port.close(),
    };
  },
});
