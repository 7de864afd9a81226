/**
 * Serves an event log as MAXTIME controllers do, so that tools which collect from them collect here.
 * Any web page can send requests to 127.0.0.1: the server answers only to its own names.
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

/** Throws an `OperatorError` if the port is taken. */
export const serveEventLog = async (log: CabinetLog, port: number): Promise<EventLogServer> => {
  const server = createServer(requestTimeouts);
  server.maxConnections = CONNECTIONS_MAX;
  const at = await listenFrom(server, HOST, { first: port, tries: 1 });
  if (at === undefined) throw new OperatorError(`port ${port} is taken; name another by --serve`);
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
  if (path !== PATH) return refuse(response, 404, `the log is at ${PATH}`);
  const given = new URLSearchParams(query).get('since');
  const since = given === null ? Number.NEGATIVE_INFINITY : parseClock(given, 'monthFirst');
  if (since === undefined)
    return refuse(response, 400, 'since is no time, as 05-12-2026 08:00:00.0');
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
  // The log is opened before the first part, and may be missing.
  const { value: begin } = await parts.next();
  response.writeHead(200, HEADERS);
  response.write(begin);
  // A client that goes away needs no answer.
  await pipeline(Readable.from(parts), response).catch(() => {});
};

async function* xmlOf(log: CabinetLog, since: number): AsyncGenerator<string> {
  // Who asks next time for what is new must not miss an event that is written late.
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
