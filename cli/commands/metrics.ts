/**
 * `greenwave metrics`: serves the figures of the nodes and lamp drivers on this host to Prometheus.
 * It reads them at their local sockets when it is asked, so none of them opens a port or waits for a
 * reader.
 */

import { serveMetrics } from '../../integrations/prometheus/metrics-server.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { absence } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument, interfaceOption, wholeNumber } from '../options/options.ts';

const METRICS_PORT = 9748;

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
    const server = await serveMetrics(district, { nodes, host, port });
    process.stdout.write(`${server.url}\n`);
    await stopped;
    server.close();
  });
