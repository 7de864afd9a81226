/**
 * Runs the RSMP gateway: one observer of the district, and one RSMP site for each intersection. The
 * sites do not wait for a leader, because a control room needs them most when the district has none.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, InboundMessage } from '../../../protocol/district/events/event.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { TimedAlarmChange } from '../../../runtime/district/operator/alarm-watch.ts';
import { type JoinOptions, withObserver } from '../../../runtime/district/operator/observer.ts';
import { persistGatewayKeys } from '../../../runtime/keys/gateway-key.ts';
import { ActiveAlarms, isReportedAt } from './active-alarms.ts';
import { DistrictAccess } from './district-access.ts';
import { SiteRunner } from './site-runner.ts';
import { isReadOnly, type SiteSettings } from './site-settings.ts';

/** Interval at which each RSMP site polls its intersection for state changes. */
const POLL_INTERVAL_MS = 100;
/**
 * The gateway subscribes to the nodes' reports for a limited time. These values set the duration of
 * the subscription and its renewal interval, which is shorter while the gateway starts.
 */
const SURVEY_DURATION_MS = 60_000;
const SURVEY_RENEWAL_MS = 10_000;
const STARTUP_SURVEY_MS = 500;
/**
 * The sites connect when the gateway knows the state of the district, so that their first messages
 * are correct, but at the latest after this time.
 */
const STARTUP_MAX_MS = 5_000;

export interface RsmpGatewayOptions
  extends Omit<JoinOptions, 'onEvent' | 'onlyWatches' | 'onJoinError'> {
  readonly intersections: readonly Intersection[];
  readonly settings: SiteSettings;
  /** Called if no leader is found at first, or if there is a problem with the keys. The gateway keeps running. */
  readonly onWarning: (text: string) => void;
  /** When this promise resolves, all RSMP sites disconnect from the supervisors. */
  readonly stopped: Promise<void>;
}

/**
 * Runs the gateway until the `stopped` promise resolves. Throws an `OperatorError` if the gateway's
 * district file or key does not match that of the nodes.
 */
export const runRsmpGateway = async (
  district: District,
  { intersections, settings, stopped, onWarning, ...options }: RsmpGatewayOptions,
): Promise<void> => {
  const kind = `rsmp-${intersections[0]?.id}`;
  persistGatewayKeys(options.keyring, { kind, address: options.interface, report: onWarning });
  const alarms = new ActiveAlarms(realClock.now);
  let onMessage: (message: InboundMessage) => void = () => {};
  let runners: readonly SiteRunner[] = [];
  let hasKeyProblem = false;
  let isRefused = false;
  const onEvent = (event: (Emitted | InboundMessage) & { at: number }) => {
    hasKeyProblem ||= event.type === 'wire.refused';
    isRefused ||= event.type === 'membership.refused';
    if (isMessage(event)) onMessage(event);
  };
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  const onJoinError = (error: Error) => {
    const isInContact = runners.some(({ view }) => view.reports.isInContact);
    if (isRefused || (hasKeyProblem && !isInContact)) fail(error);
    else
      onWarning(
        `${error.message}\nThe gateway keeps running, and rejects commands until it finds a leader.`,
      );
  };
  const joinOptions = { ...options, onEvent, onJoinError, onlyWatches: isReadOnly(settings) };
  await withObserver(district, joinOptions, async (observer) => {
    const access = new DistrictAccess(observer, realClock.now);
    runners = intersections.map(
      (intersection) => new SiteRunner({ intersection, access, settings, alarms }),
    );
    const reportChange = (change: TimedAlarmChange) =>
      runners
        .find(({ view }) => isReportedAt(change, view.intersection))
        ?.reportChanges(change.atMs);
    onMessage = (message) => {
      for (const { view } of runners) view.recordMessage(message);
      if (message.type !== 'node.alarms') return;
      if (message.wallMs !== undefined) access.recordTime(message.wallMs);
      alarms.record(message, reportChange);
    };
    let isOpen = false;
    const startedMs = realClock.now();
    let surveyedMs = Number.NEGATIVE_INFINITY;
    const isReady = () =>
      realClock.now() - startedMs > STARTUP_MAX_MS ||
      (access.hasLeader && runners.every(({ view }) => view.reports.isComplete));
    const timer = setInterval(() => {
      if (realClock.now() - surveyedMs >= (isOpen ? SURVEY_RENEWAL_MS : STARTUP_SURVEY_MS)) {
        surveyedMs = realClock.now();
        observer.node.survey(SURVEY_DURATION_MS, {
          alarms: true,
          alarmChanges: true,
          forecasts: true,
        });
      }
      access.poll();
      if (!isOpen && isReady()) {
        isOpen = true;
        for (const runner of runners) runner.open();
      }
      if (isOpen) for (const runner of runners) runner.poll();
    }, POLL_INTERVAL_MS);
    try {
      await Promise.race([stopped, failed]);
    } finally {
      clearInterval(timer);
      for (const runner of runners) runner.close();
    }
  });
};

const isMessage = (event: { readonly type: string }): event is InboundMessage =>
  Object.hasOwn(messages, event.type);
