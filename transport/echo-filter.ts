/**
 * Drops a node's own datagrams when the network brings them back. The node would drop them as well,
 * but only after it has verified, parsed and checked them. Other nodes on its host need the echo, so
 * it cannot be switched off.
 */
import type { Transport } from './transport.ts';

/** The last datagrams whose echo is waited for. Later echoes are left to the node. */
const AWAITED_MAX = 16;

export const withoutEchoes = (transport: Transport): Transport => ({
  open: async (handlers) => {
    const awaited: Uint8Array[] = [];
    /** Echoes come in order: those before this one are lost. */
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
