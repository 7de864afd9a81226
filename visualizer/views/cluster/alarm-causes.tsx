/** The further causes and exceptions of an alarm, which a click reveals. */
import type { AlarmRow } from '../../../protocol/district/alarms/alarm-summary.ts';
import { listFurtherReasons } from '../../model/alarm-rows.ts';

export const AlarmCauses = ({ row }: { row: AlarmRow }) => {
  const reasons = listFurtherReasons(row);
  if (reasons.length === 0) return null;
  return (
    <details class="alarm-causes faint">
      <summary>Causes</summary>
      {reasons.map((reason) => (
        <div key={reason}>{reason}.</div>
      ))}
    </details>
  );
};
