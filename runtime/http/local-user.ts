/**
 * Keeps other users of this host from reading what a local server shows. A TCP port has no file
 * permissions, so a reader presents the token of the printed address. Linux lists the owner of
 * every socket (proc_net(5)), so there the command's own user needs no token, and bookmarks work.
 *
 * Any user can also take the inspector's port, so a sender checks the server in turn: by the owner
 * of its sockets, which also covers an SSH tunnel, or by a proof of the user's secret.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIPv4, type Socket } from 'node:net';
import { endianness } from 'node:os';
import { ignoreErrors } from '../../protocol/ignore-errors.ts';
import { loadUserSecret } from '../keys/user-secret.ts';

type Connection = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>;

const ROOT_UID = 0;
const UID_COLUMN = 7;
/** A socket that its process has closed has the inode 0, and is listed as root's. */
const INODE_COLUMN = 9;

const readTable = (name: string): string[][] =>
  (ignoreErrors(() => readFileSync(`/proc/net/${name}`, 'latin1')) ?? '')
    .split('\n')
    .slice(1, -1)
    .map((line) => line.trim().split(/\s+/));

/** Formats an IPv4 endpoint as the table does. In the IPv6 table, a mapped address ends in this. */
const formatEndpoint = (address = '', port = 0): string => {
  const bytes = Buffer.from(address.split('.').map(Number));
  if (endianness() === 'LE') bytes.reverse();
  return `${bytes.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
};

const listOwnUids = (): (number | undefined)[] => [
  ROOT_UID,
  process.geteuid?.(),
  Number(process.env['SUDO_UID']),
];

const isOwnUser = (connection: Connection, uids: readonly (number | undefined)[]): boolean => {
  const client = formatEndpoint(connection.remoteAddress, connection.remotePort);
  const server = formatEndpoint(connection.localAddress, connection.localPort);
  const isClient = ([, from = '', to = '']: string[]) =>
    from.endsWith(client) && to.endsWith(server);
  // The kernel can skip a row while other sockets close, so a miss is read once more.
  const row =
    readTable('tcp').find(isClient) ?? [...readTable('tcp6'), ...readTable('tcp')].find(isClient);
  return row !== undefined && row[INODE_COLUMN] !== '0' && uids.includes(Number(row[UID_COLUMN]));
};

/** Generates the secret token of one run. */
export const generateToken = (): string => randomBytes(18).toString('base64url');

export const isValidToken = (candidate: string, token: string): boolean => {
  const [a, b] = [Buffer.from(candidate), Buffer.from(token)];
  return a.length === b.length && timingSafeEqual(a, b);
};

/** Returns a token if readers need one. A working table has at least the listening socket. */
export const generateReaderToken = (): string | undefined =>
  readTable('tcp').length === 0 ? generateToken() : undefined;

/** Returns the reason for rejecting a connection to 127.0.0.1, or undefined if it may read. */
export const checkReader = (
  { socket, url = '' }: { readonly socket: Connection; readonly url?: string | undefined },
  token: string | undefined,
  uids = listOwnUids(),
): string | undefined => {
  const presented = new URLSearchParams(url.split('?')[1]).get('token') ?? '';
  return (token !== undefined && isValidToken(presented, token)) || isOwnUser(socket, uids)
    ? undefined
    : 'the connection may belong to another user; open the address that the command printed, as the user who runs it';
};

/** The page reads its token from the fragment, which browsers do not send to servers. */
export const withToken = (page: string, token: string | undefined): string =>
  token === undefined ? page : `${page}#token=${token}`;

/** The request header with a sender's nonce. */
export const CHALLENGE_HEADER = 'greenwave-challenge';

/**
 * Returns the proof that this user's server at `HOST:PORT` has received the nonce, unless the secret
 * is unavailable. The address keeps another server from relaying the nonce.
 */
export const proveUser = (address: string, nonce: string): string | undefined =>
  ignoreErrors(() =>
    createHmac('sha256', loadUserSecret())
      .update(`greenwave 1 server ${address} ${nonce}`)
      .digest('base64url'),
  );

/** One connection of a sender to a server, which it must check before it sends anything. */
export class ServerCheck {
  /** The address to connect to. `localhost` is replaced, because it stands for two addresses. */
  readonly url: URL;
  readonly #nonce = generateToken();
  readonly headers = { [CHALLENGE_HEADER]: this.#nonce };

  constructor(url: URL | string) {
    this.url = new URL(url);
    if (this.url.hostname === 'localhost') this.url.hostname = '127.0.0.1';
  }

  /** Returns false if the server, which has responded, is on this host and may be another user's. */
  isTrusted(proof: string, uids = listOwnUids()): boolean {
    const { hostname, port: portText } = this.url;
    const isIPv6 = hostname === '[::1]';
    if (!isIPv6 && !(isIPv4(hostname) && hostname.startsWith('127.'))) return true;
    const port = Number(portText || 80);
    // Bun does not reveal its end of the connection, so all sockets at the server's address count.
    const server = formatEndpoint(isIPv6 ? '0.0.0.1' : hostname, port);
    const owners = [...readTable('tcp'), ...readTable('tcp6')]
      .filter((row) => row[1]?.endsWith(server) && row[INODE_COLUMN] !== '0')
      .map((row) => Number(row[UID_COLUMN]));
    if (owners.length > 0 && owners.every((uid) => uids.includes(uid))) return true;
    const expected = proof === '' ? undefined : proveUser(`${hostname}:${port}`, this.#nonce);
    return expected !== undefined && isValidToken(proof, expected);
  }
}
