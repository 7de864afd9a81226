/**
 * Follows a running district as a read-only observer, and produces journal lines from what it
 * receives.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { findOwnKeyProblem } from '../../keys/keyring.ts';
import { ObservedJournal } from './observed-journal.ts';
import { type JoinOptions, type Observer, withObserver } from './observer.ts';

/** Interval at which the suspicion level (φ) and the age of the reports are checked. */
const CHECK_INTERVAL_MS = 500;
/**
 * The duration of a subscription to the nodes' lamp status and alarms, and the interval at which it
 * is renewed.
 */
const SUBSCRIPTION_MS = 60_000;
const REQUEST_INTERVAL_MS = 10_000;
/** Least interval between further requests, which fetch a new commit index or awaited lamps. */
const FOLLOW_UP_INTERVAL_MS = 2_000;

/** Without `alarmChanges`, an alarm would be shown until the request that follows its end. */
export const WATCH_SURVEY = { alarms: true, alarmChanges: true, forecasts: true } as const;

export interface WatchOptions extends Omit<JoinOptions, 'onEvent'> {
  /** Receives the observer, for further requests on the same connection. */
  readonly onJoined?: (observer: Observer) => void;
  /** Receives the reason when the journal stops being current, and undefined when it is again. */
  readonly onContactChange?: (problem: string | undefined) => void;
  readonly write: (line: JournalLine) => void;
  /** The observer node disconnects from the district when this promise resolves. */
  readonly stopped: Promise<void>;
}

const findContactProblem = (
  journal: ObservedJournal,
  { keyring }: Pick<JoinOptions, 'keyring'>,
): string | undefined => {
  const keyProblem = keyring && findOwnKeyProblem(keyring);
  if (keyProblem !== undefined) return `The nodes do not respond, because ${keyProblem}`;
  return journal.checkContact() ? undefined : 'No node of the district responds';
};

/**
 * Runs until the `stopped` promise resolves. Throws an `OperatorError` if the district is not
 * found.
 */
export const watchDistrict = async (
  district: District,
  { write, stopped, onJoined, onContactChange, ...options }: WatchOptions,
): Promise<void> => {
  const journal = new ObservedJournal({
    by: 'watch',
    beatMs: district.timing.beatMs,
    now: realClock.now,
    wall: Date.now,
    write,
  });

  const joinOptions = { onlyWatches: true, ...options, onEvent: journal.record };
  const watched = withObserver(district, joinOptions, async (observer) => {
    const { node } = observer;
    onJoined?.(observer);
    const requestStatus = () => node.survey(SUBSCRIPTION_MS, WATCH_SURVEY);
    requestStatus();
    let lastProblem: string | undefined;
    const checkTimer = setInterval(() => {
      journal.writeSuspicions();
      journal.expireReports();
      const problem = findContactProblem(journal, options);
      if (problem !== lastProblem) onContactChange?.(problem);
      lastProblem = problem;
    }, CHECK_INTERVAL_MS);
    const requestTimer = setInterval(requestStatus, REQUEST_INTERVAL_MS);
    const followUpTimer = setInterval(
      () => (journal.hasOutdatedCommit || journal.awaitsLamps) && requestStatus(),
      FOLLOW_UP_INTERVAL_MS,
    );
    await stopped;
    clearInterval(followUpTimer);
    clearInterval(checkTimer);
    clearInterval(requestTimer);
  });
  // Race the connection attempt against the stop promise, so that the user can cancel while the
  // district is still being searched for.
  await Promise.race([stopped, watched]);
};
