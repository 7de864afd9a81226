/**
 * Keeps other users of this host from reading what a local server shows. A TCP port has no file
 * permissions, but Linux lists the owner of every socket (proc_net(5)). Where it does not, or on
 * another system, every connection is accepted. A token in the URL would work everywhere, but the
 * receivers of `@statelyai/inspect` and bookmarks connect to a fixed address.
 */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { endianness } from 'node:os';
import { ignoreErrors } from '../../protocol/ignore-errors.ts';

type Connection = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>;

const ROOT_UID = 0;
const UID_COLUMN = 7;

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

/** Returns the reason for rejecting a connection to 127.0.0.1, or undefined if its user may read. */
export const checkLocalUser = (
  connection: Connection,
  uids = listOwnUids(),
): string | undefined => {
  const rows = readTable('tcp');
  // A working table has at least the server's own socket.
  if (rows.length === 0) return undefined;
  const client = formatEndpoint(connection.remoteAddress, connection.remotePort);
  const server = formatEndpoint(connection.localAddress, connection.localPort);
  const isClient = ([, from = '', to = '']: string[]) =>
    from.endsWith(client) && to.endsWith(server);
  // The kernel can skip a row while other sockets close, so a miss is read once more.
  const row = rows.find(isClient) ?? [...readTable('tcp6'), ...readTable('tcp')].find(isClient);
  return row && uids.includes(Number(row[UID_COLUMN]))
    ? undefined
    : 'the connection belongs to another user; open the page as the user who runs this command';
};
