/**
 * Authenticates a gateway's response, and binds it to the district and to the request. Otherwise an
 * intermediate server could falsify the status, for example by reporting working lamps as dark.
 *
 * A gateway signs with its own key and attaches its grants. Only a key with the role `gateway` counts,
 * so a stolen board or laptop cannot answer for the district. The MAC of the shared secret is added
 * and accepted until the shared keys are disabled.
 */
import { createHash } from 'node:crypto';
import { certifiedKeyOf } from '../../../protocol/cluster/key-records.ts';
import type { Keyring } from '../../../runtime/keys/authentication/keyring.ts';

/** The NATS headers that carry the proofs. */
const MAC_HEADER = 'Greenwave-Proof';
const SIGNATURE_HEADER = 'Greenwave-Signature';
const CERTIFICATE_HEADER = 'Greenwave-Certificate';

export interface Response {
  /** The id of the request. */
  readonly id: string;
  readonly bytes: Uint8Array;
}

const buildAuthenticatedText = ({ id, bytes }: Response): string =>
  `city.answer ${id} ${createHash('sha256').update(bytes).digest('base64url')}`;

/** Returns the headers that authenticate a response. */
export const proveResponse = (keys: Keyring, response: Response): Map<string, string> => {
  const text = buildAuthenticatedText(response);
  const proofs = new Map<string, string>();
  const shared = keys.shared?.enabled;
  if (shared) proofs.set(MAC_HEADER, shared.computeTextMac(text));
  if (keys.holder) {
    proofs.set(SIGNATURE_HEADER, keys.signText(text)).set(CERTIFICATE_HEADER, keys.grant ?? '');
  }
  return proofs;
};

/** `gateway`: signed by a valid gateway. `shared`: only the MAC is valid. */
export type ResponseVerdict = { readonly by: 'gateway' | 'shared' } | { readonly problem: string };

export const verifyResponse = (
  keys: Keyring,
  response: Response,
  headers: { get(name: string): string | undefined } | undefined,
): ResponseVerdict => {
  const text = buildAuthenticatedText(response);
  const read = (name: string) => headers?.get(name) ?? '';
  const certificate = read(CERTIFICATE_HEADER);
  const signer = keys.verifyHolder(text, read(SIGNATURE_HEADER), certificate);
  if (signer?.role === 'gateway') return { by: 'gateway' };
  const claimed = keys.registry.find(certifiedKeyOf(certificate) ?? '');
  if (claimed?.isRevoked) return { problem: `the key of ${claimed.name} is revoked` };
  if (keys.shared?.enabled?.verifyTextMac(text, read(MAC_HEADER))) return { by: 'shared' };
  if (signer) return { problem: `the key of ${signer.name} is not that of a gateway` };
  return {
    problem: 'either the district uses different keys, or the response was forged in transit',
  };
};
