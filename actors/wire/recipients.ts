/** Decides which peers get a copy of a broadcast (`protocol/cluster/quiet-feature.ts`). */
import type { Audience } from '../../protocol/cluster/requests.ts';
import { type Address, formatAddress, type RecipientFilter } from '../../transport/transport.ts';
import type { AddressBook } from './address-book.ts';

/** Returns undefined if the broadcast is for everybody. */
export const buildRecipientFilter = (
  { neededBy, knownTo = [], isForQuiet = false }: Audience,
  addresses?: AddressBook,
): RecipientFilter | undefined => {
  if (!neededBy && knownTo.length === 0 && !isForQuiet) return undefined;
  const toPredicate = (peers: typeof knownTo) => {
    const keys = new Set(
      peers
        .flatMap((peer) => (typeof peer === 'string' ? (addresses?.get(peer) ?? []) : peer))
        .map((one) => ('port' in one ? formatAddress(one) : one.host)),
    );
    return (address: Address) => keys.has(formatAddress(address)) || keys.has(address.host);
  };
  const [isNeeded, isKnown] = [neededBy && toPredicate(neededBy), toPredicate(knownTo)];
  return ({ address, isQuiet }) =>
    isQuiet ? !isKnown(address) && (isNeeded?.(address) ?? true) : !isForQuiet;
};
