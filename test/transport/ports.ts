/** Discovery settings for tests of transports. */
import type { Discovery } from '../../protocol/cluster/timing.ts';
import { nextPort } from '../ports.ts';

/** Returns discovery settings with ports that no other running test uses. */
export const ownDiscovery = (): Discovery => {
  const port = nextPort();
  return { address: '239.255.255.250', port, tcpPort: port };
};
