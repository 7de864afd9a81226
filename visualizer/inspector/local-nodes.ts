/** Passes the live feeds of the nodes on this host to the inspector server. */
import {
  machineOfActor,
  PRINCIPAL_MACHINES,
} from '../../actors/district/observability/principal-machines.ts';
import {
  type FeedClientOptions,
  followFeeds,
} from '../../runtime/district/live-feed/feed-client.ts';
import type { InspectorServer } from './server.ts';

export interface Selection {
  /** Node ids, each alone or as `DISTRICT/NODE`. Default: all nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** Default: the states of all machines, and the events of the principal ones. */
  readonly machines?: readonly string[] | undefined;
}

/** The supervisor is always included, because it is the parent of the other machines. */
const isSelected = ({ machines }: Selection, machine: string, type: string): boolean =>
  type === '@xstate.event'
    ? (machines ?? PRINCIPAL_MACHINES).includes(machine)
    : machine === 'node' || (machines?.includes(machine) ?? true);

/** `onOpen` adds a listener to each selected feed, because a second connection would load the node. */
interface Options extends FeedClientOptions {
  readonly selection: Selection;
  readonly onSkipped: (node: string) => void;
}

export const inspectLocalNodes = (
  server: Pick<InspectorServer, 'openFeed'>,
  { listPaths, selection, onOpen, onSkipped }: Options,
): { close(): void } =>
  followFeeds({
    listPaths,
    onOpen: (greeting, path) => {
      const { district, node } = greeting;
      const name = `${district}/${node}`;
      if (selection.nodes?.every((one) => one !== node && one !== name)) {
        onSkipped(name);
        return undefined;
      }
      const feed = server.openFeed(name);
      const listener = onOpen(greeting, path);
      return {
        onRecord: (record) => {
          listener?.onRecord(record);
          if (record.kind !== 'inspection') return;
          const { machine, message } = record;
          if (isSelected(selection, machineOfActor(machine), message.type))
            feed.add(Buffer.from(JSON.stringify(message)));
        },
        onClose: () => {
          listener?.onClose();
          feed.close();
        },
      };
    },
  });
