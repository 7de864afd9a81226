/**
 * Lists the active alarms that the nodes report, urgent alarms first. Renders nothing if there are
 * none.
 */
import { isUrgent } from '../../../protocol/district/status/alarm-rows.ts';
import { formatAlarmDetails, listAlarmRows } from '../../model/alarm-rows.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { AlarmCauses } from './alarm-causes.tsx';

/** More alarms than this are shown in columns, so that all fit. Details then need a hover or a click. */
const DETAILED_ROWS_MAX = 3;

export const AlarmList = ({ model, playback }: { model: ViewModel; playback: PlaybackFrame }) => {
  const rows = listAlarmRows(playback.district);
  if (rows.length === 0) return null;
  return (
    <section class="alarms" aria-label="Active alarms">
      <h2>Active alarms</h2>
      <ul class={rows.length > DETAILED_ROWS_MAX ? 'many' : ''}>
        {rows.map((row) => {
          const { alarm, sinceMs } = row.first;
          return (
            <li key={alarm + row.text} class={isUrgent(alarm) ? 'urgent' : ''}>
              <button
                type="button"
                class="plain"
                title={formatAlarmDetails(row)}
                onClick={() => model.pause(sinceMs)}
              >
                <time>{formatTimestamp(sinceMs)}</time>
                <strong>{row.text}</strong>
                <span class="faint">{formatAlarmDetails(row)}</span>
              </button>
              <AlarmCauses row={row} />
            </li>
          );
        })}
      </ul>
    </section>
  );
};
