/**
 * The signal performance measures view, intended for traffic engineers. For each approach of an
 * intersection, it shows a Purdue coordination diagram, the green durations and the vehicle delay.
 */

import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { CountSelector } from '../../elements/count-selector.tsx';
import { EmptyState } from '../../elements/empty-state.tsx';
import { LogNotes, selectOutages } from '../../elements/log-notes.tsx';
import { useSignalLogs } from '../../elements/use-signal-logs.ts';
import { formatIntersection } from '../../model/district-view.ts';
import { findApproaches } from '../../model/measures/approaches.ts';
import { defineOptionChoice, defineTextChoice } from '../../sources/page-address.ts';
import { PastSource } from '../../sources/past-source.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { ApproachCard } from './approach-card.tsx';
import { findCoveredSpan, MeasuresReader } from './measures-reader.ts';
import { formatLocalDate, WeeklyReport } from './weekly-report.tsx';
import './measures.css';

const MINUTES = [5, 15, 60] as const;

const rangeChoice = defineOptionChoice<number>('minutes', MINUTES, MINUTES[1]);
/** The last day of the weekly report. Empty while the charts are shown. */
const reportChoice = defineTextChoice('report');

export const MeasuresPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  const minutes = rangeChoice.value;
  const reportDay = reportChoice.value;
  const history = playback?.history;
  useEffect(() => history?.extendRetention(minutes * 60_000), [history, minutes]);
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
  const past = model.source instanceof PastSource ? model.source : undefined;
  const service = model.source.service?.isAvailable ? model.source.service : undefined;
  const isReport = service !== undefined && reportDay !== '';
  const showReport = (day: string) => {
    reportChoice.value = day;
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
        {service && (
          <button
            type="button"
            aria-pressed={isReport}
            onClick={() => showReport(isReport ? '' : formatLocalDate(playback.t, streets))}
          >
            Weekly report
          </button>
        )}
        {!past && !isReport && (
          <CountSelector
            label="Time range"
            unit="min"
            counts={MINUTES}
            selected={minutes}
            onSelect={(count) => {
              rangeChoice.value = count;
            }}
          />
        )}
      </header>
      {isReport ? (
        <WeeklyReport
          service={service}
          name={playback.district.name}
          streets={streets}
          selected={intersection}
          lastDay={reportDay}
          onLastDay={showReport}
        />
      ) : (
        <Approaches
          model={model}
          playback={playback}
          intersection={intersection}
          minutes={past ? undefined : minutes}
        />
      )}
    </section>
  );
};

interface ApproachesProps extends PaneProps {
  readonly playback: PlaybackFrame;
  readonly intersection: Intersection;
  /** Without it, the whole journal is measured. */
  readonly minutes: number | undefined;
}

const Approaches = ({ model, playback, intersection, minutes }: ApproachesProps) => {
  const reader = useRef(new MeasuresReader());
  const { district } = playback;
  const { streets, traffic } = district;
  const spanMs = (minutes ?? 0) * 60_000;
  const logs = useSignalLogs(model, playback, { intersections: [intersection], spanMs });
  const { history, logged } = logs;
  const roads = traffic?.roads;
  const approaches = useMemo(
    () => findApproaches(streets, roads, intersection),
    [streets, roads, intersection],
  );
  const span =
    minutes === undefined
      ? { fromMs: history.firstMs, toMs: history.lastMs }
      : findCoveredSpan(history, playback.t, minutes);
  const cards = useMemo(
    () => reader.current.read(history, { intersection, approaches, span, logged }),
    [history, approaches, span.fromMs, span.toMs],
  );
  const coveredS = Math.max(0, Math.round((span.toMs - span.fromMs) / 1000));
  const hasArrivals = cards.some(({ measures }) => measures.arrivals.length > 0);
  const hasNoGreens = cards.every(({ measures }) => measures.greens.length === 0);
  const notes = <LogNotes logs={logs} ids={[intersection.id]} range={span} />;
  if (logged && !logged.has(intersection.id)) return notes;
  const isFetched = logs.statuses.size > 0;
  const outages = selectOutages(logs, intersection.id, span);
  return (
    <>
      {notes}
      {!isFetched && coveredS * 1000 < spanMs && (
        <p class="faint covered-period">
          These figures cover {Math.floor(coveredS / 60)} min {coveredS % 60} s, because the journal
          on this page begins at {formatTimestamp(span.fromMs)}.
        </p>
      )}
      {hasNoGreens && (
        <p class="warn">
          No green was reported for this intersection in this time range.
          {model.source.kind !== 'file' && ' The charts fill in as the signals cycle.'}
        </p>
      )}
      {!roads && !logged && model.source.kind !== 'city' && (
        <p class="faint">
          This journal has no vehicle data, so arrivals and delay are not shown. To see them, open a
          cabinet’s event log.
        </p>
      )}
      {isFetched && !hasArrivals && (
        <p class="faint">
          Arrivals are not shown, because the log has no event of an advance detector.
        </p>
      )}
      {logged && !isFetched && !hasArrivals && (
        <p class="faint">
          To see arrivals, open the event log together with a detector table in the format that{' '}
          <code>greenwave measures</code> accepts.
        </p>
      )}
      <Legend hasTraffic={roads !== undefined || hasArrivals} />
      <div class="approaches">
        {cards.map((card) => (
          <ApproachCard
            key={card.approach.name}
            {...card}
            model={model}
            span={span}
            outages={outages}
          />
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
