/** The green bands of an edited plan along a street through the signal, beside those before the edit. */
import { useMemo, useRef } from 'preact/hooks';
import { hasCycle, type Plan } from '../../../protocol/district/plan.ts';
import type { EditPreview } from '../../../protocol/district/plan-review.ts';
import {
  type Corridor,
  type CorridorDirection,
  layOutCorridors,
} from '../../../simulation/time-space/corridor.ts';
import { computePlannedBand } from '../../../simulation/time-space/green-band.ts';
import { useSize } from '../../elements/use-size.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { defineTextChoice } from '../../sources/page-address.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import { Diagram } from '../time-space/diagram.tsx';
import { buildPlannedScene } from '../time-space/scene.ts';
import { computeLabelColumn } from '../time-space/stop-labels.tsx';
import { formatCorridor } from '../time-space/time-space.tsx';

const streetChoice = defineTextChoice('editStreet');

interface Props extends PaneProps, Pick<EditPreview, 'agreed' | 'adjusted'> {
  readonly district: DistrictView;
  readonly id: string;
  readonly edited: EditPreview['edited'];
}

export const BandPreview = ({ model, district, id, agreed, adjusted, edited }: Props) => {
  const { streets } = district;
  const corridors = useMemo(
    () =>
      layOutCorridors(streets).filter(({ stops }) =>
        stops.some(({ intersection }) => intersection.id === id),
      ),
    [streets, id],
  );
  const corridor = corridors.find((one) => one.id === streetChoice.value) ?? corridors[0];
  if (!corridor)
    return <p class="empty">No street links {id} to another signal, so it has no band.</p>;
  if (!hasCycle(agreed)) return <p class="empty">The signals run free, so they have no band.</p>;
  const columns = Object.entries({
    Agreed: agreed,
    ...(adjusted && { 'Adjusted by the leader': adjusted }),
    Edited: edited?.plan,
  });
  return (
    <section class="time-space band-preview" aria-label="Green band">
      <header>
        <label>
          Street{' '}
          <select
            value={corridor.id}
            onChange={({ currentTarget }) => {
              streetChoice.value = currentTarget.value;
            }}
          >
            {corridors.map((one) => (
              <option key={one.id} value={one.id}>
                {formatCorridor(one, streets)}
              </option>
            ))}
          </select>
        </label>
      </header>
      <table aria-label="Planned green bands">
        <thead>
          <tr>
            <th scope="col">Planned band</th>
            {columns.map(([title]) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {corridor.ways.map((way, k) => (
            <tr key={way.name}>
              <th scope="row" class={k === 0 ? 'up' : 'down'}>
                {way.name}
              </th>
              {columns.map(([title, plan]) => (
                <td key={title}>{plan ? describeBand(way, plan) : '–'}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="faint">
        The drawing has the {edited ? 'edited' : 'agreed'} plan, with every phase at its full split.
      </p>
      <Drawing
        model={model}
        district={district}
        corridor={corridor}
        plan={edited?.plan ?? agreed}
      />
    </section>
  );
};

const describeBand = (way: CorridorDirection, plan: Plan): string => {
  if (way.stops.some(({ groups }) => groups.length === 0)) return 'unknown';
  const { stops, widthMs } = computePlannedBand(way, plan);
  const width = `${(widthMs / 1000).toFixed(1)} s`;
  if (stops === way.stops.length) return width;
  return stops > 1 ? `${width} through ${stops} of ${way.stops.length}` : 'none';
};

interface DrawingProps extends PaneProps {
  readonly district: DistrictView;
  readonly corridor: Corridor;
  readonly plan: Plan;
}

const Drawing = ({ model, district, corridor, plan }: DrawingProps) => {
  const container = useRef<HTMLDivElement>(null);
  const size = useSize(container);
  const scene = useMemo(() => buildPlannedScene(corridor, plan), [corridor, plan]);
  return (
    <div class="time-space-place" ref={container}>
      {size.width > 0 && (
        <Diagram
          model={model}
          corridor={corridor}
          scene={scene}
          // The labels then state the offsets of this plan, and not what the nodes do now.
          district={{ ...district, nodes: new Map(), plan: scene.schedule }}
          size={size}
          column={computeLabelColumn(corridor, district.streets, size.width)}
          trajectories={undefined}
        />
      )}
    </div>
  );
};
