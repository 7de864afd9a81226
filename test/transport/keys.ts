/** Test keys: fixed district secrets and an operator key pair. */
import { generateKeyPairSync } from 'node:crypto';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { type KeySet, SECRET_BYTES } from '../../runtime/keys/shared/shared-keyring.ts';

/** Returns a secret that consists of one repeated byte. */
export const secret = (byte: number): Uint8Array => new Uint8Array(SECRET_BYTES).fill(byte);

/**
 * Returns a key set that authenticates outgoing messages with `secret(sealing)`, and also accepts
 * incoming messages with the keys in `others`.
 */
export const keySet = (sealing: number, ...others: number[]): KeySet => ({
  district: [
    { secret: secret(sealing), isSealing: true },
    ...others.map((byte) => ({ secret: secret(byte), isSealing: false })),
  ],
});

export const keyring = (sealing = 1, ...others: number[]): Keyring =>
  new Keyring('town', keySet(sealing, ...others));

/** Creates keyrings for a node and an operator of the same district. */
export const withOperator = (district = 'town') => {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const nodes = { ...keySet(1), operatorPublic: publicKey };
  return {
    node: new Keyring(district, nodes),
    operator: new Keyring(district, { ...nodes, operatorPrivate: privateKey }),
  };
};
