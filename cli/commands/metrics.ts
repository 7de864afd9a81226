/**
 * `greenwave metrics`: serves the figures of the nodes and lamp drivers on this host to Prometheus.
 * It reads them at their local sockets when it is asked, so none of them opens a port or waits for a
 * reader.
 */
import { createServer } from 'node:http';
import { metricsEndpoints } from '../../integrations/prometheus/endpoints.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { listenFrom, refuse, rejectionOf, requestTimeouts } from '../../runtime/http/local-http.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { absence } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument, interfaceOption, wholeNumber } from '../options/options.ts';

const METRICS_PORT = 9748;
/** Enough for a few Prometheus servers and probes, each with a connection that it keeps. */
const CONNECTIONS_MAX = 32;

interface Options {
  readonly interface: string;
  readonly port: number;
}

export const metricsCommand: DocumentedCommand = new DocumentedCommand('metrics')
  .addArgument(districtArgument())
  .argument('[node...]', 'nodes that should run on this host (default: those that are found)')
  .addOption(interfaceOption())
  .option(
    '--port <number>',
    'port to listen on; 0 takes a free one',
    wholeNumber(0, 65_535),
    METRICS_PORT,
  )
  .document({
    notes: [
      'Run one on each host, as the user of the nodes and with their TMPDIR. `/metrics` is for Prometheus, `/healthz` answers while this process runs, and `/readyz` when all nodes and lamp drivers of this host do. `greenwave up` serves the same beside its page. docs/metrics.md has all metrics, alert rules and a dashboard.',
    ],
    examples: [
      {
        does: 'Serve the figures of the nodes on this host',
        run: 'greenwave metrics',
        prints: 'http://127.0.0.1:9748/metrics',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal' },
  })
  .action(async (file: string, nodes: string[], { interface: host, port }: Options) => {
    const district = readDistrict(file);
    const known = district.intersections.flatMap(nodesOf);
    const unknown = nodes.find((node) => !known.includes(node));
    if (unknown !== undefined) {
      throw new OperatorError(`${file} has no node ${unknown}; it has ${known.join(', ')}`);
    }
    const absent = absence(host);
    if (absent !== undefined) throw new OperatorError(absent);
    const stopped = stopSignal();
    const answer = metricsEndpoints(district, nodes);
    const server = createServer(requestTimeouts);
    server.maxConnections = CONNECTIONS_MAX;
    const at = await listenFrom(server, host, { first: port, tries: 1 });
    if (at === undefined) throw new OperatorError(`port ${port} is taken; name another by --port`);
    const names = [`${host}:${at}`, ...(host === '127.0.0.1' ? [`localhost:${at}`] : [])];
    server.on('request', (request, response) => {
      const rejection = rejectionOf(request, names);
      const path = (request.url ?? '/').split('?', 1)[0] ?? '/';
      if (rejection) refuse(response, ...rejection);
      else if (!answer(path, response)) refuse(response, 404, 'not found: see /metrics');
    });
    process.stdout.write(`http://${names[0]}/metrics\n`);
    await stopped;
    server.close();
    server.closeAllConnections();
  });
