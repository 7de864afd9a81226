/**
 * Gives simulations the code of the real operator commands. The simulation layer cannot import it,
 * because simulations also run in a browser.
 */
import { createHash, createPrivateKey, createPublicKey } from 'node:crypto';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { buildOrderCommand } from '../../runtime/operator/order-commands.ts';
import { buildRecoveredStore } from '../../runtime/store/new-cluster.ts';
import type { OperatorTools } from '../../simulation/scenarios/operator-tools.ts';

/** The PKCS #8 encoding of an Ed25519 private key, up to its 32 secret bytes (RFC 8410). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

const hash = (text: string): Buffer => createHash('sha256').update(text).digest();

/** A keyring whose nonces are the same in every run. */
class ReproducibleKeyring extends Keyring {
  #count = 0;

  override nonce(): string {
    this.#count += 1;
    return hash(`${this.isOperator} ${this.#count}`).subarray(0, 16).toString('base64url');
  }
}

const createKeys: OperatorTools['createKeys'] = (district) => {
  const key = Buffer.concat([PKCS8_PREFIX, hash('simulated operator')]);
  const operatorPrivate = createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  const keySet = {
    district: [{ secret: hash('simulated district'), isSealing: true }],
    operatorPublic: createPublicKey(operatorPrivate),
  };
  return {
    node: new ReproducibleKeyring(district, keySet),
    operator: new ReproducibleKeyring(district, { ...keySet, operatorPrivate }),
  };
};

export const operatorTools: OperatorTools = { createKeys, buildOrderCommand, buildRecoveredStore };
