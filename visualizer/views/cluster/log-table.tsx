/** Table of the entries whose commit the journal has recorded, newest first. */

import { ScrollArea } from '../../elements/scroll-area.tsx';
import { listClusters, logOf } from '../../model/clusters.ts';
import { formatEntry } from '../../model/entry-text.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame } from '../../view-model/view-model.ts';

/** Maximum number of log entries to display. */
const MAX_DISPLAYED_ENTRIES = 100;

export const LogTable = ({ playback }: { playback: PlaybackFrame }) => {
  const { district } = playback;
  const log = logOf(district);
  if (log.length === 0) return null;
  return (
    <section class="list" aria-label="Commits">
      <header>
        <h2>{listClusters(district).length > 1 ? 'Commits of the largest cluster' : 'Commits'}</h2>
      </header>
      <ScrollArea class="scrolled" label="Committed entries">
        <table class="log">
          <thead>
            <tr>
              <th scope="col" class="number">
                #
              </th>
              <th scope="col" class="number">
                Term
              </th>
              <th scope="col">Command</th>
              <th scope="col" class="number">
                Time
              </th>
            </tr>
          </thead>
          <tbody>
            {log
              .slice(-MAX_DISPLAYED_ENTRIES)
              .toReversed()
              .map(({ index, term, command, atMs }) => (
                <tr key={index} title={JSON.stringify(command, null, 1).slice(0, 2000)}>
                  <td class="number">{index}</td>
                  <td class="number">{term}</td>
                  <td class="command">{formatEntry({ index, term, command, atMs }, log)}</td>
                  <td class="number">{formatTimestamp(atMs)}</td>
                </tr>
              ))}
          </tbody>
        </table>
      </ScrollArea>
    </section>
  );
};
