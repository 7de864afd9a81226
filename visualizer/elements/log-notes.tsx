/** Says what the event logs of a view lack, so that missing data is not mistaken for quiet signals. */
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { OUTAGES, type Outage } from '../model/event-log/log-outages.ts';
import { listPermissiveTurns } from '../model/event-log/logged-lamps.ts';
import { formatTimestamp } from '../view-model/format.ts';
import type { SignalLogs } from './use-signal-logs.ts';
import './log-notes.css';

/** Maximum number of outages that are listed for one intersection. */
const OUTAGES_MAX = 3;

const formatClock = (t: number): string => formatTimestamp(t).slice(0, -'.000'.length);

/** Returns the outages of an intersection, cut to a range. */
export const selectOutages = ({ logged }: SignalLogs, id: string, range: TimeRange): Outage[] =>
  (logged?.get(id)?.outages ?? [])
    .map(({ kind, fromMs, toMs }) => ({
      kind,
      fromMs: Math.max(fromMs, range.fromMs),
      toMs: Math.min(toMs, range.toMs),
    }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);

const listProblems = (logs: SignalLogs, id: string, range: TimeRange): string[] => {
  const { problem, clockErrorMs = 0 } = logs.statuses.get(id) ?? {};
  const outages = selectOutages(logs, id, range);
  const clock = `${Math.round(Math.abs(clockErrorMs) / 1000)} s ${clockErrorMs > 0 ? 'ahead of' : 'behind'}`;
  return [
    problem,
    clockErrorMs !== 0 &&
      `the cabinet’s clock, by which its log is dated, is ${clock} this computer’s`,
    ...outages
      .slice(-OUTAGES_MAX)
      .map(
        ({ kind, fromMs, toMs }) =>
          `from ${formatClock(fromMs)} to ${formatClock(toMs)}, ${OUTAGES[kind].text}`,
      ),
    outages.length > OUTAGES_MAX && `there are ${outages.length} gaps in all`,
  ].flatMap((text) => text || []);
};

interface Props {
  readonly logs: SignalLogs;
  readonly ids: readonly string[];
  readonly range: TimeRange;
}

export const LogNotes = ({ logs, ids, range }: Props) => {
  const loading = [...logs.statuses].flatMap(([id, status]) => (status ? [] : id));
  const problems = ids.flatMap((id) => {
    const texts = listProblems(logs, id, range);
    return texts.length === 0 ? [] : [{ id, text: texts.join('; ') }];
  });
  const [only, ...others] = ids;
  const intersection = others.length === 0 && logs.logged?.get(only ?? '')?.signal.intersection;
  const turns = intersection ? [...listPermissiveTurns(intersection).keys()] : [];
  if (loading.length + problems.length + turns.length === 0) return null;
  return (
    <div class="log-notes">
      {loading.length > 0 && <p role="status">Fetching the event log of {loading.join(', ')}…</p>}
      {problems.map(({ id, text }) => (
        <p key={id} class="warn">
          Missing data at {id}: {text}.
        </p>
      ))}
      {turns.length > 0 && (
        <p class="faint">
          Only arrows are logged for {turns.join(', ')}, so a permissive green is not shown.
        </p>
      )}
    </div>
  );
};

interface BandProps {
  readonly outages: readonly Outage[];
  readonly x: (atMs: number) => number;
  readonly top: number;
  readonly bottom: number;
}

/** Shades the outages in a chart. */
export const OutageBands = ({ outages, x, top, bottom }: BandProps) => (
  <g class="outages">
    {outages.map(({ kind, fromMs, toMs }) => (
      <g key={`${kind} ${fromMs}`}>
        <rect x={x(fromMs)} y={top} width={Math.max(1, x(toMs) - x(fromMs))} height={bottom - top}>
          <title>Missing data: {OUTAGES[kind].text}</title>
        </rect>
        {x(toMs) - x(fromMs) > 80 && (
          <text x={x(fromMs) + 4} y={top + 11}>
            missing data
          </text>
        )}
      </g>
    ))}
  </g>
);
