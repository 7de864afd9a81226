/**
 * Troubleshooting advice for when a node or a command finds no peers. The usual cause is a network
 * that blocks multicast although `ping` works.
 */
import type { Discovery } from '../protocol/district/timing.ts';
import { formatAddresses, hostAddresses } from '../transport/host-addresses.ts';

/** Explains why no peers may be reachable through the local interface `address`. */
export const multicastAdvice = (address: string, discovery: Discovery): string => {
  if (address.startsWith('127.')) {
    const others = hostAddresses().filter(({ isLoopback }) => !isLoopback);
    const choice = others.length === 0 ? '' : ` (${formatAddresses(others)})`;
    return (
      `${address} reaches only this host; to reach other hosts, ` +
      `pass this host's address on their network with --interface${choice}.`
    );
  }
  const { address: group, port } = discovery;
  const upnp =
    group === UPNP
      ? `. Some switches also drop ${UPNP}, which UPnP uses too; in that case set another ` +
        'discovery.address in all district files, such as 239.192.0.7'
      : '';
  return (
    `Check that the network forwards multicast to ${group}, UDP port ${port}. Firewalls may block it, ` +
    `and switches with IGMP snooping drop it unless the network has a querier${upnp}.`
  );
};

/** The multicast address of UPnP discovery, which is also Greenwave's default discovery address. */
const UPNP = '239.255.255.250';
