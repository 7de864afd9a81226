/** Joins the inspector server and its Statecharts view to the live feeds of this host. */
import { inspectLocalNodes, type Selection } from '../../integrations/inspector/local-nodes.ts';
import { STATECHARTS_PATH } from '../../integrations/inspector/page.ts';
import { InspectorServer, type ServerOptions } from '../../integrations/inspector/server.ts';
import { LocalMachines } from './local-machines.ts';
import { createPageRoutes } from './page-server.ts';

export interface InspectorAddresses {
  readonly page: string;
  readonly stream: string;
  /** Undefined in an installation without the web UI. */
  readonly statecharts: string | undefined;
}

export interface LocalInspector extends InspectorAddresses {
  close(): void;
}

interface Options extends Omit<ServerOptions, 'statecharts'> {
  readonly listPaths: () => readonly string[];
  readonly selection: Selection;
}

/** Port 0 selects a free port. Rejects if the port is in use. */
export const startLocalInspector = async (
  port: number,
  { listPaths, selection, ...options }: Options,
): Promise<LocalInspector> => {
  const machines = new LocalMachines();
  const statecharts = createPageRoutes(machines.stream, STATECHARTS_PATH);
  const server = new InspectorServer({ ...options, statecharts });
  const host = `127.0.0.1:${await server.listen(port)}`;
  const feeds = inspectLocalNodes(server, {
    listPaths,
    selection,
    onOpen: (greeting, path) => machines.openFeed(greeting, path),
    onSkipped: (node) => options.onEvent({ kind: 'nodeSkipped', node }),
  });
  return {
    page: `http://${host}`,
    stream: `ws://${host}`,
    statecharts: statecharts && `http://${host}${STATECHARTS_PATH}`,
    close: () => {
      feeds.close();
      machines.stream.close();
      server.close();
    },
  };
};
