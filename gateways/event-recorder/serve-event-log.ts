/**
 * Serves an event log over HTTP as MAXTIME controllers do, so that existing collection tools can
 * poll it. Any web page can send requests to 127.0.0.1, so the server rejects requests for other
 * host names.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { parseTimestamp } from '../../formats/event-log/formats/timestamp-text.ts';
import { LATE_MS_MAX } from '../../formats/event-log/recording/merge-records.ts';
import {
  formatMaxtimeEvents,
  MAXTIME_BEGIN,
  MAXTIME_END,
} from '../../formats/event-log/writing/maxtime-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { checkRequest, sendRejection, startLocalServer } from '../../runtime/http/local-http.ts';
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
  const http = await startLocalServer({ host: HOST, port, connectionsMax: CONNECTIONS_MAX });
  if (!http) throw new OperatorError(`port ${port} is in use; choose another port with --serve`);
  const hosts = [`${HOST}:${http.port}`, `localhost:${http.port}`];
  http.server.on(
    'request',
    (request, response) => void handleRequest({ request, response, log, hosts }),
  );
  return {
    url: `http://${HOST}:${http.port}${PATH}`,
    close: http.close,
  };
};

interface RequestContext {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly log: CabinetLog;
  readonly hosts: readonly string[];
}

const handleRequest = async ({ request, response, log, hosts }: RequestContext): Promise<void> => {
  const rejection = checkRequest(request, hosts);
  if (rejection) return sendRejection(response, ...rejection);
  const [path = '', query = ''] = (request.url ?? '').split('?');
  if (path !== PATH) return sendRejection(response, 404, `not found: the event log is at ${PATH}`);
  const sinceText = new URLSearchParams(query).get('since');
  const since =
    sinceText === null ? Number.NEGATIVE_INFINITY : parseTimestamp(sinceText, 'monthFirst');
  if (since === undefined)
    return sendRejection(
      response,
      400,
      'invalid since parameter; use the format 05-12-2026 08:00:00.0',
    );
  try {
    await send(response, log, since);
  } catch (error) {
    sendRejection(response, 500, (error as Error).message);
  }
};

const HEADERS = {
  'content-type': 'text/xml; charset=utf-8',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

const send = async (response: ServerResponse, log: CabinetLog, since: number): Promise<void> => {
  const chunks = streamXml(log, since);
  // Read the first chunk before sending the status code, because the log may not exist.
  const { value: firstChunk } = await chunks.next();
  response.writeHead(200, HEADERS);
  response.write(firstChunk);
  // The pipeline fails if the client disconnects, which needs no handling.
  await pipeline(Readable.from(chunks), response).catch(() => {});
};

async function* streamXml(log: CabinetLog, since: number): AsyncGenerator<string> {
  // Withhold the most recent events, so that a polling client does not miss one that is written
  // late.
  const untilMs = Date.now() - LATE_MS_MAX;
  let firstId = 1;
  let prefix = MAXTIME_BEGIN;
  for await (const events of log.read({ since, untilMs, isPoll: true })) {
    yield prefix + formatMaxtimeEvents(events, firstId);
    prefix = '';
    firstId += events.length;
  }
  yield prefix + MAXTIME_END;
}
