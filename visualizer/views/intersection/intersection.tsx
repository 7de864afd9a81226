/**
 * The intersection view, for engineers: a drawing, a timing diagram, the state of each signal group,
 * the reasons why greens ended, the intergreen matrix, and the active overrides and alarms.
 */

import { useMemo, useState } from 'preact/hooks';
import { planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { LogNotes, selectOutages } from '../../elements/log-notes.tsx';
import { useSignalLogs } from '../../elements/use-signal-logs.ts';
import {
  type DistrictView,
  describeControl,
  findServedStage,
  formatIntersection,
} from '../../model/district-view.ts';
import { describeStoppedLamps, resolveLamps } from '../../model/inferred-lamps.ts';
import { defineOptionChoice } from '../../sources/page-address.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { IntersectionDrawing } from '../map/intersection-drawing.tsx';
import { explainGreen, explainPresentGreen } from './explanations.ts';
import { GreenList } from './green-list.tsx';
import { GroupTable } from './group-table.tsx';
import { IntergreenMatrix } from './intergreen-matrix.tsx';
import { formatClock } from './labels.ts';
import { LoggedFaults } from './logged-faults.tsx';
import { explainLayout, listMissingData } from './missing-data.ts';
import { listAlarms, Notices } from './notices.tsx';
import type { Green } from './terminations.ts';
import { createTimelineReader } from './timeline.ts';
import { TimingDiagram, TimingLegend } from './timing-diagram.tsx';
import { useForecasts } from './use-forecasts.ts';
import { useWaits, WaitList } from './wait-list.tsx';
import './intersection.css';

const SPANS_MIN = [1, 3, 5, 15];
/** On a phone, the greens of three minutes would be too narrow for their labels. */
const spanChoice = defineOptionChoice('span', SPANS_MIN, innerWidth < 600 ? 1 : 3);
const FORECAST_MS_MAX = 90_000;

export const IntersectionPane = ({ model }: PaneProps) => {
  const frame = model.throttledFrame.value;
  const spanMin = spanChoice.value;
  const { intersections = [] } = frame?.district.streets ?? {};
  const wanted = model.selection.value.intersection;
  const found = intersections.find(({ id }) => id === wanted);
  const intersection = found ?? intersections[0];
  if (!frame || !intersection) {
    return <p class="empty">An intersection’s signals will appear here once it is known.</p>;
  }
  return (
    <div class="intersection-view">
      <header>
        <Picker model={model} streets={frame.district.streets} id={intersection.id} />
        <ControlSummary district={frame.district} intersection={intersection} />
        <label>
          Show{' '}
          <select
            value={spanMin}
            onChange={(event) => {
              spanChoice.value = +event.currentTarget.value;
            }}
          >
            {SPANS_MIN.map((minutes) => (
              <option key={minutes} value={minutes}>
                {minutes} min
              </option>
            ))}
          </select>
        </label>
      </header>
      {!found && wanted !== undefined && (
        <p class="warn" role="status">
          There is no intersection {wanted}. Showing {intersection.id} instead.
        </p>
      )}
      <Details
        key={intersection.id}
        model={model}
        frame={frame}
        intersection={intersection}
        pastMs={spanMin * 60_000}
      />
    </div>
  );
};

type PickerProps = PaneProps & { readonly streets: DistrictView['streets']; readonly id: string };

const Picker = ({ model, streets, id }: PickerProps) => {
  const options = useMemo(
    () =>
      streets.intersections.map((one) => (
        <option key={one.id} value={one.id}>
          {formatIntersection(streets, one.id)}
        </option>
      )),
    [streets],
  );
  return (
    <select
      class="picker"
      aria-label="Intersection to show"
      value={id}
      onChange={(event) => model.selectIntersection(event.currentTarget.value)}
    >
      {options}
    </select>
  );
};

interface SummaryProps {
  readonly district: DistrictView;
  readonly intersection: Intersection;
}

const ControlSummary = ({ district, intersection }: SummaryProps) => {
  const node = district.nodes.get(nodesOf(intersection)[0] ?? '');
  const { plan } = node ?? {};
  const stage = node && findServedStage(node);
  const control = node && describeControl(node);
  const reason = node?.standing === 'down' ? 'the node is down' : control?.reason;
  const { lamps } = resolveLamps(district, intersection);
  const stopped = lamps && describeStoppedLamps(lamps);
  // The last stage is out of date once the signals have stopped cycling.
  const fields = stopped
    ? { Mode: stopped, Reason: reason }
    : { Mode: control?.mode, Reason: reason, Stage: stage, Plan: plan && planNameOf({ id: plan }) };
  return (
    <dl class="control-summary">
      {Object.entries(fields).map(
        ([name, value]) =>
          value !== undefined && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
};

interface DetailsProps extends PaneProps {
  readonly frame: PlaybackFrame;
  readonly intersection: Intersection;
  readonly pastMs: number;
}

const Details = ({ model, frame, intersection, pastMs }: DetailsProps) => {
  const { district, history } = frame;
  // A link to a later time is displayed while the simulation is still on its way there.
  const nowMs = Math.min(frame.t, model.endMs);
  const [highlight, setHighlight] = useState<string>();
  const onSelectGroup = (group: string) =>
    setHighlight((old) => (old === group ? undefined : group));
  const logs = useSignalLogs(model, frame, { intersections: [intersection] });
  const log = logs.logged?.get(intersection.id);
  const isLog = logs.logged !== undefined;
  const readTimeline = useMemo(
    () => createTimelineReader(history, intersection, log?.readActivity),
    [history, intersection, log],
  );
  const matrix = useMemo(
    () => (
      <IntergreenMatrix
        intersection={intersection}
        highlight={highlight}
        onSelectGroup={onSelectGroup}
      />
    ),
    [intersection, highlight],
  );
  const range = { fromMs: nowMs - pastMs, toMs: nowMs };
  const timeline = readTimeline(range);
  const { waits, waitRange } = useWaits({ log, readTimeline, timeline, range, history });
  const [selection, setSelection] = useState<Green>();
  // The timeline is rebuilt for each frame, so the selected green is found again.
  const selected = timeline.greens.find(
    ({ group, toMs }) => group === selection?.group && toMs === selection.toMs,
  );
  const onSelect = (green: Green) => setSelection(green === selected ? undefined : green);
  const presentGreen = explainPresentGreen(intersection, timeline.state);
  const forecasts = useForecasts(model, { ...frame, t: nowMs }, intersection);
  const hasForecast = forecasts.size > 0;
  const futureMs = hasForecast ? Math.min(pastMs / 3, FORECAST_MS_MAX) : 0;
  const alarms = listAlarms(district, intersection);
  const failed = alarms.flatMap(({ first: { alarm, about = '' } }) =>
    alarm === 'sensorFailed' ? about : [],
  );
  const notes =
    isLog && !log
      ? []
      : listMissingData({ district, intersection, state: timeline.state, hasForecast, isLog });
  const crossings = intersection.groups.flatMap(({ id, kind }) =>
    kind === 'pedestrian' ? id : [],
  );
  const layoutNote = explainLayout(district, intersection);
  return (
    <div class="intersection-cards">
      <section class="drawing-card" aria-label="Drawing">
        <div class="drawing-place">
          <IntersectionDrawing
            model={model}
            id={intersection.id}
            highlight={highlight}
            onSelectGroup={onSelectGroup}
          />
        </div>
        {layoutNote && <p class="faint">{layoutNote}</p>}
        <h2>Overrides and alarms</h2>
        {isLog ? (
          <p class="faint">Overrides and alarms are not read from event logs.</p>
        ) : (
          <Notices district={district} intersection={intersection} alarms={alarms} />
        )}
        {log && <LoggedFaults log={log} range={waitRange} />}
      </section>
      <section class="timing-card" aria-label="Signal timing">
        <h2>Signal timing</h2>
        {presentGreen && <p class="present-green">{presentGreen}</p>}
        <LogNotes logs={logs} ids={[intersection.id]} range={waitRange} />
        <TimingDiagram
          outages={selectOutages(logs, intersection.id, range)}
          timeline={timeline}
          forecasts={forecasts}
          nowMs={nowMs}
          pastMs={pastMs}
          futureMs={futureMs}
          highlight={highlight}
          selected={selected}
          onSelect={onSelect}
        />
        <TimingLegend timeline={timeline} futureMs={futureMs} />
        {selected && <p class="explanation">{explainGreen(selected)}</p>}
        {notes.length > 0 && <p class="missing-data">{notes.join(' ')}</p>}
      </section>
      <section class="groups-card" aria-label="Signal groups, calls and detectors">
        <h2>Signal groups, calls and detectors</h2>
        <GroupTable
          intersection={intersection}
          timeline={timeline}
          forecasts={forecasts}
          failedDetectors={new Set(failed)}
          nowMs={nowMs}
          highlight={highlight}
          onSelectGroup={onSelectGroup}
        />
      </section>
      {(timeline.state.calls || waits.length > 0) && (
        <section aria-label="Longest waits">
          <h2>
            Longest waits from {formatClock(waitRange.fromMs)} to {formatClock(waitRange.toMs)}
          </h2>
          <WaitList waits={waits} onSeek={(atMs) => model.pause(atMs)} />
        </section>
      )}
      <section aria-label="Why each green ended">
        <h2>Why each green ended</h2>
        <GreenList
          greens={timeline.greens}
          pedestrianGroups={crossings}
          selected={selected}
          onSelect={onSelect}
          onSeek={(atMs) => model.pause(atMs)}
        />
      </section>
      <section aria-label="Conflicts and intergreen times">
        <h2>Conflicts and intergreen times (s)</h2>
        {matrix}
      </section>
    </div>
  );
};
