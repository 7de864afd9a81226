/**
 * Encrypts the TCP connections of a district that has keys, with TLS 1.3 and an ephemeral key
 * exchange. Both ends authenticate with their holders' keys (`certificate.ts`), or with the
 * pre-shared key of a district that has not finished its migration (RFC 8446, section 2.2).
 *
 * One handshake covers both. A client offers the pre-shared key if it has one, and a server that does
 * not accept it continues with certificates, as the standard requires. Neither end therefore needs to
 * know what the other has. TLS itself accepts any certificate, so no data may pass in either
 * direction before `authenticatePeer` has accepted it.
 *
 * Node.js exposes only OpenSSL's older PSK callback, which supports only SHA-256 in TLS 1.3. The
 * single cipher suite is therefore TLS_AES_128_GCM_SHA256, and no weaker suite is offered or
 * accepted.
 */
import { constants } from 'node:crypto';
import { createServer as createPlainServer, type Server, type Socket } from 'node:net';
import {
  connect,
  createSecureContext,
  createServer as createTlsServer,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import { HANDSHAKE_TIMEOUT_MS } from '../limits.ts';
import { acceptsSharedKey, type SharedKeys } from '../transport.ts';
import { createCertificate, readCertificate } from './certificate.ts';

const suite: SecureContextOptions = {
  minVersion: 'TLSv1.3',
  maxVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256',
  sigalgs: 'ed25519',
  ca: [],
  // Without tickets no session can be resumed, so a reused session proves the pre-shared key.
  secureOptions: constants.SSL_OP_NO_TICKET,
};

interface Credentials {
  /** The id of the key in the certificate, or undefined without one. */
  readonly keyId: string | undefined;
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

const credentialsCache = new WeakMap<SharedKeys, Credentials>();

/** Returns the TLS settings for the key that the process has now. */
const getCredentials = (keys: SharedKeys): Credentials => {
  const own = keys.holders?.own;
  const cached = credentialsCache.get(keys);
  if (cached && cached.keyId === own?.id) return cached;
  const certificate = own && {
    key: own.privateKeyPem,
    cert: createCertificate(own.privateKeyPem, keys.holders?.introductions() ?? []).toString(),
  };
  const options = { ...suite, ...certificate };
  const credentials = { keyId: own?.id, options, context: createSecureContext(options) };
  credentialsCache.set(keys, credentials);
  return credentials;
};

/** Returns false once the key with which a peer has authenticated is revoked or disabled. */
export type PeerCheck = () => boolean;

/** Checks the peer of a completed handshake. Returns undefined if it has no valid key. */
export const authenticatePeer = (socket: TLSSocket, keys: SharedKeys): PeerCheck | undefined => {
  const isValid = socket.isSessionReused()
    ? () => acceptsSharedKey(keys)
    : checkCertificate(socket, keys);
  return isValid?.() ? isValid : undefined;
};

const checkCertificate = (socket: TLSSocket, { holders }: SharedKeys): PeerCheck | undefined => {
  const der: Buffer | undefined = socket.getPeerCertificate()?.raw;
  const peer = der && readCertificate(der);
  if (!peer || !holders) return undefined;
  if (!holders.isValid(peer.key)) for (const bytes of peer.introductions) holders.learn(bytes);
  return () => holders.isValid(peer.key);
};

/** Wraps a connecting socket in TLS. On `secureConnect`, the caller must call `authenticatePeer`. */
export const wrapInTls = (socket: Socket, keys: SharedKeys): TLSSocket => {
  const shared = acceptsSharedKey(keys) ? keys.current : undefined;
  return connect({
    socket,
    secureContext: getCredentials(keys).context,
    rejectUnauthorized: false,
    ...(shared && { pskCallback: () => shared }),
    // Any peer with a valid key belongs to the district, so there is no host name to verify.
    checkServerIdentity: () => undefined,
  });
};

export interface ServerOptions {
  readonly noDelay: boolean;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelay: number;
}

/**
 * Creates a TCP server that calls `onConnection` for each accepted socket: once the peer has
 * authenticated if keys are configured, otherwise immediately. A peer that fails to is reported by
 * the event `tlsClientError`, whose listener must close the socket.
 */
export const createTcpServer = (
  options: ServerOptions,
  keys: SharedKeys | undefined,
  onConnection: (socket: Socket, isValid?: PeerCheck) => void,
): Server => {
  if (keys === undefined) return createPlainServer(options, onConnection);
  let credentials = getCredentials(keys);
  const server = createTlsServer({
    ...credentials.options,
    ...options,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    requestCert: true,
    rejectUnauthorized: false,
    pskCallback: (_, identity) => keys.of(identity) ?? null,
  });
  return server
    .prependListener('connection', () => {
      if (credentials === getCredentials(keys)) return;
      credentials = getCredentials(keys);
      server.setSecureContext(credentials.options);
    })
    .on('secureConnection', (socket) => {
      const isValid = authenticatePeer(socket, keys);
      if (isValid) return onConnection(socket, isValid);
      socket.on('error', () => {});
      server.emit('tlsClientError', new Error('its key is missing, unknown or revoked'), socket);
    });
};
