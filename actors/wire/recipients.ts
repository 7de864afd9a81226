/** Decides which peers get a copy of a broadcast. */
import type { Audience } from '../../protocol/cluster/requests.ts';
import { type Address, formatAddress, type RecipientFilter } from '../../transport/transport.ts';
import type { AddressBook } from './address-book.ts';

/** Returns undefined if the broadcast is for everybody. */
export const buildRecipientFilter = (
  { neededBy, knownTo = [] }: Audience,
  addresses?: AddressBook,
): RecipientFilter | undefined => {
  if (!neededBy && knownTo.length === 0) return undefined;
  const toPredicate = (peers: typeof knownTo) => {
    const keys = new Set(
      peers
        .flatMap((peer) => (typeof peer === 'string' ? (addresses?.get(peer) ?? []) : peer))
        .map((one) => ('port' in one ? formatAddress(one) : one.host)),
    );
    return (address: Address) => keys.has(formatAddress(address)) || keys.has(address.host);
  };
  const [isNeeded, isKnown] = [neededBy && toPredicate(neededBy), toPredicate(knownTo)];
  return ({ address }) => !isKnown(address) && (isNeeded?.(address) ?? true);
};
