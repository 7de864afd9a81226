/** Lists the detector faults that an event log has in a time range. */
import { useMemo } from 'preact/hooks';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { createFaultFinder } from '../../../studies/measures/signal-report.ts';
import type { ConvertedLog } from '../../model/event-log/logged-journal.ts';
import { formatClock } from './labels.ts';

const FAULTS_MAX = 8;

export const LoggedFaults = ({ log, range }: { log: ConvertedLog; range: TimeRange }) => {
  const faults = useMemo(() => {
    const { events, range: covered } = log.signal;
    const finder = createFaultFinder();
    for (const event of events) finder.add(event);
    return finder.end(covered?.toMs ?? events.at(-1)?.at ?? 0);
  }, [log]);
  const shown = faults.filter(({ from, to }) => from < range.toMs && to > range.fromMs);
  return (
    <ul class="notices">
      {shown.slice(0, FAULTS_MAX).map(({ name, value, from, to, isValid }) => (
        <li key={`${value} ${from}`} class="alarm">
          <strong>
            Detector {value}: {name.toLowerCase()}
          </strong>
          <span>
            From {from < range.fromMs && 'before '}
            {formatClock(Math.max(from, range.fromMs))} until{' '}
            {(!isValid || to > range.toMs) && 'at least '}
            {formatClock(Math.min(to, range.toMs))}
          </span>
        </li>
      ))}
    </ul>
  );
};
