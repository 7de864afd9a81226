/** Table of the entries whose commit the journal has recorded, newest first. */

import { formatLogCommand } from '../../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import { formatTargets } from '../../../protocol/district/log/order-text.ts';
import { describeCycle } from '../../../protocol/district/plan.ts';
import { ScrollArea } from '../../elements/scroll-area.tsx';
import { listClusters, logOf } from '../../model/clusters.ts';
import type { LogEntry } from '../../model/district-view.ts';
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
                  <td>
                    <code>{command.kind}</code>{' '}
                    <span class="faint">
                      {describeSubject({ index, term, command, atMs }, log)}
                    </span>
                  </td>
                  <td class="number">{formatTimestamp(atMs)}</td>
                </tr>
              ))}
          </tbody>
        </table>
      </ScrollArea>
    </section>
  );
};

/** Returns a short description of the command's subject, such as a plan or a node. */
const describeSubject = (entry: LogEntry, log: readonly LogEntry[]): string => {
  const { command } = entry;
  if (command.kind === 'district.admit') return formatEntry(entry, log);
  if ('plan' in command) return `${command.plan.id}, ${describeCycle(planOf(command))}`;
  if ('voters' in command) return command.voters.map(({ node }) => node).join(' ');
  if (decodeCommand(command).kind === 'roster.retire') return formatLogCommand(command);
  if (command.kind === 'term.open') return command.leader;
  if (command.kind === 'order.give' || command.kind === 'order.end') return formatTargets(command);
  if ('intersection' in command && typeof command.intersection === 'string') {
    return `${command.intersection}${'group' in command ? ` ${command.group}` : ''}`;
  }
  return 'node' in command ? command.node : '';
};
