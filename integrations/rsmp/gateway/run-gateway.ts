/**
 * Runs the RSMP gateway: one observer of the district, and one RSMP site for each intersection.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import type { InboundMessage } from '../../../protocol/cluster/event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { ObservedJournal } from '../../../runtime/operator/observed-journal.ts';
import {
  type JoinOptions,
  type Observer,
  withObserver,
} from '../../../runtime/operator/observer.ts';
import { SiteRunner, type SiteSettings } from './site-runner.ts';

/** Interval at which each RSMP site polls its intersection for state changes. */
const POLL_INTERVAL_MS = 100;
/**
 * The gateway subscribes to the nodes' signal states for a limited time. These values set the
 * duration of the subscription and its renewal interval.
 */
const SURVEY_DURATION_MS = 60_000;
const SURVEY_RENEWAL_MS = 10_000;

export interface RsmpGatewayOptions extends Omit<JoinOptions, 'onEvent' | 'onlyWatches'> {
  readonly intersections: readonly Intersection[];
  readonly settings: SiteSettings;
  /** When this promise resolves, all RSMP sites disconnect from the supervisor. */
  readonly stopped: Promise<void>;
}

/**
 * Runs the gateway until the `stopped` promise resolves. Throws an `OperatorError` if the district
 * is not found.
 */
export const runRsmpGateway = async (
  district: District,
  { intersections, settings, stopped, ...options }: RsmpGatewayOptions,
): Promise<void> => {
  let alarms: readonly DistrictAlarm[] = [];
  let runners: readonly SiteRunner[] = [];
  const journal = new ObservedJournal({
    by: 'rsmp',
    beatMs: district.timing.beatMs,
    now: realClock.now,
    wall: Date.now,
    write: (line) => {
      if (line.kind === 'alarm') alarms = applyAlarmChange(alarms, line, line.t);
    },
  });
  const handleEvent: typeof journal.record = (event) => {
    journal.record(event);
    const received = event as InboundMessage;
    if (received.type !== 'phases.tell' && received.type !== 'node.forecast') return;
    const siteRunner = runners.find(({ view }) => view.intersection.id === received.intersection);
    if (received.type === 'phases.tell') siteRunner?.view.updateMode(received);
    else siteRunner?.view.updateForecasts(received.groups);
  };
  const observerOptions = {
    ...options,
    onEvent: handleEvent,
    onlyWatches: settings.onlyReads !== undefined || settings.allowed.size === 0,
  };
  const connected = withObserver(district, observerOptions, async (observer: Observer) => {
    runners = intersections.map((one) => new SiteRunner(one, observer, settings, () => alarms));
    const renewSurvey = () =>
      observer.node.survey(SURVEY_DURATION_MS, { alarms: true, forecasts: true });
    renewSurvey();
    const surveyTimer = setInterval(renewSurvey, SURVEY_RENEWAL_MS);
    const pollTimer = setInterval(() => {
      for (const runner of runners) runner.poll();
    }, POLL_INTERVAL_MS);
    for (const runner of runners) runner.open();
    await stopped;
    clearInterval(surveyTimer);
    clearInterval(pollTimer);
    for (const runner of runners) runner.close();
  });
  // Do not delay shutdown if the district has not been discovered yet.
  await Promise.race([stopped.then(() => (runners.length > 0 ? connected : undefined)), connected]);
};
