/**
 * Controls for emergency vehicle preemption, either at the selected intersection or along a route
 * of several intersections.
 */
import { useState } from 'preact/hooks';
import type { Stop } from '../../protocol/district/log/route.ts';
import { type DistrictView, formatIntersection } from '../model/district-view.ts';
import { computeCallS } from '../model/guide/guided-actions.ts';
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
  const requestPreemption = (stops: readonly Stop[]) =>
    model.act(
      { kind: 'preempt', route: [...stops], forS: computeCallS(district, stops) },
      `Preemption requested for ${stops.map(formatStop).join(', then ')}.`,
    );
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
        <button type="button" onClick={() => void requestPreemption([stop])}>
          Call green for {computeCallS(district, [stop])} s
        </button>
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
      {route.value.length > 0 && <Route route={route} onPreempt={requestPreemption} />}
    </section>
  );
};

interface RouteProps {
  readonly route: ViewModel['route'];
  readonly onPreempt: (stops: readonly Stop[]) => Promise<void>;
}

const Route = ({ route, onPreempt }: RouteProps) => {
  const clear = () => {
    route.value = [];
  };
  return (
    <>
      <p class="route">{route.value.map(formatStop).join(' → ')}</p>
      <div class="action-buttons">
        <button
          type="button"
          title="Each intersection turns green before the vehicle arrives"
          onClick={() => void onPreempt(route.value).then(clear)}
        >
          Preempt route
        </button>
        <button type="button" onClick={clear}>
          Clear route
        </button>
      </div>
    </>
  );
};
