/**
 * Shows a cabinet's node to the outside, across its incarnations: in the journal, in an inspector,
 * and on the local sockets for its status, its forecast and its live feed.
 */
import { realClock } from '../../../actors/bus/clock.ts';
import type { GreenwaveNode, NodeOptions } from '../../../actors/district/node/node.ts';
import { InspectorFeed } from '../../../actors/district/observability/inspector-feed.ts';
import { LiveFeed } from '../../../actors/district/observability/live-feed.ts';
import { statusSocket } from '../../../cabinet/host/address.ts';
import type { AlarmKind } from '../../../protocol/district/alarm-table.ts';
import type { Host } from '../../host/node-host.ts';
import { InspectorStream } from '../inspector-client.ts';
import { feedSocket } from '../live-feed/feed-address.ts';
import { serveFeed } from '../live-feed/feed-server.ts';
import { MissingNodes } from '../missing-nodes.ts';
import { NodeStatusCollector } from '../node-status.ts';
import { serveForecast } from '../sockets/forecast-socket.ts';
import { serveStatus } from '../sockets/status-socket.ts';
import type { RunNodeOptions } from './run-node-options.ts';

export const createCabinetMonitoring = (
  { address, reporter: { report } }: Host<AlarmKind>,
  options: RunNodeOptions,
  intersection: string,
) => {
  const { district, id, peers, journal, inspect: url, insecure, clock = realClock } = options;
  const identity = { district: district.name, node: id };
  const name = `${district.name}/${id}`;
  const stream =
    url === undefined ? undefined : new InspectorStream({ url, name, insecure, report });
  const feed = new LiveFeed({ ...identity, intersection, clock, wall: Date.now });
  const missing = new MissingNodes({ id, district, interface: address, peers, clock, report });
  const collector = new NodeStatusCollector();
  let inspector: InspectorFeed | undefined;
  let queryServers: { close(): void }[] = [];
  let feedServer: { close(): void } | undefined;
  return {
    lateness: collector.lateness,
    /** Returns the options of the next incarnation, which must then be passed to `attach`. */
    configure: (): Partial<NodeOptions> => {
      inspector = stream && new InspectorFeed({ ...identity, output: stream });
      return {
        journal: (line) => {
          journal?.(line);
          feed.record(line);
        },
        hasContents: options.hasContents === true,
        onSupervisorCreated: feed.attach,
        ...(inspector && { inspect: inspector.inspect }),
      };
    },
    attach: (node: GreenwaveNode) => {
      if (inspector) {
        node.watch(inspector.observe);
        stream?.attach(inspector);
      }
      node.watch(feed.observe);
      missing.reset();
      node.watch((event) => {
        missing.record(event);
        collector.record(event);
      });
    },
    serve: (getNode: () => GreenwaveNode) => {
      const status = () => ({
        ...collector.of(getNode(), intersection, clock.now()),
        ...(options.signalControl && { hasExternalController: true as const }),
      });
      const stateOf: GreenwaveNode['getSnapshot'] = (concern) => getNode().getSnapshot(concern);
      queryServers = [
        serveStatus({ path: statusSocket(district, id), node: id, status, report }),
        serveForecast({ district, node: id, stateOf, now: clock.now, report }),
      ];
      feedServer = serveFeed({ ...identity, path: feedSocket(district, id), feed, report });
    },
    /** Ends the queries at once, and the streams once they have shown how the node stops. */
    closeAround: async (stop: () => Promise<void>) => {
      for (const server of queryServers) server.close();
      missing.close();
      await stop();
      feedServer?.close();
      await stream?.close();
    },
  };
};
