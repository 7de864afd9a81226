/** Builds the JSON output of the commands that administer holders' keys. */
import type { Holder } from '../../protocol/cluster/key-records.ts';
import type { Revocation } from '../../runtime/district/keys/administration/administration.ts';
import type { Confirmation } from '../../runtime/district/keys/administration/confirmation.ts';
import { labelOf } from '../../runtime/district/keys/administration/holder-names.ts';
import type { IssuedKey } from '../../runtime/district/keys/administration/key-issuing.ts';
import type {
  Disabling,
  Migration,
} from '../../runtime/district/keys/administration/key-migration.ts';
import { listRevocationWarnings } from './holder-text.ts';

export type Outcome = 'done' | 'pending' | 'dry run';

const outcomeOf = (confirmation: Confirmation | undefined): Outcome =>
  !confirmation ? 'dry run' : confirmation.unconfirmed.length > 0 ? 'pending' : 'done';

export const toHolderJson = (holder: Holder) => {
  const { name, role, key, issuer, commands, intersections, expiresMs, isRevoked } = holder;
  const label = labelOf(holder);
  return { name, label, role, key, issuer, commands, intersections, expiresMs, isRevoked };
};

export const toIssuedJson = ({ holder, file, isNew }: IssuedKey) => ({
  ...toHolderJson(holder),
  file,
  isNew,
});

export const toRevocationJson = (revocation: Revocation) => {
  const { holder, keptGrants, voidedGrants, record: _, confirmation, ...rest } = revocation;
  return {
    outcome: outcomeOf(confirmation),
    warnings: listRevocationWarnings(revocation),
    holder: { ...toHolderJson(holder), isRevoked: holder.isRevoked || confirmation !== undefined },
    keptGrants: keptGrants.map(labelOf),
    voidedGrants: voidedGrants.map(labelOf),
    ...rest,
    ...confirmation,
  };
};

export const toMigrationJson = ({ files, candidates, silent, confirmation }: Migration) => {
  const isRefused = candidates.some(
    ({ verdict }) => verdict !== 'new' && verdict !== 'granted' && verdict !== 'revoked',
  );
  return {
    outcome: confirmation && isRefused ? ('pending' as const) : outcomeOf(confirmation),
    keys: files.map(toIssuedJson),
    announced: candidates,
    silent,
    ...confirmation,
  };
};

export const toDisablingJson = ({ confirmation, ...rest }: Disabling) => ({
  outcome: outcomeOf(confirmation),
  ...rest,
  ...confirmation,
});
