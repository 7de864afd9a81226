/**
 * The time-space view of a corridor, intended for traffic engineers. It shows the actual signal
 * states in recent cycles, the planned states, and the resulting green bands.
 */
import { useMemo, useRef } from 'preact/hooks';
import { DISPLAY_UNITS } from '../../../protocol/district/length.ts';
import { hasCycle } from '../../../protocol/district/plan.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { type Corridor, layOutCorridors } from '../../../simulation/time-space/corridor.ts';
import { CountSelector } from '../../elements/count-selector.tsx';
import { LogNotes } from '../../elements/log-notes.tsx';
import { useSignalLogs } from '../../elements/use-signal-logs.ts';
import { useSize } from '../../elements/use-size.ts';
import type { DistrictView, Streets } from '../../model/district-view.ts';
import { findMainStreet } from '../../model/time-space/street-names.ts';
import { defineOptionChoice, defineTextChoice } from '../../sources/page-address.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { Diagram } from './diagram.tsx';
import { GroupStrips } from './group-strips.tsx';
import { LampRecording } from './lamp-recording.ts';
import {
  buildTimeSpaceScene,
  computeDisplaySpan,
  computeRecordingStartMs,
  findSchedule,
} from './scene.ts';
import { abbreviate, computeLabelColumn } from './stop-labels.tsx';
import { useLoggedPlan } from './use-logged-plan.ts';
import './time-space.css';
import { TrajectoryReader } from '../../model/time-space/trajectories.ts';
import { BandSummary, StopText, StripLegend } from './text-summary.tsx';

/** Keeps the name of a corridor within the width of a phone. */
const ID_LENGTH_MAX = 10;
/** Covers three long cycles and the travel time along a corridor. */
const LOG_SPAN_MS = 15 * 60_000;
const CYCLES = [2, 3] as const;

const corridorChoice = defineTextChoice('corridor');
const cyclesChoice = defineOptionChoice<number>('cycles', CYCLES, CYCLES[0]);

/** An intersection that only waits for a replacement node stays in the plan. */
const listRetiredIntersections = ({ nodes, plan }: DistrictView): string[] =>
  [...nodes.values()].flatMap(({ isRetired, intersection }) =>
    isRetired && intersection && !plan?.plan.intersections.some(({ id }) => id === intersection)
      ? intersection
      : [],
  );

const omitIntersections = (streets: Streets, ids: readonly string[]): Streets => ({
  ...streets,
  intersections: streets.intersections.filter(({ id }) => !ids.includes(id)),
  links: streets.links.filter(({ from, to }) => !ids.includes(from) && !ids.includes(to)),
});

export const TimeSpacePane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  const streets = playback?.district.streets;
  const retired = playback ? listRetiredIntersections(playback.district) : [];
  const corridors = useMemo(
    () => (streets ? layOutCorridors(omitIntersections(streets, retired)) : []),
    [streets, retired.join()],
  );
  const cycles = cyclesChoice.value;
  if (!playback)
    return <p class="empty">The signals and green bands along a street will appear here.</p>;
  const corridor = corridors.find(({ id }) => id === corridorChoice.value) ?? corridors[0];
  if (!corridor) {
    return (
      <p class="empty">
        The green bands along a street will appear here. This district has no such street, because
        no links connect its intersections.
      </p>
    );
  }
  const isFree = playback.district.plan !== undefined && !hasCycle(playback.district.plan.plan);
  // Without a cycle, `computeDisplaySpan` counts in steps of 60 s.
  const unit = isFree ? 'minutes' : 'cycles';
  return (
    <section class="time-space" aria-label="Time-space diagram">
      <header>
        <label>
          <span class="unseen">Corridor</span>
          <select
            value={corridor.id}
            onChange={({ currentTarget }) => {
              corridorChoice.value = currentTarget.value;
            }}
          >
            {corridors.map((option) => (
              <option key={option.id} value={option.id}>
                {formatCorridor(option, playback.district.streets)}
              </option>
            ))}
          </select>
        </label>
        <div class="buttons">
          <CountSelector
            label={`Number of ${unit} to show`}
            unit={unit}
            counts={CYCLES}
            selected={cycles}
            onSelect={(count) => {
              cyclesChoice.value = count;
            }}
          />
          <button type="button" onClick={() => print()}>
            Print
          </button>
        </div>
      </header>
      <Drawings model={model} corridor={corridor} playback={playback} cycles={cycles} />
      <StripLegend hasCycleStarts={!isFree} />
    </section>
  );
};

export const formatCorridor = (corridor: Corridor, streets: Streets): string => {
  const { stops } = corridor;
  const [first, last] = [stops[0], stops.at(-1)];
  const { long, longM } = DISPLAY_UNITS[streets.lengthUnit ?? 'm'];
  const length = `${((last?.distanceM ?? 0) / longM).toFixed(1)} ${long}`;
  const ends = [first, last].map((stop) => abbreviate(stop?.intersection.id ?? '', ID_LENGTH_MAX));
  const street = findMainStreet(corridor, streets);
  const name = street === undefined ? ends.join(' – ') : abbreviate(street, 2 * ID_LENGTH_MAX);
  return `${name} (${stops.length} signals, ${length})`;
};

interface DrawingsProps extends PaneProps {
  readonly corridor: Corridor;
  readonly playback: PlaybackFrame;
  readonly cycles: number;
}

const Drawings = ({ model, corridor, playback, cycles }: DrawingsProps) => {
  const recording = useRef(new LampRecording());
  const trajectories = useRef(new TrajectoryReader());
  const containerRef = useRef<HTMLDivElement>(null);
  const size = useSize(containerRef);
  const intersections = corridor.stops.map((stop) => stop.intersection);
  const logs = useSignalLogs(model, playback, { intersections, spanMs: LOG_SPAN_MS });
  const { history } = logs;
  const { t: nowMs } = playback;
  const { district, planNote } = useLoggedPlan(model, playback, logs);
  const span = computeDisplaySpan(nowMs, cycles, findSchedule(district)?.plan, history.firstMs);
  const recordingSpan = { fromMs: computeRecordingStartMs(span, corridor), toMs: nowMs };
  const changes = recording.current.read(history, recordingSpan);
  const { traffic } = district;
  const vehicleLines =
    traffic && trajectories.current.read(history, corridor, traffic, recordingSpan);
  const scene = buildTimeSpaceScene({
    corridor,
    changes,
    district,
    nowMs,
    firstMs: history.firstMs,
    lastMs: history.lastMs,
    cycles,
  });
  const { intersection: selectedId } = model.selection.value;
  const intersection = district.streets.intersections.find(({ id }) => id === selectedId);
  const column = computeLabelColumn(corridor, district.streets, size.width);
  const adaptiveCount = corridor.stops.filter(
    (stop) => district.nodes.get(nodesOf(stop.intersection)[0] ?? '')?.mode === 'adaptive',
  ).length;
  const hasNoLampData = ![...changes.values()].some((lampChanges) =>
    lampChanges.some(({ lamps }) => lamps),
  );
  return (
    <>
      <BandSummary scene={scene} unit={district.streets.lengthUnit} />
      {scene.schedule && adaptiveCount > 0 && (
        <p class="faint">
          Adaptive signals ({adaptiveCount} of {corridor.stops.length}) need not follow the plan.
        </p>
      )}
      <LogNotes logs={logs} ids={intersections.map(({ id }) => id)} range={span} />
      {planNote && <p class="warn">{planNote}</p>}
      {hasNoLampData && logs.statuses.size === 0 && (
        <p class="warn">This part of the journal contains no lamp data.</p>
      )}
      {!scene.schedule && district.plan && (
        <p class="warn">
          The plan cannot be drawn, because this journal does not record the time in which its
          cycles count.
        </p>
      )}
      <div class="time-space-place" ref={containerRef}>
        {size.width > 0 && (
          <Diagram
            model={model}
            corridor={corridor}
            scene={scene}
            district={district}
            size={size}
            column={column}
            trajectories={vehicleLines}
          />
        )}
      </div>
      {intersection && size.width > 0 && (
        <GroupStrips
          intersection={intersection}
          scene={scene}
          changes={changes}
          size={size}
          leftPx={column.widthPx}
        />
      )}
      <StopText scene={scene} unit={district.streets.lengthUnit} />
    </>
  );
};
