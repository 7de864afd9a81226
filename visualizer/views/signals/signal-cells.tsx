/** The cells of the table of signals. An order, a preemption or an alarm has its command beside it. */
import { formatAuthor } from '../../../protocol/cluster/audit.ts';
import { isControlOrder } from '../../../protocol/district/log/operator-orders.ts';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import { OperationButton } from '../../elements/operation-button.tsx';
import type { SignalAlarm, SignalRow } from '../../model/signal-rows.ts';
import { formatExpiry } from '../../view-model/format.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { PreemptionItem } from './preemption-item.tsx';

export interface RowProps {
  readonly model: ViewModel;
  readonly row: SignalRow;
  readonly t: number;
}

export const ModeCell = ({ row: { control, silentNodes } }: Pick<RowProps, 'row'>) => (
  <td>
    {control?.mode}
    {control?.reason && <p class="faint">{control.reason}</p>}
    {silentNodes.length > 0 && <p class="bad">no report from {formatNames(silentNodes)}</p>}
  </td>
);

export const PlanCell = ({ row: { runningPlan, duePlan } }: Pick<RowProps, 'row'>) => (
  <td>
    {runningPlan}
    {duePlan !== runningPlan && <p class="faint">{duePlan} is due</p>}
  </td>
);

export const OrdersCell = ({ model, row, t }: RowProps) => {
  const { intersection, label, orders, preemptions } = row;
  const ended = orders.filter(({ order }) => isControlOrder(order));
  return (
    <td>
      {orders.map((order) => (
        <div key={`${order.order} ${order.of} ${order.isSuspended}`} class="item">
          <div>
            <strong class="warn">{formatOverride(order)}</strong>{' '}
            {order.isSuspended ? 'suspended' : formatExpiry(order.untilMs, t)}
            <p class="faint">{[formatAuthor(order.by), order.reason].filter(Boolean).join(': ')}</p>
          </div>
          {order === ended[0] && (
            <OperationButton
              model={model}
              operation={{ kind: 'order', intersection: intersection.id, order: 'normal' }}
              label="End…"
              title={`End ${formatNames(ended.map(formatOverride))} at ${label}`}
            >
              {ended.map((one) => (
                <p key={`${one.order} ${one.isSuspended}`}>
                  {formatOverride(one)} was ordered by {formatAuthor(one.by)}.
                </p>
              ))}
              <p class="faint">
                The signal returns to normal control. Make sure that nobody works in the
                intersection.
              </p>
            </OperationButton>
          )}
        </div>
      ))}
      {row.orderWarning && <p class="bad">{row.orderWarning}</p>}
      {preemptions.map((preemption) => (
        <PreemptionItem
          key={preemption.group}
          model={model}
          preemption={preemption}
          label={label}
        />
      ))}
    </td>
  );
};

export const AlarmItems = ({
  model,
  alarms,
}: {
  model: ViewModel;
  alarms: readonly SignalAlarm[];
}) =>
  alarms.map(({ key, text, details, isUrgent, unacknowledged }) => {
    const emphasised = <strong class={isUrgent ? 'bad' : 'warn'}>{text}</strong>;
    return unacknowledged.length === 0 ? (
      <div key={key} class="item">
        <div>
          {text}
          <p class="faint">{details}</p>
        </div>
      </div>
    ) : (
      <div key={key} class="item">
        <div title={details}>{emphasised}</div>
        <OperationButton
          model={model}
          operation={{ kind: 'acknowledge', about: [...unacknowledged] }}
          label="Acknowledge…"
          title={`Acknowledge the alarms about ${formatNames(unacknowledged)}`}
        >
          <p>
            {emphasised}. {details}
          </p>
          <p class="faint">An alarm stays active until its cause is resolved.</p>
        </OperationButton>
      </div>
    );
  });
