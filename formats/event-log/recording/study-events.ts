/**
 * Converts the journal of a SUMO study into event logs in SUMO time, which has no date, so timestamps
 * start at 1 January 2001.
 *
 * The logs cover only the time between the two `scenario` lines. The nodes start earlier, and their
 * greens on empty streets would distort every measure.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { LogEvent } from '../log-event.ts';
import { createGapMarker, GAP_PERIOD_MS } from '../log-gaps.ts';
import { createJournalEvents, type JournalEvents } from './journal-events.ts';
import { listOpeningEvents } from './opening-events.ts';

const EPOCH_MS = Date.UTC(2001, 0, 1);
/** The lines that decide the state in which the warm-up leaves an intersection. */
const STATE_KINDS: ReadonlySet<string> = new Set(['fact', 'timetable', 'lamps']);

type ScenarioLine = Extract<JournalLine, { kind: 'scenario' }>;

export const toLogTimeMs = ({ timeS }: ScenarioLine): number => EPOCH_MS + timeS * 1000;

export const createStudyEvents = (
  district: Pick<District, 'intersections'>,
  numbers: DistrictNumbers,
): JournalEvents => {
  /** Converted only at the start, because offsets depend on the length of the warm-up. */
  const warmUp: JournalLine[] = [];
  let run: { readonly start: ScenarioLine; readonly events: JournalEvents } | undefined;

  const convert = (list: (events: JournalEvents) => LogEvent[]): LogEvent[] => {
    if (!run) return [];
    const { start, events } = run;
    return list(events).flatMap((event) =>
      event.at < start.t ? [] : { ...event, at: event.at - start.t + toLogTimeMs(start) },
    );
  };

  /**
   * Logs a gap where the run begins or ends within a period of the clock. A few events are enough
   * for such a period, and for its bin, to count as complete.
   */
  const markPartialPeriod = ({ t, timeS }: ScenarioLine): LogEvent[] => {
    if (Math.round(timeS * 1000) % GAP_PERIOD_MS === 0) return [];
    const { start, end } = createGapMarker('signals');
    return [...start(t), ...end(t)].flatMap((event) =>
      [...numbers.intersections.values()].map(({ device }) => ({ ...event, device: `${device}` })),
    );
  };

  const begin = (start: ScenarioLine): LogEvent[] => {
    const clockLeadS = start.t / 1000 - start.timeS;
    run = { start, events: createJournalEvents(district, numbers, { clockLeadS }) };
    return convert(({ read }) => [
      ...listOpeningEvents(warmUp.splice(0).flatMap(read), start.t),
      ...markPartialPeriod(start),
    ]);
  };

  return {
    handle: (node, fact, at) => convert(({ handle }) => handle(node, fact, at)),
    read: (line) => {
      if (line.kind === 'scenario')
        return line.status === 'started' ? begin(line) : convert(() => markPartialPeriod(line));
      if (!run && STATE_KINDS.has(line.kind)) warmUp.push(line);
      return convert(({ read }) => read(line));
    },
  };
};
