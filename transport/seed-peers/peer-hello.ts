/**
 * Encodes the hello, the only datagram of the peer exchange (`peer-exchange.ts`). It is one line:
 * a fixed prefix that no message starts with, a JSON object, a space and a MAC. The MAC is `-`
 * without keys. Its key is derived from the pre-shared key of TLS, so it depends on the district's
 * name and follows key rotation.
 *
 * A holder with a key of its own adds the last field `"holder":"KEY.SIGNATURE"`, which signs the
 * object without it. Once the shared key is disabled, the MAC is
 * `-` and only the signature counts.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { TAG_CHARS } from '../../protocol/cluster/message-authentication.ts';
import { parseValidJson } from '../../protocol/json.ts';
import {
  type Address,
  acceptsSharedKey,
  DATAGRAM_BYTES_MAX,
  type SharedKeys,
} from '../transport.ts';

const PREFIX = Buffer.from('greenwave-hello ');
const NO_MAC = '-';
const HOLDER_FIELD = /,"holder":"([\w-]{1,16})\.([\w-]{86})"\}$/;
const TOKEN = /^[\w-]{0,16}$/;

/** Maximum number of addresses in one hello. With this many it still fits an MTU of 1,280 bytes. */
export const HELLO_PEERS_MAX = 40;

export interface Hello {
  /** The sender's address. It is authenticated, unlike the datagram's source address. */
  readonly from: string;
  /** The token that the receiver must echo to prove that it receives at its address. */
  readonly token: string;
  /** The last token that the sender received from the receiver, or an empty string. */
  readonly echo: string;
  /** A checksum of the addresses of the sender and its active peers. */
  readonly checksum: string;
  /** Without this, release 0.11.0 expects a hello every five seconds. */
  readonly quiet?: true;
  /** True if the sender waits for a hello in return. */
  readonly asks?: true;
  /** The sender's TCP port, if it differs from the port in `from`. */
  readonly tcpPort?: number;
  /** Some or all of the sender's active peers. */
  readonly peers?: readonly string[];
  /** True if the sender is closing its socket. */
  readonly leaving?: true;
}

/** Why a hello was rejected. */
export type HelloFault =
  'malformed' | 'missing MAC' | 'unexpected MAC' | 'wrong key' | 'rate limit';

/** Parses `IP:PORT`. Returns undefined unless it is a unicast address in canonical form. */
export const parseAddress = (text: string): Address | undefined => {
  const [, host = '', digits] = /^([\d.]+):([1-9]\d{0,4})$/.exec(text) ?? [];
  const [firstOctet, port] = [Number.parseInt(host, 10), Number(digits)];
  return isIPv4(host) && firstOctet > 0 && firstOctet < 224 && port <= 65_535
    ? { host, port }
    : undefined;
};

export const isHello = (bytes: Buffer): boolean =>
  bytes.length >= PREFIX.length && PREFIX.compare(bytes, 0, PREFIX.length) === 0;

export const encodeHello = (hello: Hello, keys: SharedKeys | undefined): Buffer => {
  const body = addSignature(JSON.stringify(hello), keys);
  const mac = keys && acceptsSharedKey(keys) ? computeMac(body, keys.current) : NO_MAC;
  return Buffer.from(`${PREFIX}${body} ${mac}`);
};

/**
 * Verifies and parses a datagram for which `isHello` is true.
 *
 * @param mayVerify Decides whether a hello that is not yet authenticated is worth a signature check.
 */
export const decodeHello = (
  bytes: Buffer,
  keys: SharedKeys | undefined,
  mayVerify: (hello: Hello) => boolean = () => true,
): Hello | HelloFault => {
  if (bytes.length > DATAGRAM_BYTES_MAX) return 'malformed';
  const text = bytes.toString('latin1', PREFIX.length);
  const end = text.lastIndexOf(' ');
  if (end < 0) return 'malformed';
  const [body, mac] = [text.slice(0, end), text.slice(end + 1)];
  const fault = verifyMac(body, mac, keys);
  const field = HOLDER_FIELD.exec(body);
  if (!field) return fault ?? parseHello(body);
  if (!keys) return 'unexpected MAC';
  const [, keyId = '', signature = ''] = field;
  const unsigned = `${body.slice(0, field.index)}}`;
  const hello = parseHello(unsigned);
  if (fault === undefined || hello === 'malformed') return hello;
  if (!keys.holders?.isValid(keyId)) return 'wrong key';
  if (!mayVerify(hello)) return 'rate limit';
  return keys.holders.verify(buildSignedText(unsigned), signature, keyId) ? hello : 'wrong key';
};

/** Returns the id of the key that a hello claims to be signed with. Nothing is verified. */
export const readClaimedKeyId = (bytes: Buffer): string | undefined =>
  HOLDER_FIELD.exec(bytes.toString('latin1', 0, Math.max(0, bytes.lastIndexOf(' '))))?.[1];

const parseHello = (json: string): Hello | 'malformed' =>
  parseValidJson(json, hasHelloFields) ?? 'malformed';

/** The prefix separates a hello from every other text that a holder signs. */
const buildSignedText = (json: string): string => `peer.hello ${json}`;

const addSignature = (json: string, keys: SharedKeys | undefined): string => {
  const holders = keys?.holders;
  if (!holders?.own) return json;
  return `${json.slice(0, -1)},"holder":"${holders.own.id}.${holders.sign(buildSignedText(json))}"}`;
};

const computeMac = (body: string, { identity, psk }: SharedKeys['current']): string => {
  const key = createHmac('sha256', psk).update('greenwave 1 hello').digest();
  const tag = createHmac('sha256', key).update(body, 'latin1').digest('base64url');
  return `${identity}.${tag.slice(0, TAG_CHARS)}`;
};

const verifyMac = (
  body: string,
  mac: string,
  keys: SharedKeys | undefined,
): HelloFault | undefined => {
  if (!keys) return mac === NO_MAC ? undefined : 'unexpected MAC';
  if (mac === NO_MAC) return 'missing MAC';
  const [identity = ''] = mac.split('.');
  const psk = keys.of(identity);
  if (!psk) return 'wrong key';
  const [expected, actual] = [Buffer.from(computeMac(body, { identity, psk })), Buffer.from(mac)];
  const isValid = expected.length === actual.length && timingSafeEqual(expected, actual);
  return isValid ? undefined : 'wrong key';
};

const isToken = (value: unknown) => typeof value === 'string' && TOKEN.test(value);
const isAddress = (value: unknown) => typeof value === 'string' && !!parseAddress(value);

/** Unknown fields are ignored, so that later releases can add some. */
const hasHelloFields = (value: unknown): value is Hello => {
  if (typeof value !== 'object' || value === null) return false;
  const {
    from,
    token,
    echo,
    checksum,
    peers = [],
    leaving = true,
    quiet = true,
    asks = true,
    tcpPort = 1,
  }: Record<string, unknown> = {
    ...value,
  };
  return (
    isAddress(from) &&
    [token, echo, checksum].every(isToken) &&
    Array.isArray(peers) &&
    peers.every(isAddress) &&
    [leaving, quiet, asks].every((flag) => flag === true) &&
    Number.isInteger(tcpPort)
  );
};
