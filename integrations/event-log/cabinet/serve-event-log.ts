/**
 * Serves an event log over HTTP as MAXTIME controllers do, so that existing collection tools can
 * poll it. Any web page can send requests to 127.0.0.1, so the server rejects requests for other
 * host names.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import {
  listenFrom,
  refuse,
  rejectionOf,
  requestTimeouts,
} from '../../../runtime/http/local-http.ts';
import { parseClock } from '../formats/clock-text.ts';
import { LATE_MS_MAX } from '../recording/merge-records.ts';
import { MAXTIME_BEGIN, MAXTIME_END, maxtimeText } from '../writing/maxtime-text.ts';
import type { CabinetLog } from './read-cabinet-log.ts';

const HOST = '127.0.0.1';
const PATH = '/v1/asclog/xml/full';
const CONNECTIONS_MAX = 16;

export interface EventLogServer {
  readonly url: string;
  readonly close: () => void;
}

/** Starts the event log server. Throws `OperatorError` if the port is in use. */
export const serveEventLog = async (log: CabinetLog, port: number): Promise<EventLogServer> => {
  const server = createServer(requestTimeouts);
  server.maxConnections = CONNECTIONS_MAX;
  const at = await listenFrom(server, HOST, { first: port, tries: 1 });
  if (at === undefined)
    throw new OperatorError(`port ${port} is in use; choose another port with --serve`);
  const hosts = [`${HOST}:${at}`, `localhost:${at}`];
  server.on('request', (request, response) => void answer({ request, response, log, hosts }));
  return {
    url: `http://${HOST}:${at}${PATH}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
};

interface Asked {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly log: CabinetLog;
  readonly hosts: readonly string[];
}

const answer = async ({ request, response, log, hosts }: Asked): Promise<void> => {
  const rejection = rejectionOf(request, hosts);
  if (rejection) return refuse(response, ...rejection);
  const [path = '', query = ''] = (request.url ?? '').split('?');
  if (path !== PATH) return refuse(response, 404, `not found: the event log is at ${PATH}`);
  const given = new URLSearchParams(query).get('since');
  const since = given === null ? Number.NEGATIVE_INFINITY : parseClock(given, 'monthFirst');
  if (since === undefined)
    return refuse(response, 400, 'invalid since parameter; use the format 05-12-2026 08:00:00.0');
  try {
    await send(response, log, since);
  } catch (error) {
    refuse(response, 500, (error as Error).message);
  }
};

const HEADERS = {
  'content-type': 'text/xml; charset=utf-8',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

const send = async (response: ServerResponse, log: CabinetLog, since: number): Promise<void> => {
  const parts = xmlOf(log, since);
  // Read the first chunk before sending the status code, because the log may not exist.
  const { value: begin } = await parts.next();
  response.writeHead(200, HEADERS);
  response.write(begin);
  // The pipeline fails if the client disconnects, which needs no handling.
  await pipeline(Readable.from(parts), response).catch(() => {});
};

async function* xmlOf(log: CabinetLog, since: number): AsyncGenerator<string> {
  // Withhold the most recent events, so that a polling client does not miss one that is written
  // late.
  const untilMs = Date.now() - LATE_MS_MAX;
  let first = 1;
  let begin = MAXTIME_BEGIN;
  for await (const events of log.read({ since, untilMs })) {
    yield begin + maxtimeText(events, first);
    begin = '';
    first += events.length;
  }
  yield begin + MAXTIME_END;
}
