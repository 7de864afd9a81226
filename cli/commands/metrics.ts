/**
 * `greenwave metrics`: serves Prometheus metrics for the nodes and lamp drivers on this host. The
 * exporter queries their local sockets on each scrape, so nodes and drivers never open a metrics
 * port or wait for a scraper.
 */

import { serveMetrics } from '../../gateways/prometheus/metrics-server.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { withAllAdHocNodes } from '../../runtime/district/ad-hoc/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { validateLocalAddress } from '../../transport/host-addresses.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { integerInRange, interfaceOption } from '../options/options.ts';

const METRICS_PORT = 9748;

interface Options {
  readonly interface: string;
  readonly port: number;
}

export const metricsCommand: ClusterCommand = new ClusterCommand('metrics', { search: 'host' })
  .addDistrictArgument()
  .argument('[node...]', 'nodes that are expected to run on this host (default: all nodes found)')
  .addOption(interfaceOption())
  .option(
    '--port <number>',
    'port to listen on; 0 selects a free port',
    integerInRange(0, 65_535),
    METRICS_PORT,
  )
  .document({
    notes: [
      'Run one exporter on each host, under the same user account and with the same TMPDIR ' +
        'as the nodes. `/metrics` is the Prometheus endpoint. `/healthz` succeeds while this ' +
        'process is running, and `/readyz` succeeds while all nodes and lamp drivers on this ' +
        'host are running and each node has a leader. `greenwave up` serves the same endpoints alongside its web UI. See ' +
        'docs/operate/monitoring.md for all metrics, alert rules and a dashboard.',
    ],
    examples: [
      {
        does: 'Serve metrics for the nodes on this host',
        run: 'greenwave metrics',
        prints: 'http://127.0.0.1:9748/metrics',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal' },
  })
  .action(async (file: string | undefined, nodes: string[], { interface: host, port }: Options) => {
    const district = withAllAdHocNodes(await metricsCommand.selectDistrict(file));
    const known = district.intersections.flatMap(nodesOf);
    const unknown = nodes.find((node) => !known.includes(node));
    if (unknown !== undefined) {
      throw new OperatorError(
        `${nameDistrictSource(file, district)} has no node ${unknown}; available nodes: ${known.join(', ')}`,
      );
    }
    const interfaceError = validateLocalAddress(host);
    if (interfaceError !== undefined) throw new OperatorError(interfaceError);
    const stopped = waitForStopSignal();
    const server = await serveMetrics(district, { nodes, host, port });
    process.stdout.write(`${server.url}\n`);
    await stopped;
    server.close();
  });
