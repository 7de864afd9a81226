/** The HTTP server for the Prometheus metrics and health checks of one host. */

import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { checkRequest, sendRejection, startLocalServer } from '../../runtime/http/local-http.ts';
import { createMetricsHandler } from './endpoints.ts';

/**
 * Maximum number of connections: enough for a few Prometheus servers and health probes, each with a
 * persistent connection.
 */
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
  const handle = createMetricsHandler(district, nodes);
  const http = await startLocalServer({ host, port, connectionsMax: CONNECTIONS_MAX });
  if (!http) throw new OperatorError(`port ${port} is in use; choose another port with --port`);
  const allowedHosts = [
    `${host}:${http.port}`,
    ...(host === '127.0.0.1' ? [`localhost:${http.port}`] : []),
  ];
  http.server.on('request', (request, response) => {
    const rejection = checkRequest(request, allowedHosts);
    const path = (request.url ?? '/').split('?', 1)[0] ?? '/';
    if (rejection) sendRejection(response, ...rejection);
    else if (!handle(path, response)) sendRejection(response, 404, 'not found: see /metrics');
  });
  return {
    url: `http://${allowedHosts[0]}/metrics`,
    close: http.close,
  };
};
