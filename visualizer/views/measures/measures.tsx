/**
 * The signal performance measures view, intended for traffic engineers. For each approach of an
 * intersection, it shows a Purdue coordination diagram, the green durations and the vehicle delay.
 */

import { useMemo, useRef, useState } from 'preact/hooks';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import {
  buildShownStrip,
  findGreenPeriods,
  type TimeRange,
} from '../../../simulation/traffic/lamp-strip.ts';
import { CountSelector } from '../../elements/count-selector.tsx';
import { EmptyState } from '../../elements/empty-state.tsx';
import { formatIntersection } from '../../model/district-view.ts';
import { computeApproachMeasures, findGaps } from '../../model/measures/approach-measures.ts';
import { findApproaches } from '../../model/measures/approaches.ts';
import { findEndReason, GreenEndReader } from '../../model/measures/green-ends.ts';
import { PassageReader } from '../../model/measures/passages.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { LampRecording } from '../time-space/lamp-recording.ts';
import { ApproachCard } from './approach-card.tsx';
import './measures.css';

const MINUTES = [5, 15, 60] as const;
/** Refresh interval of the charts, which matches the interval of traffic reports. */
const REFRESH_INTERVAL_MS = 1000;
/**
 * A controller event log may record a termination reason (such as gap-out) up to this long before
 * the green interval ends.
 */
const REASON_TOLERANCE_MS = 1000;

export const MeasuresPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  const [minutes, setMinutes] = useState<number>(MINUTES[1]);
  if (!playback) {
    return (
      <EmptyState title="Waiting for data">
        Arrivals, green durations and delay appear here for each approach, as soon as the signals
        run.
      </EmptyState>
    );
  }
  const { streets } = playback.district;
  const { intersection: selectedId } = model.selection.value;
  const intersection =
    streets.intersections.find(({ id }) => id === selectedId) ?? streets.intersections[0];
  if (!intersection) return <p class="empty">This district has no intersections.</p>;
  const selectIntersection = (id: string) => {
    const selected = streets.intersections.find((candidate) => candidate.id === id);
    const [node] = selected ? nodesOf(selected) : [];
    model.selection.value = { intersection: id, ...(node !== undefined && { node }) };
  };
  return (
    <section class="measures" aria-label="Intersection performance measures">
      <header>
        <label>
          <span class="unseen">Intersection</span>
          <select
            value={intersection.id}
            onChange={({ currentTarget }) => selectIntersection(currentTarget.value)}
          >
            {streets.intersections.map(({ id }) => (
              <option key={id} value={id}>
                {formatIntersection(streets, id)}
              </option>
            ))}
          </select>
        </label>
        <CountSelector
          label="Time range"
          unit="min"
          counts={MINUTES}
          selected={minutes}
          onSelect={(count) => {
            playback.history.extendRetention(count * 60_000);
            setMinutes(count);
          }}
        />
      </header>
      <Approaches model={model} playback={playback} intersection={intersection} minutes={minutes} />
    </section>
  );
};

interface ApproachesProps extends PaneProps {
  readonly playback: PlaybackFrame;
  readonly intersection: Intersection;
  readonly minutes: number;
}

const Approaches = ({ model, playback, intersection, minutes }: ApproachesProps) => {
  const recording = useRef(new LampRecording());
  const passages = useRef(new PassageReader());
  const greenEnds = useRef(new GreenEndReader());
  const { district, history } = playback;
  const { streets, traffic } = district;
  const { logged } = model.source;
  const roads = traffic?.roads;
  const approaches = useMemo(
    () => findApproaches(streets, roads, intersection),
    [streets, roads, intersection],
  );
  const toMs = Math.floor(playback.t / REFRESH_INTERVAL_MS) * REFRESH_INTERVAL_MS;
  const span: TimeRange = {
    fromMs: Math.max(history.firstMs, toMs - minutes * 60_000),
    toMs: Math.min(toMs, history.lastMs),
  };
  const cards = useMemo(() => {
    const changes = recording.current.read(history, span).get(intersection.id) ?? [];
    const passagesByApproach = passages.current.read(history, approaches, span);
    const reportedEnds = greenEnds.current.read(history, intersection, span);
    return approaches.map((approach, k) => {
      const log = logged?.get(intersection.id)?.get(approach.groups[0] ?? '');
      const endReasonAt = (ms: number) =>
        log
          ? findEndReason(log.ends, ms - REASON_TOLERANCE_MS)
          : findEndReason(reportedEnds, ms, approach.groups);
      const strip = buildShownStrip(changes, approach.groups, span);
      const greens = findGreenPeriods(strip).map((green) => ({
        ...green,
        endedBy: green.toMs < span.toMs ? endReasonAt(green.toMs) : undefined,
      }));
      const loggedArrivals = (log?.arrivals ?? [])
        .filter((ms) => ms >= span.fromMs && ms <= span.toMs)
        .map((arrivalMs) => ({ arrivalMs, leftMs: undefined }));
      return {
        approach,
        measures: computeApproachMeasures(
          greens,
          [...(passagesByApproach[k] ?? []), ...loggedArrivals],
          span,
          findGaps(strip, span),
        ),
      };
    });
  }, [history, approaches, span.fromMs, span.toMs]);
  const hasArrivals = cards.some(({ measures }) => measures.arrivals.length > 0);
  const hasNoGreens = cards.every(({ measures }) => measures.greens.length === 0);
  return (
    <>
      {hasNoGreens && (
        <p class="warn">
          No green was reported for this intersection in this time range. The charts fill in as the
          signals cycle.
        </p>
      )}
      {!roads && !logged && model.source.kind !== 'city' && (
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
        {cards.map((card) => (
          <ApproachCard key={card.approach.name} {...card} model={model} span={span} />
        ))}
      </div>
    </>
  );
};

/** Legend labels for the reasons why a green ended. */
const END_REASON_LABELS = {
  gapOut: 'gap-out (no more vehicles)',
  maxOut: 'max-out (maximum green reached)',
  forceOff: 'force-off (by a plan, a call or competing demand)',
  unknown: 'still green, or another reason',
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
      <i class="green" /> green interval (time since the end of the previous green)
    </span>
    {Object.entries(END_REASON_LABELS).map(([reason, text]) => (
      <span key={reason}>
        <i class={reason} /> {text}
      </span>
    ))}
  </p>
);
