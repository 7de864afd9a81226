/** Tells the page whose commands it gives, and what that key permits. */
import { formatAuthor } from '../../protocol/cluster/audit.ts';
import { identifyAuthor } from '../../runtime/district/operator/district-client.ts';
import type { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import type { Operator } from '../model/operations.ts';

export const describeOperator = (user: string, keyring: Keyring | undefined): Operator => ({
  author: formatAuthor(identifyAuthor(user, keyring)),
  // The key of a node gives no commands in a district that has operators.
  limits: keyring?.hasOperators && !keyring.isOperator ? { commands: [] } : keyring?.limits,
});
