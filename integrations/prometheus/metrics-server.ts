/** The HTTP server for the Prometheus metrics and health checks of one host. */

import { createServer } from 'node:http';
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { listenFrom, refuse, rejectionOf, requestTimeouts } from '../../runtime/http/local-http.ts';
import { metricsEndpoints } from './endpoints.ts';

/** Enough for a few Prometheus servers and health probes, each with a persistent connection. */
const CONNECTIONS_MAX = 32;

export interface MetricsServerOptions {
  /** The nodes expected on this host, in addition to those that are discovered. */
  readonly nodes: readonly string[];
  readonly host: string;
  /** The port to listen on. 0 selects a free port. */
  readonly port: number;
}

export interface MetricsServer {
  /** The URL for Prometheus to scrape. */
  readonly url: string;
  close(): void;
}

/** Resolves when the server is listening. Throws an `OperatorError` if the port is in use. */
export const serveMetrics = async (
  district: District,
  { nodes, host, port }: MetricsServerOptions,
): Promise<MetricsServer> => {
  const answer = metricsEndpoints(district, nodes);
  const server = createServer(requestTimeouts);
  server.maxConnections = CONNECTIONS_MAX;
  const at = await listenFrom(server, host, { first: port, tries: 1 });
  if (at === undefined)
    throw new OperatorError(`port ${port} is in use; choose another port with --port`);
  const names = [`${host}:${at}`, ...(host === '127.0.0.1' ? [`localhost:${at}`] : [])];
  server.on('request', (request, response) => {
    const rejection = rejectionOf(request, names);
    const path = (request.url ?? '/').split('?', 1)[0] ?? '/';
    if (rejection) refuse(response, ...rejection);
    else if (!answer(path, response)) refuse(response, 404, 'not found: see /metrics');
  });
  return {
    url: `http://${names[0]}/metrics`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
};
