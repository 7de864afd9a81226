/** Decides which peers get a copy of a broadcast (`protocol/cluster/quiet-feature.ts`). */
import type { Audience, Recipient } from '../../protocol/cluster/requests.ts';
import { formatAddress, type RecipientFilter } from '../../transport/transport.ts';
import type { AddressBook } from './address-book.ts';

/** Returns undefined if the broadcast is for everybody. */
export const buildRecipientFilter = (
  { neededBy, knownTo, isForQuiet = false }: Audience,
  addresses: AddressBook,
): RecipientFilter | undefined => {
  if (!neededBy && !knownTo && !isForQuiet) return undefined;
  const resolve = (peers: readonly Recipient[]) =>
    new Set(
      peers
        .flatMap((peer) => (typeof peer === 'string' ? (addresses.get(peer) ?? []) : peer))
        .map(formatAddress),
    );
  const [needed, known] = [neededBy && resolve(neededBy), resolve(knownTo ?? [])];
  return ({ address, isQuiet }) => {
    if (!isQuiet) return !isForQuiet;
    const key = formatAddress(address);
    return !known.has(key) && (needed?.has(key) ?? true);
  };
};
