/**
 * Encrypts the TCP connections of a district that has keys. It uses TLS 1.3 with a pre-shared key
 * and an ephemeral key exchange (RFC 8446, section 2.2). This needs neither certificates nor a
 * correct clock, and provides forward secrecy if a key leaks later.
 *
 * Node.js exposes only OpenSSL's older PSK callback, which supports only SHA-256 in TLS 1.3. The
 * single cipher suite is therefore TLS_AES_128_GCM_SHA256, and no weaker suite is offered or
 * accepted.
 */
import { createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { connect, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { HANDSHAKE_TIMEOUT_MS } from '../limits.ts';
import type { SharedKeys } from '../transport.ts';

const suite = {
  minVersion: 'TLSv1.3',
  maxVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256',
} as const;

/**
 * Wraps a connecting socket in TLS. The `secureConnect` event confirms that the peer also has the
 * key.
 */
export const wrapInTls = (socket: Socket, keys: SharedKeys): TLSSocket =>
  connect({
    ...suite,
    socket,
    pskCallback: () => keys.current,
    // Any peer that has the key belongs to the district, so there is no host name to verify.
    checkServerIdentity: () => undefined,
  });

export interface ServerOptions {
  readonly noDelay: boolean;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelay: number;
}

/**
 * Creates a TCP server that calls `onConnection` for each accepted socket: after the TLS handshake
 * if keys are configured, otherwise immediately.
 */
export const createTcpServer = (
  options: ServerOptions,
  keys: SharedKeys | undefined,
  onConnection: (socket: Socket) => void,
): Server =>
  keys === undefined
    ? createPlainServer(options, onConnection)
    : createTlsServer(
        {
          ...suite,
          ...options,
          handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
          pskCallback: (_, identity) => keys.of(identity) ?? null,
        },
        onConnection,
      );
