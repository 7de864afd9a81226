/**
 * Lists the active alarms that the nodes report, urgent alarms first. Renders nothing if there are
 * none.
 */
import type { AlarmRow } from '../../../protocol/district/alarms/alarm-summary.ts';
import { isUrgent } from '../../../protocol/district/status/alarm-rows.ts';
import { useFocusFallback } from '../../elements/use-focus-fallback.ts';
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
        {rows.map((row) => (
          <AlarmItem
            key={`${row.first.alarm} ${row.first.about ?? row.first.nodes[0]}`}
            model={model}
            row={row}
          />
        ))}
      </ul>
    </section>
  );
};

/** Its button shows the time at which the alarm began, when the row may differ or be absent. */
const AlarmItem = ({ model, row }: { model: ViewModel; row: AlarmRow }) => {
  const { alarm, sinceMs } = row.first;
  const button = useFocusFallback<HTMLButtonElement>();
  return (
    <li class={isUrgent(alarm) ? 'urgent' : ''}>
      <button
        ref={button}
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
};
