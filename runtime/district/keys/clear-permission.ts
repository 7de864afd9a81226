/** Checks the signature with which a technician clears a latch, or ends a wait at start-up. */
import { OPERATOR_KEY_NEEDED } from '../../../cabinet/connected-client.ts';
import { certifiedKeyOf } from '../../../protocol/cluster/key-records.ts';
import type { RequiredPermission } from '../../../protocol/cluster/operator-limits.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { describeNeededKey, findHolderProblem } from '../../keys/host-records.ts';

export const clearPermissionAt = (intersection: string): RequiredPermission => ({
  command: 'clear',
  intersections: [intersection],
});

export interface SignedText {
  readonly text: string;
  readonly proof: string;
  readonly grant: string | undefined;
}

/** Returns why a signature does not authorise its sender to run `clear` at an intersection. */
export const findClearObjection = (
  keyring: Keyring,
  intersection: string,
  { text, proof, grant }: SignedText,
): string | undefined => {
  const permission = clearPermissionAt(intersection);
  const key = grant === undefined ? undefined : certifiedKeyOf(grant);
  if (grant === undefined || key === undefined) {
    const shared = keyring.shared?.enabled;
    if (!shared) return describeNeededKey(permission);
    return shared.hasSigned(text, proof) ? undefined : OPERATOR_KEY_NEEDED;
  }
  // Verification comes first, because it takes the grants from the certificate.
  const isSigned = keyring.verifyHolder(text, proof, grant) !== undefined;
  const problem = findHolderProblem(keyring.registry, key, permission);
  return problem ?? (isSigned ? undefined : 'the signature is invalid');
};
