/**
 * Adds the journals of the nodes on this host to what `greenwave watch` observes on the network.
 * While a node's feed is open, its own lines say whether it runs, whatever the observer concludes.
 * Once the feed has closed, the node counts as gone until the observer receives a message from it.
 */

import type { Timing } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { feedSocket } from '../../runtime/district/live-feed/feed-address.ts';
import { followFeeds } from '../../runtime/district/live-feed/feed-client.ts';
import type { PageStream } from './page-stream.ts';

/**
 * Passes on the lines of one feed. The lamp driver may run on while the feed is silent or closed, so
 * the lamps are then reported as unknown.
 */
export const followLocalFeed = (
  node: string,
  { heartbeatTimeoutMs }: Timing,
  write: (line: JournalLine) => void,
): { append(line: JournalLine): void; close(): void } => {
  let shown: Extract<JournalLine, { kind: 'lamps' }> | undefined;
  let isKnown = true;
  const forgetLamps = () => {
    isKnown = false;
    if (shown)
      write({ t: Date.now(), node, kind: 'lamps', intersection: shown.intersection, lamps: {} });
  };
  const silence = setTimeout(forgetLamps, heartbeatTimeoutMs).unref();
  return {
    append: (line) => {
      silence.refresh();
      // The node reports only changes, so the last lamps hold until it reports others.
      if (!isKnown && shown) write({ ...shown, t: line.t });
      isKnown = true;
      if (line.kind === 'lamps') shown = line;
      // The observer reports the alarms, including those raised before the feed was opened.
      if (line.kind !== 'alarm') write(line);
    },
    close: () => {
      clearTimeout(silence);
      write({ t: Date.now(), node, kind: 'seen', by: 'watch', standing: 'gone' });
      forgetLamps();
    },
  };
};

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
      const feed = followLocalFeed(node, district.timing, (line) => stream.append(line));
      return {
        onRecord: (record) => {
          if (record.kind === 'journal') feed.append(record.line);
        },
        onClose: () => {
          local.delete(node);
          closed.add(node);
          feed.close();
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
