/** Lists the longest waits from a call to its green. */

import { useMemo } from 'preact/hooks';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { OUTAGES } from '../../model/event-log/log-outages.ts';
import type { ConvertedLog } from '../../model/event-log/logged-journal.ts';
import type { History } from '../../model/history.ts';
import { formatClock } from './labels.ts';
import type { Timeline } from './timeline.ts';
import { findWaits, type Wait } from './waits.ts';

const WAITS_MAX = 10;

const OUTCOMES: Readonly<Record<Wait['outcome'], string>> = {
  green: 'green',
  dropped: 'the call ended without a green',
  unknown: 'not known',
};

const HOUR_MS = 3_600_000;

interface WaitSources {
  readonly log: ConvertedLog | undefined;
  readonly history: History;
  readonly readTimeline: (range: TimeRange) => Timeline;
  /** The displayed range, and its timeline. */
  readonly range: TimeRange;
  readonly timeline: Timeline;
}

/**
 * Finds the waits of the displayed range. A log is searched for an hour around it, because a complaint
 * rarely names the exact minute.
 */
export const useWaits = ({ log, history, readTimeline, range, timeline }: WaitSources) => {
  const stepMs = HOUR_MS / 4;
  const steps = Math.round((range.toMs - HOUR_MS / 2 - history.firstMs) / stepMs);
  const latestMs = history.lastMs - HOUR_MS;
  const fromMs = Math.max(history.firstMs, Math.min(history.firstMs + steps * stepMs, latestMs));
  const hour = { fromMs, toMs: Math.min(history.lastMs, fromMs + HOUR_MS) };
  const logged = useMemo(() => {
    const gaps = log?.outages.filter(({ kind }) => OUTAGES[kind].hidesCalls);
    return log && readTimeline(hour).groups.flatMap((group) => findWaits(group, gaps));
  }, [log, readTimeline, fromMs]);
  const waitRange = log ? hour : range;
  const waits = logged ?? timeline.groups.flatMap((group) => findWaits(group));
  return { waits: waits.filter(({ toMs }) => toMs > waitRange.fromMs), waitRange };
};

interface Props {
  readonly waits: readonly Wait[];
  readonly onSeek: (atMs: number) => void;
}

export const WaitList = ({ waits, onSeek }: Props) => {
  if (waits.length === 0) return <p class="faint">No call was recorded in this time.</p>;
  const longest = waits.toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs));
  return (
    <div class="scrolled wait-list">
      <table>
        <thead>
          <tr>
            <th>Called</th>
            <th>Group</th>
            <th class="number">Wait</th>
            <th>Outcome</th>
          </tr>
        </thead>
        <tbody>
          {longest.slice(0, WAITS_MAX).map(({ group, fromMs, toMs, hasStart, outcome }) => (
            <tr key={`${fromMs} ${group}`}>
              <td>
                <button
                  type="button"
                  class="plain"
                  title="Pause at the end of this wait"
                  onClick={() => onSeek(toMs)}
                >
                  {formatClock(fromMs)}
                </button>
              </td>
              <td>{group}</td>
              <td class="number">
                {(!hasStart || outcome === 'unknown') && 'at least '}
                {((toMs - fromMs) / 1000).toFixed(1)} s
              </td>
              <td>{OUTCOMES[outcome]}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
};
