/**
 * Allocates discovery ports for tests, so that parallel tests and real nodes on this machine do not
 * receive each other's messages.
 */
import type { Discovery } from '../../protocol/district/timing.ts';

const PORTS_PER_PROCESS = 50;
let taken = 0;

/**
 * Returns discovery settings with ports that no other test in this process uses. The port range
 * depends on the process id, which separates parallel processes.
 */
export const ownDiscovery = (): Discovery => {
  const offset = (process.pid % 200) * PORTS_PER_PROCESS + (taken % PORTS_PER_PROCESS);
  taken += 1;
  return { address: '239.255.255.250', port: 20_000 + offset, tcpPort: 20_000 + offset };
};
