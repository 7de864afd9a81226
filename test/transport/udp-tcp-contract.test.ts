/** Runs the transport contract tests against UDP and TCP sockets on the loopback interface. */
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe } from 'vitest';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import type { Handlers, Port } from '../../transport/transport.ts';
import { transportContract } from './contract.ts';
import { keyring } from './keys.ts';
import { ownDiscovery } from './ports.ts';
import { RecordingHandlers } from './recording-handlers.ts';

transportContract('UDP and TCP', () => {
  const discovery = ownDiscovery();
  return { join: () => udpTcp({ discovery }) };
});

describe('with a seed peer', () => {
  const transport = udpTcp({ discovery: ownDiscovery(), peers: ['localhost'], keys: keyring() });
  let seed: Port;
  beforeAll(async () => {
    seed = await transport.open(new RecordingHandlers());
  });
  afterAll(() => seed.close());

  transportContract('UDP unicast and TCP', () => {
    // Ports are opened one after the other, so that each finds all earlier ones before it is used.
    let previous: Promise<unknown> = Promise.resolve();
    const open = (handlers: Handlers) => {
      const opening = previous.then(async () => {
        const port = await transport.open(handlers);
        // Let the earlier ports read the last hellos, which loopback has already delivered.
        await setTimeout(20);
        return port;
      });
      previous = opening;
      return opening;
    };
    return { join: () => ({ open }) };
  });
});
