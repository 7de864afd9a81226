/**
 * Creates and reads the self-signed X.509 certificates with which TLS carries a holder's Ed25519 key
 * (RFC 5280, RFC 8410). As in libp2p and Syncthing, a certificate is only a container: the handshake
 * proves possession of its key, and the key records say whether that key is valid. Its names, dates
 * and signature are never checked, so no connection depends on a clock.
 *
 * The holder's introductions are the certificate's alternative names, so a peer that has never seen
 * the key can accept the first connection. OpenSSL parses them with the rest. Only the encoder is
 * ours, because `node:crypto` cannot create certificates.
 */
import { createPrivateKey, createPublicKey, sign, X509Certificate } from 'node:crypto';
import { DATAGRAM_BYTES_MAX, INTRODUCTIONS_MAX } from '../transport.ts';

const INTRODUCTION_URI = 'urn:greenwave:introduction:';
const INTRODUCTION_NAME = new RegExp(`^URI:${INTRODUCTION_URI}([\\w-]+)$`);

/** Encodes one DER value of less than 64 KiB (X.690, section 8.1). */
const encodeDer = (tag: number, ...parts: Uint8Array[]): Buffer => {
  const content = Buffer.concat(parts);
  const size = content.length;
  const length =
    size < 0x80 ? [size] : size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
};

const sequence = (...parts: Uint8Array[]) => encodeDer(0x30, ...parts);
const objectId = (hex: string) => encodeDer(0x06, Buffer.from(hex, 'hex'));
const integer = (value: number) => encodeDer(0x02, Buffer.from([value]));

const VERSION_3 = encodeDer(0xa0, integer(2));
const ED25519 = sequence(objectId('2b6570'));
const COMMON_NAME = sequence(objectId('550403'), encodeDer(0x0c, Buffer.from('greenwave')));
const NAME = sequence(encodeDer(0x31, COMMON_NAME));
/** From 1970, without an expiry date (RFC 5280, section 4.1.2.5). */
const VALIDITY = sequence(
  encodeDer(0x17, Buffer.from('700101000000Z')),
  encodeDer(0x18, Buffer.from('99991231235959Z')),
);

const encodeAlternativeNames = (introductions: readonly Uint8Array[]): Buffer => {
  const uris = introductions.map((bytes) =>
    encodeDer(0x86, Buffer.from(`${INTRODUCTION_URI}${Buffer.from(bytes).toString('base64url')}`)),
  );
  const extension = sequence(objectId('551d11'), encodeDer(0x04, sequence(...uris)));
  return encodeDer(0xa3, sequence(extension));
};

export const createCertificate = (
  privateKeyPem: string,
  introductions: readonly Uint8Array[],
): X509Certificate => {
  const privateKey = createPrivateKey(privateKeyPem);
  const publicKey = createPublicKey(privateKey).export({ format: 'der', type: 'spki' });
  const extensions = introductions.length > 0 ? [encodeAlternativeNames(introductions)] : [];
  const body = sequence(
    VERSION_3,
    integer(1),
    ED25519,
    NAME,
    VALIDITY,
    NAME,
    publicKey,
    ...extensions,
  );
  const signature = encodeDer(0x03, Buffer.from([0]), sign(null, body, privateKey));
  return new X509Certificate(sequence(body, ED25519, signature));
};

export interface CertifiedKey {
  /** The Ed25519 public key in base64url. */
  readonly key: string;
  readonly introductions: readonly Uint8Array[];
}

/** Reads a peer's certificate. Returns undefined if it is malformed or has another kind of key. */
export const readCertificate = (der: Uint8Array): CertifiedKey | undefined => {
  try {
    const { publicKey, subjectAltName = '' } = new X509Certificate(der);
    if (publicKey.asymmetricKeyType !== 'ed25519') return undefined;
    const introductions = subjectAltName
      .split(', ', INTRODUCTIONS_MAX)
      .map((name) => Buffer.from(INTRODUCTION_NAME.exec(name)?.[1] ?? '', 'base64url'))
      .filter(({ length }) => length > 0 && length <= DATAGRAM_BYTES_MAX);
    return { key: publicKey.export({ format: 'jwk' }).x ?? '', introductions };
  } catch {
    return undefined;
  }
};
