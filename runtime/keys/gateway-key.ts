/**
 * Stores what a gateway learns about keys, and names the gateway for a migration. The name contains
 * its address, because a district may run the same kind of gateway on several hosts. The key that it
 * generates is stored without the address, so it survives a change of that.
 */
import { AUDIT_CHARS_MAX } from '../../protocol/cluster/audit.ts';
import type { Keyring } from './authentication/keyring.ts';
import { persistRegistry } from './registry-file.ts';

export interface GatewayIdentity {
  /** Distinguishes the gateways of one host, such as `city` or `rsmp-x1`. */
  readonly kind: string;
  readonly address: string;
  readonly report: (message: string) => void;
}

export const persistGatewayKeys = (
  keyring: Keyring | undefined,
  { kind, address, report }: GatewayIdentity,
): void => {
  if (!keyring) return;
  const name = `${kind.slice(0, AUDIT_CHARS_MAX - address.length - 1)}-${address}`;
  // No node id contains a space.
  persistRegistry(keyring, { name, keyName: `gateway ${kind}`, report });
  let hasReported = false;
  const checkOwnKey = () => {
    const { holder } = keyring;
    const isRevoked = holder?.isRevoked === true;
    if (isRevoked && !hasReported)
      report(`the key of ${holder.name} is revoked: give this gateway a new key file`);
    hasReported = isRevoked;
  };
  keyring.registry.onChange(checkOwnKey);
  checkOwnKey();
};
