/** Joins the inspector server and its page to the live feeds of this host, and to users' programs. */
import { withToken } from '../../runtime/http/local-user.ts';
import { inspectLocalNodes, type Selection } from '../inspector/local-nodes.ts';
import { InspectorServer, type ServerOptions } from '../inspector/server.ts';
import { ACTORS_PATH } from '../model/actor-log.ts';
import { STATECHARTS_PATH } from '../model/inspector-paths.ts';
import { formatStreamUrl, STREAM_PATH } from '../model/stream-messages.ts';
import { ActorStream } from './actor-stream.ts';
import { LocalMachines } from './local-machines.ts';
import { createPageRoutes, type Stream } from './page-server.ts';

export interface InspectorAddresses {
  readonly page: string;
  /** The address for senders. */
  readonly stream: string;
  /** The address for receivers. */
  readonly receiver: string;
  /** Undefined in an installation without the web UI. */
  readonly statecharts: string | undefined;
}

export interface LocalInspector extends InspectorAddresses {
  close(): void;
}

interface Options extends Omit<ServerOptions, 'statecharts' | 'applicationListener'> {
  readonly listPaths: () => readonly string[];
  readonly selection: Selection;
}

/** Port 0 selects a free port. Rejects if the port is in use. */
export const startLocalInspector = async (
  port: number,
  { listPaths, selection, ...options }: Options,
): Promise<LocalInspector> => {
  const machines = new LocalMachines();
  const actors = new ActorStream({
    acceptsActors: options.acceptsApplications === true,
    frameHost: options.frame.host,
  });
  const streams = new Map<string, Stream>([
    [STREAM_PATH, machines.stream],
    [ACTORS_PATH, actors],
  ]);
  const statecharts = createPageRoutes(streams, STATECHARTS_PATH);
  const server = new InspectorServer({ ...options, statecharts, applicationListener: actors });
  const host = `127.0.0.1:${await server.listen(port)}`;
  const feeds = inspectLocalNodes(server, {
    listPaths,
    selection,
    onOpen: (greeting, path) => machines.openFeed(greeting, path),
    onSkipped: (node) => options.onEvent({ kind: 'nodeSkipped', node }),
  });
  const { token } = server;
  return {
    page: withToken(`http://${host}`, token),
    receiver: formatStreamUrl(host, token === undefined ? '' : '/', token),
    stream: `ws://${host}`,
    statecharts: statecharts && withToken(`http://${host}${STATECHARTS_PATH}`, token),
    close: () => {
      feeds.close();
      for (const stream of streams.values()) stream.close();
      server.close();
    },
  };
};
