/**
 * Encrypts the TCP connections of a district with keys. It uses TLS 1.3 with a pre-shared key and
 * an ephemeral key exchange (RFC 8446, section 2.2). So neither certificates nor a correct clock
 * are needed, and recorded traffic stays secret when a key leaks later.
 *
 * Node offers OpenSSL's older callback for pre-shared keys, which in TLS 1.3 supports the hash
 * SHA-256 only. So there is one cipher suite, TLS_AES_128_GCM_SHA256, and nothing weaker is offered
 * or accepted.
 */
import { createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { connect, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import type { SharedKeys } from './keyring.ts';
import { HANDSHAKE_MS_MAX } from './limits.ts';

const suite = {
  minVersion: 'TLSv1.3',
  maxVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256',
} as const;

/**
 * Runs TLS over a socket that is connecting. The event 'secureConnect' means that the peer has the
 * key too.
 */
export const wrapInTls = (socket: Socket, keys: SharedKeys): TLSSocket =>
  connect({
    ...suite,
    socket,
    pskCallback: () => keys.current,
    // Every peer that has the key belongs to the district; there is no host name to compare.
    checkServerIdentity: () => undefined,
  });

export interface ServerOptions {
  readonly noDelay: boolean;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelay: number;
}

/**
 * Creates a server that calls `joined` with each socket that may be read: with keys, after the
 * handshake; without keys, at once.
 */
export const createTcpServer = (
  options: ServerOptions,
  keys: SharedKeys | undefined,
  joined: (socket: Socket) => void,
): Server =>
  keys === undefined
    ? createPlainServer(options, joined)
    : createTlsServer(
        {
          ...suite,
          ...options,
          handshakeTimeout: HANDSHAKE_MS_MAX,
          pskCallback: (_, identity) => keys.of(identity) ?? null,
        },
        joined,
      );
