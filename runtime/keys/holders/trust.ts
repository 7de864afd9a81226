/**
 * Derives the holders of a district from a set of verified records. The result depends neither on
 * the order of the records nor on a clock, and a further record never undoes a revocation.
 *
 * A revocation therefore counts even if its administrator is revoked: otherwise, revoking an
 * administrator would revive the keys that it had revoked. What stops a revoked administrator is
 * that no process accepts its messages, and so its records.
 */
import {
  type Holder,
  type KeyGrant,
  type KeyRevocation,
  SHARED_KEY,
} from '../../../protocol/cluster/key-records.ts';
import { PERMISSIONS } from '../../../protocol/cluster/operator-limits.ts';
import type { SignedRecord } from './signed-record.ts';

/** What stays valid of a revoked key: only what all of its revocations list. */
interface Kept {
  readonly grants: ReadonlySet<string>;
  readonly commands: ReadonlySet<string>;
}

export interface Trust {
  /** One holder for each key, including revoked ones and the root. */
  readonly holders: readonly Holder[];
  /** The commands of the shared keys that stay valid, once those keys are disabled. */
  readonly keptSharedCommands: ReadonlySet<string> | undefined;
}

const NOTHING: ReadonlySet<string> = new Set();

const intersect = (listed: readonly string[], earlier: ReadonlySet<string> | undefined) =>
  new Set(earlier ? listed.filter((one) => earlier.has(one)) : listed);

const collectKept = (revocations: readonly KeyRevocation[]): Map<string, Kept> => {
  const kept = new Map<string, Kept>();
  for (const { key, grants, commands } of revocations) {
    kept.set(key, {
      grants: intersect(grants, kept.get(key)?.grants),
      commands: intersect(commands, kept.get(key)?.commands),
    });
  }
  return kept;
};

const isGrant = (record: SignedRecord): record is SignedRecord<KeyGrant> =>
  record.content.kind === 'grant';

export const deriveTrust = (root: string, records: readonly SignedRecord[]): Trust => {
  const kept = collectKept(
    records.flatMap(({ content }) =>
      content.kind === 'revocation' && content.key !== root ? [content] : [],
    ),
  );
  const isVoid = ({ id, content }: SignedRecord) =>
    kept.get(content.issuer)?.grants.has(id) === false;
  const rankOf = (grant: SignedRecord<KeyGrant>) =>
    grant.content.role === 'administrator' ? 0 : isVoid(grant) ? 2 : 1;
  // Of several grants of one key, the first applies.
  const grants = records
    .filter(isGrant)
    .sort((a, b) => rankOf(a) - rankOf(b) || (a.id < b.id ? -1 : 1));
  const holders = new Map([[root, toRootHolder(root)]]);
  for (const grant of grants) {
    const { kind: _, commands = [], ...fields } = grant.content;
    if (holders.has(fields.key)) continue;
    holders.set(fields.key, {
      ...fields,
      commands: fields.role === 'administrator' ? PERMISSIONS : commands,
      isRevoked: kept.has(fields.key) || isVoid(grant),
      keptCommands: kept.get(fields.key)?.commands ?? NOTHING,
      chain: [...(holders.get(fields.issuer)?.chain ?? []), grant.text],
    });
  }
  return { holders: [...holders.values()], keptSharedCommands: kept.get(SHARED_KEY)?.commands };
};

const toRootHolder = (key: string): Holder => ({
  key,
  name: 'root',
  role: 'root',
  commands: [],
  issuer: key,
  isRevoked: false,
  keptCommands: NOTHING,
  chain: [],
});
