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
const AWAITED_MAX = 16;

export const withoutEchoes = (transport: Transport): Transport => ({
  open: async (handlers) => {
    const awaited: Uint8Array[] = [];
    /**
     * Returns true if `bytes` is the echo of a sent datagram. Echoes arrive in order, so the echoes
     * of earlier datagrams are considered lost.
     */
    const takeEcho = (bytes: Uint8Array): boolean => {
      const place = awaited.findIndex(
        (sent) => sent.length === bytes.length && Buffer.compare(sent, bytes) === 0,
      );
      if (place >= 0) awaited.splice(0, place + 1);
      return place >= 0;
    };
    const port = await transport.open({
      heard: (bytes, origin) => {
        if (origin.via !== 'all' || !takeEcho(bytes)) handlers.heard(bytes, origin);
      },
      lost: (to, why) => handlers.lost(to, why),
      troubled: (message) => handlers.troubled(message),
    });
    return {
      address: port.address,
      sendAll: (bytes, isSpare) => {
        if (awaited.push(bytes) > AWAITED_MAX) awaited.shift();
        port.sendAll(bytes, isSpare);
      },
      sendOne: (to, bytes, isSpare) => port.sendOne(to, bytes, isSpare),
      close: () => port.close(),
    };
  },
});
