/** The rows of the table of signals: what each signal does now, and what needs an operator. */
import { withSuspended } from '../../machines/district/commands/overrides.ts';
import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import { readReason } from '../../protocol/cluster/audit.ts';
import type { AlarmRow } from '../../protocol/district/alarms/alarm-summary.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { concernsIntersection, isUrgent } from '../../protocol/district/status/alarm-rows.ts';
import type { ModeReport } from '../../protocol/district/status/control-mode.ts';
import { formatAlarmDetails, listAlarmRows } from './alarm-rows.ts';
import {
  type DistrictView,
  describeControl,
  formatIntersection,
  listActiveOrders,
  type NodeView,
} from './district-view.ts';
import { listPreemptions, type PreemptionView } from './preemptions.ts';
import { compareIds } from './wording.ts';

export interface SignalAlarm {
  /** Stays the same while further nodes report the alarm. */
  readonly key: string;
  readonly text: string;
  /** Who has acknowledged the alarm, or else its brief explanation. */
  readonly details: string;
  readonly isUrgent: boolean;
  /** What to acknowledge for the part of the row that concerns one signal. Empty once that is done. */
  readonly unacknowledged: readonly string[];
}

export interface SignalOrder extends Order {
  readonly isSuspended: boolean;
  readonly reason: string | undefined;
}

export interface SignalRow {
  readonly intersection: Intersection;
  /** The id, and the name if it has one. */
  readonly label: string;
  /** Undefined unless a running node has reported it, because an old mode may no longer hold. */
  readonly control: ModeReport | undefined;
  readonly silentNodes: readonly string[];
  /** The name of the plan that the signal's node last reported. */
  readonly runningPlan: string | undefined;
  /** The name of the district's plan, if that covers the signal. */
  readonly duePlan: string | undefined;
  readonly orders: readonly SignalOrder[];
  /** What is known now against the effect of the orders. */
  readonly orderWarning: string | undefined;
  readonly preemptions: readonly PreemptionView[];
  readonly alarms: readonly SignalAlarm[];
}

export interface SignalTable {
  readonly rows: readonly SignalRow[];
  /** The alarms that concern no signal of the district, such as one about an unknown host. */
  readonly otherAlarms: readonly SignalAlarm[];
}

const toSignalAlarm = (row: AlarmRow, alarms: AlarmRow['alarms']): SignalAlarm => ({
  key: `${row.first.alarm} ${row.first.about}`,
  text: row.text,
  details: formatAlarmDetails(row),
  isUrgent: isUrgent(row.first.alarm),
  unacknowledged: [
    ...new Set(
      alarms.flatMap(({ by, about, nodes }) => (by === undefined ? (about ?? nodes) : [])),
    ),
  ],
});

/** These reasons are the normal case, or repeat what the row says about orders. */
const PLAIN_REASONS: readonly (string | undefined)[] = ['configured', 'override', 'preemption'];

const describeBriefly = (node: NodeView): ModeReport | undefined =>
  node.control && PLAIN_REASONS.includes(node.control.reason)
    ? { mode: node.control.mode }
    : describeControl(node);

/** The state keeps no reason with an order, so only an order whose entry is in the journal has one. */
const collectReasons = ({ log }: DistrictView): ReadonlyMap<string, string | undefined> =>
  new Map(
    log.flatMap(({ command }) =>
      command.kind === 'order.give' && command.requestId
        ? [[command.requestId, readReason(command.by).reason] as const]
        : [],
    ),
  );

const LAMP_OBSTACLES: ReadonlyMap<string, string> = new Map([
  ['lampsLost', 'The lamps do not follow it, because the lamp driver is lost'],
  ['lampsLatched', 'The lamps do not follow it, because they are latched'],
]);

/** An order may have taken effect before its node fell silent, so that case is only unconfirmed. */
const findOrderWarning = ({ alarms, nodes }: DistrictView, intersection: Intersection) =>
  nodesOf(intersection).some((node) => nodes.get(node)?.standing !== 'up')
    ? 'Not confirmed: it may have no effect until the node returns'
    : alarms
        .filter(({ about }) => about === intersection.id)
        .flatMap(({ alarm }) => LAMP_OBSTACLES.get(alarm) ?? [])[0];

export const buildSignalTable = (district: DistrictView, t: number): SignalTable => {
  const byIntersection = <T extends { intersection: string }>(items: readonly T[]) =>
    Map.groupBy(items, ({ intersection }) => intersection);
  const orders = byIntersection(listActiveOrders(district));
  const preemptions = byIntersection(listPreemptions(district, t));
  const alarmRows = listAlarmRows(district);
  const { plan } = district.plan ?? {};
  const planned = new Set(plan?.intersections.map(({ id }) => id));
  const isUp = (node: NodeView | undefined): node is NodeView => node?.standing === 'up';
  const shown = new Set<AlarmRow>();
  const reasons = collectReasons(district);

  const toRow = (intersection: Intersection): SignalRow => {
    const { id } = intersection;
    const nodes = nodesOf(intersection);
    const reporter = nodes.map((node) => district.nodes.get(node)).find(isUp);
    const isPlanned = plan !== undefined && planned.has(id);
    return {
      intersection,
      label: formatIntersection(district.streets, id),
      control: reporter && describeBriefly(reporter),
      silentNodes: nodes.filter((node) => !isUp(district.nodes.get(node))),
      runningPlan: isPlanned && reporter?.plan ? planNameOf({ id: reporter.plan }) : undefined,
      duePlan: isPlanned ? planNameOf(plan) : undefined,
      orders: (orders.get(id) ?? []).flatMap((order) =>
        withSuspended(order).map((one, k) => ({
          ...one,
          isSuspended: k > 0,
          reason: reasons.get(one.requestId ?? ''),
        })),
      ),
      orderWarning: orders.has(id) ? findOrderWarning(district, intersection) : undefined,
      preemptions: preemptions.get(id) ?? [],
      alarms: alarmRows.flatMap((row) => {
        const own = row.alarms.filter((alarm) => concernsIntersection(alarm, { id, nodes }));
        if (own.length === 0) return [];
        shown.add(row);
        return toSignalAlarm(row, own);
      }),
    };
  };
  const isRetired = (intersection: Intersection) =>
    nodesOf(intersection).every((node) => district.nodes.get(node)?.isRetired);
  const rows = district.streets.intersections
    .filter((intersection) => !isRetired(intersection))
    .sort((a, b) => compareIds(a.id, b.id))
    .map(toRow);
  const otherAlarms = alarmRows.filter((row) => !shown.has(row));
  return { rows, otherAlarms: otherAlarms.map((row) => toSignalAlarm(row, row.alarms)) };
};

/** True if the signal has an order, a preemption, an alarm or a node that does not report. */
export const needsAttention = ({ orders, preemptions, alarms, silentNodes }: SignalRow): boolean =>
  [orders, preemptions, alarms, silentNodes].some((list) => list.length > 0);
