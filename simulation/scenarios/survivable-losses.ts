/**
 * Decides which disks a simulation may wipe. A cluster only survives the loss of a minority of its
 * voters' disks, so fault injection must not exceed that.
 */
import type { City } from '../district/city.ts';

type Named = { readonly group: string } | undefined;

/**
 * Returns true if every cluster retains a majority of its voters' disks after this node loses its
 * disk.
 */
export const canLoseDisk = (city: City, id: string): boolean => {
  const isLost = ({ node, store }: { node: string; store: string }) =>
    node === id || !city.ids.includes(node) || city.place(node).disk.storeId !== store;
  const named = new Set(
    city.ids.map((node) => (city.place(node).disk.read('group') as Named)?.group),
  );
  // Ignore clusters that no disk refers to any more, because they have no data to lose.
  const groups = [...city.invariants.groups].filter(([name]) => named.has(name));
  // Before a cluster exists, any disk may hold the ballot that decides the bootstrap.
  if (groups.length === 0) return false;
  return groups.every(([, { configurations }]) => {
    const isSafe = [...configurations.values()].every(({ voters }) => {
      // Count a non-voter as an additional lost voter: a leader that has not yet noticed the loss
      // may be about to promote it.
      const isVoter = voters.some(({ node }) => node === id);
      const lost = voters.filter(isLost).length + (isVoter ? 0 : 1);
      return lost * 2 < voters.length + (isVoter ? 0 : 1);
    });
    return configurations.size > 0 && isSafe;
  });
};
