/**
 * Controls for emergency vehicle preemption, either at the selected intersection or along a route
 * of several intersections.
 */
import { useState } from 'preact/hooks';
import type { Stop } from '../../protocol/district/log/route.ts';
import { ConfirmedButton } from '../elements/confirmed-button.tsx';
import { type DistrictView, formatIntersection } from '../model/district-view.ts';
import { computeCallS, formatCall, type PreemptAction } from '../model/guide/guided-actions.ts';
import { listPreemptions } from '../model/preemptions.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { PreemptionItem } from '../views/signals/preemption-item.tsx';

/** Maximum route length allowed by the schema of the `preempt` action. */
const STOPS_MAX = 30;

interface Props {
  readonly model: ViewModel;
  readonly district: DistrictView;
  readonly intersection: string;
}

const formatStop = ({ intersection, group }: Stop) => `${intersection} ${group}`;

export const PreemptPanel = ({ model, district, intersection }: Props) => {
  const found = district.streets.intersections.find(({ id }) => id === intersection);
  const [selectedGroup, setSelectedGroup] = useState('');
  const preemptions = listPreemptions(district, model.throttledFrame.value?.t ?? district.t).filter(
    (one) => one.intersection === intersection,
  );
  if (!found || !model.can('preempt')) return null;
  const groups = found.groups.filter(({ kind }) => kind !== 'pedestrian').map(({ id }) => id);
  const group = groups.includes(selectedGroup) ? selectedGroup : (groups[0] ?? '');
  const { route } = model;
  const stop = { intersection, group };
  const renderCall = (label: string, stops: readonly Stop[], onSent?: () => void) => {
    const action: PreemptAction = {
      kind: 'preempt',
      route: [...stops],
      forS: computeCallS(district, stops),
    };
    const notice = `Preemption requested for ${stops.map(formatStop).join(', then ')}.`;
    return (
      <ConfirmedButton
        model={model}
        label={label}
        title={formatCall(district, action)}
        onConfirm={() => void model.act(action, notice).then(onSent)}
      />
    );
  };
  const clearRoute = () => {
    route.value = [];
  };
  return (
    <section aria-label="Preemption">
      <h2>Preempt {intersection}</h2>
      <div class="action-buttons">
        <select
          aria-label="Signal group"
          value={group}
          onChange={({ currentTarget }) => setSelectedGroup(currentTarget.value)}
        >
          {groups.map((id) => (
            <option key={id} value={id}>
              {id}
            </option>
          ))}
        </select>
        {renderCall(`Call green for ${computeCallS(district, [stop])} s…`, [stop])}
        <button
          type="button"
          title="Add this signal group to the route, then select the next intersection"
          disabled={route.value.length >= STOPS_MAX}
          onClick={() => {
            route.value = [...route.value, stop];
          }}
        >
          Add to route
        </button>
      </div>
      {preemptions.map((preemption) => (
        <PreemptionItem
          key={preemption.group}
          model={model}
          preemption={preemption}
          label={formatIntersection(district.streets, intersection)}
        />
      ))}
      {route.value.length > 0 && (
        <>
          <p class="route">{route.value.map(formatStop).join(' → ')}</p>
          <div class="action-buttons">
            {renderCall('Preempt route…', route.value, clearRoute)}
            <button type="button" onClick={clearRoute}>
              Clear route
            </button>
          </div>
        </>
      )}
    </section>
  );
};
