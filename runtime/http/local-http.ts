/**
 * What the HTTP servers on this host have in common. Any web page can send requests to them. So they
 * check by which name they are asked, slow requests are ended, and even an error response cannot be
 * framed or taken for another type of content.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** How long a client may take to send its request. In milliseconds. */
const REQUEST_MS_MAX = 5_000;

export const requestTimeouts = {
  requestTimeout: REQUEST_MS_MAX,
  headersTimeout: REQUEST_MS_MAX,
  connectionsCheckingInterval: REQUEST_MS_MAX / 5,
};

const HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

/**
 * Listens at the first free port of `tries` from `first` on, and returns it; undefined when all are
 * taken.
 */
export const listenFrom = async (
  server: Server,
  host: string,
  { first, tries }: { readonly first: number; readonly tries: number },
): Promise<number | undefined> => {
  for (let port = first; port < first + tries; port += 1) {
    const isOurs = await new Promise<boolean>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) =>
        error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
      );
      server.listen(port, host, () => resolve(true));
    });
    server.removeAllListeners('error');
    const address = server.address();
    if (isOurs && typeof address === 'object' && address) return address.port;
  }
  return undefined;
};

/**
 * Why a request is rejected, with its status code; undefined when it may be answered. `hosts` are the
 * names of this server: a page of another site, whose name leads here, asks by its own.
 */
export const rejectionOf = (
  { method, headers: { host = '' } }: IncomingMessage,
  hosts: readonly string[],
): readonly [code: number, why: string] | undefined => {
  if (!hosts.includes(host)) return [403, 'asked for by another name'];
  return method === 'GET' || method === 'HEAD' ? undefined : [405, 'only GET'];
};

/** Answers with text. Node leaves the text out where only the headers were asked for. */
export const answerText = (
  response: ServerResponse,
  code: number,
  text: string,
  type: string = HEADERS['content-type'],
): void => {
  response.writeHead(code, { ...HEADERS, 'content-type': type }).end(text);
};

export const refuse = (response: ServerResponse, code: number, why: string): void =>
  answerText(response, code, `${why}\n`);

/** Rejects a WebSocket. */
export const refuseUpgrade = (socket: Duplex, why: string): void => {
  const lines = Object.entries({ connection: 'close', ...HEADERS }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  socket.end(`HTTP/1.1 403 Forbidden\r\n${lines.join('')}\r\n${why}\n`);
};
