/** Creates and imports Ed25519 keys (RFC 8032), which files and records hold in base64url. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import { HOLDER_ID_CHARS } from '../../../protocol/cluster/message-authentication.ts';

export interface KeyPair {
  readonly public: string;
  readonly private: string;
}

export const importPublicKey = (x: string): KeyObject =>
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });

export const exportPublicKey = (key: KeyObject): string => key.export({ format: 'jwk' }).x ?? '';

/** Imports a raw private key. Any 32 bytes are a valid key. */
export const importPrivateKey = (d: string): KeyObject => {
  // The PKCS #8 DER prefix of an Ed25519 private key (RFC 8410, section 7).
  const head = Buffer.from('302e020100300506032b657004220420', 'hex');
  const der = Buffer.concat([head, Buffer.from(d, 'base64url')]);
  return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
};

export const toKeyPair = (privateKey: string): KeyPair => ({
  public: exportPublicKey(createPublicKey(importPrivateKey(privateKey))),
  private: privateKey,
});

export const newKeyPair = (): KeyPair => toKeyPair(randomBytes(32).toString('base64url'));

/** Returns the id by which messages and listings name a public key. */
export const keyIdOf = (publicKey: string): string => publicKey.slice(0, HOLDER_ID_CHARS);

/** Returns the first 132 bits of the SHA-256 hash of a text, in base64url. */
export const hashText = (text: string): string =>
  createHash('sha256').update(text).digest('base64url').slice(0, 22);

/** Returns the digest by which a revocation keeps a command, from the text that was signed. */
export const commandDigest = (signedText: string): string => hashText(signedText);
