/**
 * Decides which disks a city can lose. A district survives the loss of a minority of its voters'
 * disks. A simulation must not demand more.
 */
import type { City } from '../district/city.ts';

type Named = { readonly group: string } | undefined;

/** Whether a node can lose its disk while every group keeps a majority of its voters' disks. */
export const canLoseDisk = (city: City, id: string): boolean => {
  const isLost = ({ node, store }: { node: string; store: string }) =>
    node === id || !city.ids.includes(node) || city.place(node).disk.storeId !== store;
  const named = new Set(
    city.ids.map((node) => (city.place(node).disk.read('group') as Named)?.group),
  );
  // A group that no disk names any more has nothing to lose.
  const groups = [...city.invariants.groups].filter(([name]) => named.has(name));
  // Before a group exists, each disk may hold the ballot that decides which group it will be.
  if (groups.length === 0) return false;
  return groups.every(([, { configurations }]) => {
    const isSafe = [...configurations.values()].every(({ voters }) => {
      // A leader that has not yet noticed the loss may be about to make this node a voter, with the
      // lost disk.
      const isVoter = voters.some(({ node }) => node === id);
      const lost = voters.filter(isLost).length + (isVoter ? 0 : 1);
      return lost * 2 < voters.length + (isVoter ? 0 : 1);
    });
    return configurations.size > 0 && isSafe;
  });
};
