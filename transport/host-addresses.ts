/** The IPv4 addresses of this host, and which senders belong to which of its interfaces. */
import { networkInterfaces } from 'node:os';

export interface HostAddress {
  readonly address: string;
  /** The name of its interface. */
  readonly name: string;
  readonly isLoopback: boolean;
}

export const hostAddresses = (): HostAddress[] =>
  Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) =>
    addresses
      .filter(({ family }) => family === 'IPv4')
      // Further addresses of eth0 may have labels such as eth0:1.
      .map(({ address, internal }) => ({
        address,
        isLoopback: internal,
        name: label.replace(/:.*/, ''),
      })),
  );

/** For messages, such as `10.0.0.1 (eth0), 127.0.0.1 (lo)`. */
export const addressList = (addresses: readonly HostAddress[] = hostAddresses()): string =>
  [...addresses]
    .sort((a, b) => Number(a.isLoopback) - Number(b.isLoopback))
    .map(({ address, name }) => `${address} (${name})`)
    .join(', ');

/**
 * Why this address cannot be that of a node, if it is one that no interface has: others connect to
 * the address that a node announces.
 */
export const addressFault = (address: string): string | undefined => {
  const first = Number(address.split('.')[0]);
  const isOfOne = first > 0 && first < 224;
  return isOfOne
    ? undefined
    : `Other nodes connect to this address, so it must be one of this host: ${addressList()}.`;
};

/** Why a node cannot listen at this address, if no interface of this host has it now. */
export const absence = (address: string): string | undefined => {
  const here = hostAddresses();
  const isHere = isLoopbackAddress(address) || here.some((one) => one.address === address);
  return isHere
    ? undefined
    : `no interface of this machine has the address ${address}; it has ${addressList(here)}; name one of them by --interface`;
};

const isLoopbackAddress = (address: string) => address.startsWith('127.');

/**
 * Tells whether a multicast datagram came by the interface of a node. Linux gives a socket the
 * datagrams of every interface on which any process of the host has joined the group, and Node.js
 * cannot switch that off (`IP_MULTICAST_ALL`). So a trial on loopback would meet the real nodes of
 * the host. The interface of a datagram is not known either, but its sender is: what comes from
 * another interface of this host did not come by ours. Other hosts may be several routers away, so
 * they are all heard, but never on loopback.
 */
export class SenderFilter {
  readonly #own: string;
  readonly #list: () => readonly HostAddress[];
  #isLoopback = false;
  /** The addresses of this host: true for those of our interface. */
  #ours: ReadonlyMap<string, boolean> = new Map();

  constructor(own: string, list: () => readonly HostAddress[] = hostAddresses) {
    this.#own = own;
    this.#list = list;
    this.refresh();
  }

  /** Reads the addresses of the host again, which takes a fraction of a millisecond. */
  refresh(): void {
    const all = this.#list();
    const own = all.find(({ address }) => address === this.#own);
    this.#isLoopback = own?.isLoopback ?? isLoopbackAddress(this.#own);
    const isOurs = ({ name, isLoopback }: HostAddress) =>
      own ? name === own.name : isLoopback && this.#isLoopback;
    this.#ours = new Map(all.map((one) => [one.address, isOurs(one)]));
  }

  accepts(sender: string): boolean {
    if (sender === this.#own) return true;
    if (isLoopbackAddress(sender)) return this.#isLoopback;
    return this.#ours.get(sender) ?? !this.#isLoopback;
  }
}
