/**
 * Decides which of the keys that nodes and gateways announce during a migration may be granted.
 * Anyone who has the shared secret can announce any name, so every doubt leaves the name without a
 * grant.
 */
import { formatKeyClaim } from '../../../../protocol/cluster/key-records.ts';
import type { OperatorLimits } from '../../../../protocol/cluster/operator-limits.ts';
import type { Keyring } from '../../../keys/authentication/keyring.ts';
import type { KeyReport } from './confirmation.ts';
import { isValidName, listValidHolders } from './holder-names.ts';

export type Verdict =
  | 'new'
  | 'granted'
  | 'revoked'
  | 'two keys'
  | 'name taken'
  | 'not of the district'
  | 'invalid name'
  | 'other root'
  | 'permissions unknown';

export interface Candidate {
  readonly role: 'board' | 'gateway';
  readonly name: string;
  readonly key: string;
  readonly host: string;
  /** The permissions of a gateway. */
  readonly limits?: OperatorLimits;
  readonly verdict: Verdict;
}

type Announcement = Omit<Candidate, 'verdict' | 'limits'> & {
  readonly root: string | undefined;
  readonly limits: OperatorLimits | undefined;
};

interface Surroundings {
  readonly keyring: Keyring;
  readonly nodes: readonly string[];
  readonly reports: readonly KeyReport[];
}

interface Choices {
  readonly administrator: string;
  readonly gateways: ReadonlyMap<string, OperatorLimits>;
}

/** Returns the permissions of a gateway's shared key. Undefined if that key is unrestricted. */
const readClaimedLimits = (
  keyring: Keyring,
  key: string,
  claim: KeyReport['claim'],
): OperatorLimits | undefined => {
  if (!claim) return keyring.hasOperators ? { commands: [] } : undefined;
  return keyring.verifySigner(formatKeyClaim(key), claim.proof, claim.grant)?.limits;
};

export const reviewAnnouncements = (
  { keyring, nodes, reports }: Surroundings,
  { administrator, gateways }: Choices,
): Candidate[] => {
  const { registry } = keyring;
  const announced = reports.flatMap((report): Announcement[] => {
    const { from, name, key, host, root, claim } = report;
    // Clients announce no name.
    if (name === undefined || key === undefined) return [];
    const role = name === from ? 'board' : 'gateway';
    const holder = registry.find(key);
    // A person, or an observer that uses the key of a board, needs no migration.
    if (holder && holder.role !== role) return [];
    if (role === 'board') return [{ role, name, key, host, root, limits: undefined }];
    const limits = holder ?? gateways.get(name) ?? readClaimedLimits(keyring, key, claim);
    return [{ role, name, key, host, root, limits }];
  });
  // A process that has restarted appears under two sender ids.
  const distinct = [...new Map(announced.map((one) => [`${one.name} ${one.key}`, one])).values()];

  const judge = ({ role, name, key, root, limits }: Announcement): Verdict => {
    const holder = registry.find(key);
    if (holder?.name === name) return holder.isRevoked ? 'revoked' : 'granted';
    if (root !== undefined && root !== (registry.root ?? root)) return 'other root';
    if (role === 'board' && !nodes.includes(name)) return 'not of the district';
    if (!isValidName(name)) return 'invalid name';
    const namesakes = registry.holders.filter((one) => one.name === name);
    // Whoever holds a revoked board still has the shared secret, and can announce another key.
    if (namesakes.length > 0 && namesakes.every(({ isRevoked }) => isRevoked)) return 'revoked';
    const isTaken = listValidHolders(registry).some((one) => one.name === name || one.key === key);
    if (isTaken || name === administrator || (role === 'gateway' && nodes.includes(name)))
      return 'name taken';
    if (distinct.filter((one) => one.name === name || one.key === key).length > 1)
      return 'two keys';
    return role === 'gateway' && !limits ? 'permissions unknown' : 'new';
  };

  return distinct
    .map((one): Candidate => {
      const { role, name, key, host, limits } = one;
      const { commands = [], intersections } = limits ?? {};
      const permissions = limits && {
        limits: { commands, ...(intersections && { intersections }) },
      };
      return { role, name, key, host, ...permissions, verdict: judge(one) };
    })
    .sort((a, b) => a.role.localeCompare(b.role) || a.name.localeCompare(b.name));
};
