/** Passes the live feeds of the nodes on this host to the inspector server. */
import { PRINCIPAL_MACHINES } from '../../actors/observability/principal-machines.ts';
import { followFeeds } from '../../runtime/live-feed/feed-client.ts';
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

export const inspectLocalNodes = (
  server: Pick<InspectorServer, 'openFeed'>,
  listPaths: () => readonly string[],
  selection: Selection,
  onSkipped: (node: string) => void = () => {},
): { close(): void } =>
  followFeeds({
    listPaths,
    onOpen: ({ district, node }) => {
      const name = `${district}/${node}`;
      if (selection.nodes?.every((one) => one !== node && one !== name)) {
        onSkipped(name);
        return undefined;
      }
      const feed = server.openFeed(name);
      return {
        onRecord: (record) => {
          if (record.kind !== 'inspection') return;
          const { machine, message } = record;
          if (isSelected(selection, machine, message.type))
            feed.add(Buffer.from(JSON.stringify(message)));
        },
        onClose: feed.close,
      };
    },
  });
