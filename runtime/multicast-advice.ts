/**
 * Troubleshooting advice for when a node or a command finds no peers. The usual cause is a network
 * that blocks multicast although `ping` works.
 */
import type { Discovery } from '../protocol/cluster/timing.ts';
import { formatAddresses, hostAddresses } from '../transport/host-addresses.ts';

/**
 * Explains why no peers may be reachable through the local interface `address`, either by
 * multicast or through the given seed peers.
 */
export const multicastAdvice = (
  address: string,
  discovery: Discovery,
  seeds: readonly string[] = [],
): string =>
  networkAdvice(address, discovery, seeds) + (process.platform === 'darwin' ? MACOS_ADVICE : '');

const MACOS_ADVICE =
  ' On macOS, the app that starts Node.js needs the permission Local Network, under Privacy & Security in System Settings.';

const networkAdvice = (address: string, discovery: Discovery, seeds: readonly string[]): string => {
  if (address.startsWith('127.')) {
    const others = hostAddresses().filter(({ isLoopback }) => !isLoopback);
    const choice = others.length === 0 ? '' : ` (${formatAddresses(others)})`;
    return (
      `${address} reaches only this host; to reach other hosts, ` +
      `pass this host's address on their network with --interface${choice}.${seeds.length > 0 ? ` ${seedAdvice(seeds, discovery)}` : ''}`
    );
  }
  if (seeds.length > 0) return seedAdvice(seeds, discovery);
  const { address: group, port } = discovery;
  const upnp =
    group === UPNP
      ? `. Some switches also drop ${UPNP}, which UPnP uses too; in that case set another ` +
        'discovery.address in all district files, such as 239.192.0.7'
      : '';
  return (
    `Check that the network forwards multicast to ${group}, UDP port ${port}. Firewalls may block it, ` +
    `and switches with IGMP snooping drop it unless the network has a querier${upnp}. ` +
    'If the network has no multicast, pass the address of a node with --peers to every node and command.'
  );
};

const seedAdvice = (seeds: readonly string[], { port, tcpPort }: Discovery): string =>
  `Check that the seed peers (${seeds.join(', ')}) resolve, that a node runs on one of them ` +
  'with --peers and the same key, and that firewalls allow ' +
  `UDP port ${port} and the UDP and TCP ports from ${tcpPort} in both directions.`;

/** The multicast address of UPnP discovery, which is also Greenwave's default discovery address. */
const UPNP = '239.255.255.250';
