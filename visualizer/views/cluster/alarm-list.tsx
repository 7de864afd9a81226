/**
 * Lists the active alarms that the nodes report, urgent alarms first. Renders nothing if there are
 * none.
 */
import { formatAlarm, isUrgent, mergeAlarms } from '../../../protocol/alarm-rows.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';

export const AlarmList = ({ model, playback }: { model: ViewModel; playback: PlaybackFrame }) => {
  const rows = mergeAlarms(playback.district.alarms);
  if (rows.length === 0) return null;
  return (
    <section class="alarms" aria-label="Active alarms">
      <h2>Active alarms</h2>
      <ul>
        {rows.map((row) => {
          const { alarm, sinceMs, reason, by } = row;
          return (
            <li key={alarm + formatAlarm(row)} class={isUrgent(alarm) ? 'urgent' : ''}>
              <button type="button" class="plain" onClick={() => model.pause(sinceMs)}>
                <time>{formatTimestamp(sinceMs)}</time>
                <strong>{formatAlarm(row)}</strong>
                <span class="faint">{by === undefined ? reason : `acknowledged by ${by}`}</span>
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
};
