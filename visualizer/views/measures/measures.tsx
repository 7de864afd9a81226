/**
 * The signal performance measures view, intended for traffic engineers. For each approach of an
 * intersection, it shows a Purdue coordination diagram, the green durations and the vehicle delay.
 */
import { useMemo, useRef, useState } from 'preact/hooks';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { greensOf, type Span, shownStrip } from '../../../simulation/traffic/lamp-strip.ts';
import { CountChoice } from '../../elements/count-choice.tsx';
import { placeOf } from '../../model/district-view.ts';
import { measuresOf } from '../../model/measures/approach-measures.ts';
import { approachesOf } from '../../model/measures/approaches.ts';
import { GreenEnds, reasonOf } from '../../model/measures/green-ends.ts';
import { Passages } from '../../model/measures/passages.ts';
import type { Moment, PaneProps } from '../../view-model/view-model.ts';
import { LampRecording } from '../time-space/lamp-recording.ts';
import { ApproachCard } from './approach-card.tsx';
import './measures.css';

const MINUTES = [5, 15, 60] as const;
/** Refresh interval of the charts, which matches the interval of traffic reports. */
const STEP_MS = 1000;
/** An event log may timestamp the termination reason up to this long before the green ends. */
const LOGGED_MS = 1000;

export const MeasuresPane = ({ model }: PaneProps) => {
  const moment = model.slow.value;
  const [minutes, setMinutes] = useState<number>(MINUTES[1]);
  if (!moment) return <p class="empty">No data yet.</p>;
  const { streets } = moment.district;
  const { intersection: chosen } = model.selection.value;
  const intersection =
    streets.intersections.find(({ id }) => id === chosen) ?? streets.intersections[0];
  if (!intersection) return <p class="empty">This district has no intersections.</p>;
  const choose = (id: string) => {
    const wanted = streets.intersections.find((one) => one.id === id);
    const [node] = wanted ? nodesOf(wanted) : [];
    model.selection.value = { intersection: id, ...(node !== undefined && { node }) };
  };
  return (
    <section class="measures" aria-label="Intersection performance measures">
      <header>
        <label>
          <span class="unseen">Intersection</span>
          <select
            value={intersection.id}
            onChange={({ currentTarget }) => choose(currentTarget.value)}
          >
            {streets.intersections.map(({ id }) => (
              <option key={id} value={id}>
                {placeOf(streets, id)}
              </option>
            ))}
          </select>
        </label>
        <CountChoice
          label="Time range"
          unit="min"
          counts={MINUTES}
          chosen={minutes}
          choose={setMinutes}
        />
      </header>
      <Approaches model={model} moment={moment} intersection={intersection} minutes={minutes} />
    </section>
  );
};

interface ApproachesProps extends PaneProps {
  readonly moment: Moment;
  readonly intersection: Intersection;
  readonly minutes: number;
}

const Approaches = ({ model, moment, intersection, minutes }: ApproachesProps) => {
  const recording = useRef(new LampRecording());
  const passages = useRef(new Passages());
  const greenEnds = useRef(new GreenEnds());
  const { district, history } = moment;
  const { streets, traffic } = district;
  const { logged } = model.source;
  const roads = traffic?.roads;
  const approaches = useMemo(
    () => approachesOf(streets, roads, intersection),
    [streets, roads, intersection],
  );
  const toMs = Math.floor(moment.t / STEP_MS) * STEP_MS;
  const span: Span = {
    fromMs: Math.max(history.firstMs, toMs - minutes * 60_000),
    toMs: Math.min(toMs, history.lastMs),
  };
  const measured = useMemo(() => {
    const changes = recording.current.read(history, span).get(intersection.id) ?? [];
    const passed = passages.current.read(history, approaches, span);
    const reported = greenEnds.current.read(history, intersection, span);
    return approaches.map((approach, k) => {
      const log = logged?.get(intersection.id)?.get(approach.groups[0] ?? '');
      const whyEnded = (ms: number) =>
        log ? reasonOf(log.ends, ms - LOGGED_MS) : reasonOf(reported, ms);
      const greens = greensOf(shownStrip(changes, approach.groups, span)).map((green) => ({
        ...green,
        endedBy: green.toMs < span.toMs ? whyEnded(green.toMs) : undefined,
      }));
      const arrived = (log?.arrivals ?? [])
        .filter((ms) => ms >= span.fromMs && ms <= span.toMs)
        .map((arrivalMs) => ({ arrivalMs, leftMs: undefined }));
      return { approach, measures: measuresOf(greens, [...(passed[k] ?? []), ...arrived], span) };
    });
  }, [history, approaches, span.fromMs, span.toMs]);
  const hasArrivals = measured.some(({ measures }) => measures.arrivals.length > 0);
  const isSilent = measured.every(({ measures }) => measures.greens.length === 0);
  return (
    <>
      {isSilent && (
        <p class="warn">No green was reported for this intersection in this time range.</p>
      )}
      {!roads && !logged && (
        <p class="faint">
          This journal has no vehicle data, so arrivals and delay are not shown. To see them, open a
          cabinet’s event log.
        </p>
      )}
      {logged && !hasArrivals && (
        <p class="faint">
          To see arrivals, open the event log together with a detector table in the format that{' '}
          <code>greenwave measures</code> accepts.
        </p>
      )}
      <Legend hasTraffic={roads !== undefined || hasArrivals} />
      <div class="approaches">
        {measured.map((one) => (
          <ApproachCard key={one.approach.name} {...one} model={model} span={span} />
        ))}
      </div>
    </>
  );
};

/** Legend labels for the reasons why a green ended. */
const REASONS = {
  gapOut: 'gap-out (no more vehicles)',
  maxOut: 'max-out (maximum green reached)',
  forceOff: 'force-off (by a plan, a call or competing demand)',
} as const;

const Legend = ({ hasTraffic }: { hasTraffic: boolean }) => (
  <p class="measures-legend">
    {hasTraffic && (
      <>
        <span>
          <i class="dot good" /> arrived on green
        </span>
        <span>
          <i class="dot" /> arrived on red
        </span>
      </>
    )}
    <span>
      <i class="green" /> green, by time since the previous green ended
    </span>
    {Object.entries(REASONS).map(([reason, text]) => (
      <span key={reason}>
        <i class={reason} /> {text}
      </span>
    ))}
  </p>
);
