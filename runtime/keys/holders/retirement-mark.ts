/**
 * Lets the revocation of a board's key carry the board's retirement, because the revocation is all
 * that the district still sends to that board. A board signs no commands, so the list of commands in
 * its revocation is free to hold the mark.
 *
 * The mark names the key. A board joins again only with a new key, so no replay can retire it.
 *
 * Rejected alternatives:
 * - Sending the command from the log. It names only a node id, which a replacement shares, and may
 *   not fit in a datagram.
 * - A new kind of record, which an earlier release would refuse, so that digests would differ for ever.
 */
import type { Holder } from '../../../protocol/cluster/key-records.ts';
import { commandDigest } from './key-pair.ts';
import type { KeyRegistry } from './key-registry.ts';

export const computeRetirementMark = ({ key }: Pick<Holder, 'key'>): string =>
  commandDigest(`retire the board ${key}`);

/**
 * Returns the keys that have signed a board's retirement. Like a command, a retirement counts only
 * while its signer's key is valid, or the revocation of that key lists it.
 */
export const listRetirementSigners = (registry: KeyRegistry, board: Holder): string[] => {
  if (board.role !== 'board' || !board.isRevoked) return [];
  const mark = computeRetirementMark(board);
  return registry.records.flatMap(({ content }) => {
    if (content.kind !== 'revocation' || content.key !== board.key) return [];
    const signer = registry.find(content.issuer);
    const counts = signer && (!signer.isRevoked || signer.keptCommands.has(mark));
    return counts && content.commands.includes(mark) ? signer.key : [];
  });
};

export const isBoardRetired = (registry: KeyRegistry, board: Holder): boolean =>
  listRetirementSigners(registry, board).length > 0;
