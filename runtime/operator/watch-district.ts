/**
 * Follows a running district as a read-only observer, and produces journal lines from what it
 * receives.
 */

import { realClock } from '../../actors/bus/clock.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { ObservedJournal } from './observed-journal.ts';
import { type Joining, withObserver } from './observer.ts';

/** Interval at which the suspicion level φ is updated. */
const LOOK_MS = 500;
/**
 * How long nodes report their lamp status after each request, and how often the request is
 * repeated. The request also covers alarms.
 */
const FOLLOW_MS = 60_000;
const ASK_MS = 10_000;

export interface WatchOptions extends Omit<Joining, 'onEvent' | 'onlyWatches'> {
  readonly write: (line: JournalLine) => void;
  /** The observer leaves when this promise resolves. */
  readonly stopped: Promise<void>;
}

/** Resolves when `stopped` does. Throws an `OperatorError` if the district is not found. */
export const watchDistrict = async (
  district: District,
  { write, stopped, ...options }: WatchOptions,
): Promise<void> => {
  const journal = new ObservedJournal({
    by: 'watch',
    beatMs: district.timing.beatMs,
    now: realClock.now,
    wall: Date.now,
    write,
  });

  const joining = { ...options, onEvent: journal.record, onlyWatches: true };
  const watched = withObserver(district, joining, async ({ node }) => {
    const ask = () => node.survey(FOLLOW_MS, { alarms: true });
    ask();
    const looking = setInterval(() => journal.writeSuspicions(), LOOK_MS);
    const following = setInterval(ask, ASK_MS);
    await stopped;
    clearInterval(looking);
    clearInterval(following);
  });
  // Race against `stopped`, so that the user can also cancel the slow search for the district.
  await Promise.race([stopped, watched]);
};
