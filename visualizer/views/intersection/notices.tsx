/** The active operator overrides and alarms of one intersection. */

import { formatAuthor } from '../../../protocol/cluster/audit.ts';
import type { AlarmRow } from '../../../protocol/district/alarms/alarm-summary.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { concernsIntersection, isUrgent } from '../../../protocol/district/status/alarm-rows.ts';
import { formatAlarmDetails, listAlarmRows } from '../../model/alarm-rows.ts';
import { type DistrictView, listActiveOrders } from '../../model/district-view.ts';
import { formatExpiry } from '../../view-model/format.ts';
import { AlarmCauses } from '../cluster/alarm-causes.tsx';
import { formatClock } from './labels.ts';

/** Returns the alarms that concern an intersection, its nodes or its sensors. */
export const listAlarms = (district: DistrictView, intersection: Intersection): AlarmRow[] => {
  const subject = { id: intersection.id, nodes: nodesOf(intersection) };
  const alarms = district.alarms.filter((alarm) =>
    concernsIntersection({ ...alarm, nodes: [alarm.node] }, subject),
  );
  return listAlarmRows({ alarms, nodes: district.nodes });
};

interface Props {
  readonly district: DistrictView;
  readonly intersection: Intersection;
  readonly alarms: readonly AlarmRow[];
}

export const Notices = ({ district, intersection, alarms }: Props) => {
  const orders = listActiveOrders(district).filter((one) => one.intersection === intersection.id);
  const hasLog = [...district.nodes.values()].some(({ commit }) => commit > 0);
  return (
    <ul class="notices">
      {alarms.map((row) => (
        <li key={row.first.alarm + row.text} class={isUrgent(row.first.alarm) ? 'urgent' : 'alarm'}>
          <strong>
            {isUrgent(row.first.alarm) ? 'Urgent alarm' : 'Alarm'}: {row.text}
          </strong>
          <span>
            Since {formatClock(row.first.sinceMs)}: {formatAlarmDetails(row)}
          </span>
          <AlarmCauses row={row} />
        </li>
      ))}
      {orders.map((order) => (
        <li key={JSON.stringify(order)} class="override">
          <strong>Override: {formatOverride(order)}</strong>
          <span>
            Active {formatExpiry(order.untilMs, district.t)}; given by: {formatAuthor(order.by)}
          </span>
        </li>
      ))}
      {alarms.length === 0 && <li class="faint">No active alarms.</li>}
      {orders.length === 0 && (
        <li class="faint">
          {hasLog
            ? 'No active overrides.'
            : 'Overrides are unknown: no replicated log has been received.'}
        </li>
      )}
    </ul>
  );
};
