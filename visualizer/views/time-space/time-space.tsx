/**
 * The time-space view of a corridor, intended for traffic engineers. It shows the actual signal
 * states in recent cycles, the planned states, and the resulting green bands.
 */
import { useMemo, useRef, useState } from 'preact/hooks';
import { CountChoice } from '../../elements/count-choice.tsx';
import { useSize } from '../../elements/use-size.ts';
import { type Corridor, corridorsOf } from '../../model/time-space/corridor.ts';
import type { Moment, PaneProps } from '../../view-model/view-model.ts';
import { Diagram } from './diagram.tsx';
import { GroupStrips } from './group-strips.tsx';
import { LampRecording } from './lamp-recording.ts';
import { recordedFrom, sceneOf, scheduleOf, spanOf } from './scene.ts';
import './time-space.css';
import { Trajectories } from '../../model/time-space/trajectories.ts';
import { BandSummary, StopText, StripLegend } from './text-summary.tsx';

const CYCLES = [2, 3] as const;

export const TimeSpacePane = ({ model }: PaneProps) => {
  const moment = model.slow.value;
  const streets = moment?.district.streets;
  const corridors = useMemo(() => (streets ? corridorsOf(streets) : []), [streets]);
  const [wanted, want] = useState('');
  const [cycles, setCycles] = useState<number>(CYCLES[0]);
  if (!moment) return <p class="empty">No data yet.</p>;
  const corridor = corridors.find(({ id }) => id === wanted) ?? corridors[0];
  if (!corridor) {
    return (
      <p class="empty">
        This district has no corridor, because no links connect its intersections.
      </p>
    );
  }
  return (
    <section class="time-space" aria-label="Time-space diagram">
      <header>
        <label>
          <span class="unseen">Corridor</span>
          <select value={corridor.id} onChange={({ currentTarget }) => want(currentTarget.value)}>
            {corridors.map((one) => (
              <option key={one.id} value={one.id}>
                {titleOf(one)}
              </option>
            ))}
          </select>
        </label>
        <div class="buttons">
          <CountChoice
            label="Number of cycles to show"
            unit="cycles"
            counts={CYCLES}
            chosen={cycles}
            choose={setCycles}
          />
          <button type="button" onClick={() => print()}>
            Print
          </button>
        </div>
      </header>
      <Drawings model={model} corridor={corridor} moment={moment} cycles={cycles} />
      <StripLegend />
    </section>
  );
};

const titleOf = ({ stops }: Corridor): string => {
  const [first, last] = [stops[0], stops.at(-1)];
  const km = ((last?.distanceM ?? 0) / 1000).toFixed(1);
  return `${first?.intersection.id} – ${last?.intersection.id} (${stops.length}, ${km} km)`;
};

interface DrawingsProps extends PaneProps {
  readonly corridor: Corridor;
  readonly moment: Moment;
  readonly cycles: number;
}

const Drawings = ({ model, corridor, moment, cycles }: DrawingsProps) => {
  const recording = useRef(new LampRecording());
  const trajectories = useRef(new Trajectories());
  const place = useRef<HTMLDivElement>(null);
  const size = useSize(place);
  const { district, history, t: nowMs } = moment;
  const span = spanOf(nowMs, cycles, scheduleOf(district)?.plan);
  const known = { fromMs: recordedFrom(span, corridor), toMs: nowMs };
  const changes = recording.current.read(history, known);
  const { traffic } = district;
  const driven = traffic && trajectories.current.read(history, corridor, traffic, known);
  const scene = sceneOf({ corridor, changes, district, nowMs, lastMs: history.lastMs, cycles });
  const { intersection: chosen } = model.selection.value;
  const intersection = district.streets.intersections.find(({ id }) => id === chosen);
  const isSilent = ![...changes.values()].some((some) => some.some(({ lamps }) => lamps));
  return (
    <>
      <BandSummary scene={scene} />
      {isSilent && <p class="warn">This part of the journal contains no lamp data.</p>}
      {!scene.schedule && district.plan && (
        <p class="warn">
          The plan cannot be drawn, because this journal does not record cluster time.
        </p>
      )}
      <div class="time-space-place" ref={place}>
        {size.width > 0 && (
          <Diagram
            model={model}
            corridor={corridor}
            scene={scene}
            district={district}
            size={size}
            driven={driven}
          />
        )}
      </div>
      {intersection && size.width > 0 && (
        <GroupStrips intersection={intersection} scene={scene} changes={changes} size={size} />
      )}
      <StopText scene={scene} />
    </>
  );
};
