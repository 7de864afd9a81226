/**
 * Adds the journals of the nodes on this host to what `greenwave watch` observes on the network.
 * While a node's feed is open, its own lines say whether it runs, whatever the observer concludes.
 * Once the feed has closed, the node counts as gone until the observer receives a message from it.
 */
import type { District } from '../../protocol/district/resolved-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { feedSocket } from '../../runtime/live-feed/feed-address.ts';
import { followFeeds } from '../../runtime/live-feed/feed-client.ts';
import type { PageStream } from './page-stream.ts';

export const followLocalJournals = (
  district: District,
  stream: Pick<PageStream, 'append' | 'listNodes'>,
): { appendObserved(line: JournalLine): void; close(): void } => {
  const local = new Set<string>();
  const closed = new Set<string>();
  const { close } = followFeeds({
    // The web UI ignores the lines of a node until the district has admitted it.
    listPaths: () => stream.listNodes().map((node) => feedSocket(district, node)),
    onOpen: ({ node }) => {
      local.add(node);
      let intersection: string | undefined;
      return {
        onRecord: (record) => {
          if (record.kind !== 'journal') return;
          if (record.line.kind === 'lamps') intersection = record.line.intersection;
          // The observer reports the alarms, including those raised before the feed was opened.
          if (record.line.kind !== 'alarm') stream.append(record.line);
        },
        onClose: () => {
          local.delete(node);
          closed.add(node);
          const t = Date.now();
          stream.append({ t, node, kind: 'seen', by: 'watch', standing: 'gone' });
          // The lamp driver may still run, but its lamps are no longer known.
          if (intersection !== undefined)
            stream.append({ t, node, kind: 'lamps', intersection, lamps: {} });
        },
      };
    },
  });
  return {
    appendObserved: (line) => {
      if (line.kind === 'heard') closed.delete(line.peer);
      const isOverruled =
        line.kind === 'seen' &&
        (closed.has(line.node) || (line.standing === 'gone' && local.has(line.node)));
      if (!isOverruled) stream.append(line);
    },
    close,
  };
};
