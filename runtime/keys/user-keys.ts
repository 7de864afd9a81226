/**
 * The keys of an application's members that have no key file. They derive from the user's secret, so
 * all members of one user on this host have them, and nobody else.
 *
 * Messages carry the MAC of a shared key. Connections use a certificate that all members share instead
 * of TLS's pre-shared key, which Bun and Deno lack. Neither depends on the cluster's name, so the
 * clusters of one user can share a discovery address.
 */
import { hkdfSync, randomBytes, sign, verify } from 'node:crypto';
import {
  type MessageAuthenticator,
  USER_KEY_ID,
} from '../../protocol/cluster/message-authentication.ts';
import type { SharedKeys } from '../../transport/transport.ts';
import { importPrivateKey, importPublicKey, keyIdOf, toKeyPair } from './holders/key-pair.ts';
import { SECRET_BYTES, SharedKeyring } from './shared/shared-keyring.ts';
import { loadUserSecret } from './user-secret.ts';

export interface UserKeys {
  readonly seal: MessageAuthenticator;
  readonly links: SharedKeys;
}

const createSeal = (secret: Uint8Array): MessageAuthenticator => {
  const keys = new SharedKeyring('', { district: [{ secret, isSealing: true, id: USER_KEY_ID }] });
  return {
    hasOperators: false,
    isOperator: false,
    isUserKey: true,
    seal: (bytes, as) => keys.seal(bytes, as),
    open: (bytes) => keys.open(bytes),
    nonce: () => randomBytes(16).toString('base64url'),
  };
};

const createLinkKeys = (secret: Uint8Array): SharedKeys => {
  const seed = hkdfSync('sha256', secret, '', 'greenwave 1 user certificate', SECRET_BYTES);
  const pair = toKeyPair(Buffer.from(seed).toString('base64url'));
  const [privateKey, publicKey] = [importPrivateKey(pair.private), importPublicKey(pair.public)];
  const id = keyIdOf(pair.public);
  return {
    get current(): never {
      throw new Error("the user's keys have no pre-shared key");
    },
    of: () => undefined,
    holders: {
      acceptsSharedKey: false,
      own: { id, privateKeyPem: privateKey.export({ format: 'pem', type: 'pkcs8' }).toString() },
      isValid: (key) => key === pair.public || key === id,
      sign: (text) => sign(null, Buffer.from(text), privateKey).toString('base64url'),
      verify: (text, signature) =>
        verify(null, Buffer.from(text), publicKey, Buffer.from(signature, 'base64url')),
      introductions: () => [],
      isIntroduction: () => false,
      learn: () => {},
      onChange: () => () => {},
    },
  };
};

/** Throws an `OperatorError` if the user's secret is unavailable. */
export const loadUserKeys = (): UserKeys => {
  const secret = loadUserSecret();
  return { seal: createSeal(secret), links: createLinkKeys(secret) };
};
