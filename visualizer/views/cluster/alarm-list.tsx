/**
 * Lists the active alarms that the nodes report, urgent alarms first. Renders nothing if there are
 * none.
 */
import { alarmRows, alarmText, isUrgent } from '../../../protocol/alarm-rows.ts';
import { timeText } from '../../view-model/format.ts';
import type { Moment, ViewModel } from '../../view-model/view-model.ts';

export const AlarmList = ({ model, moment }: { model: ViewModel; moment: Moment }) => {
  const rows = alarmRows(moment.district.alarms);
  if (rows.length === 0) return null;
  return (
    <section class="alarms" aria-label="Active alarms">
      <h2>Active alarms</h2>
      <ul>
        {rows.map((row) => {
          const { alarm, sinceMs, reason, by } = row;
          return (
            <li key={alarm + alarmText(row)} class={isUrgent(alarm) ? 'urgent' : ''}>
              <button type="button" class="plain" onClick={() => model.pause(sinceMs)}>
                <time>{timeText(sinceMs)}</time>
                <strong>{alarmText(row)}</strong>
                <span class="faint">{by === undefined ? reason : `acknowledged by ${by}`}</span>
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
};
