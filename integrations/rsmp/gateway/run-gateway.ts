/**
 * Runs the RSMP gateway: one observer of the district, and one RSMP site for each intersection.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import { alarmsAfter, type DistrictAlarm } from '../../../protocol/alarms.ts';
import type { Heard } from '../../../protocol/cluster/event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { ObservedJournal } from '../../../runtime/operator/observed-journal.ts';
import { type Joining, type Observer, withObserver } from '../../../runtime/operator/observer.ts';
import { SiteRunner, type SiteSettings } from './site-runner.ts';

/** Interval at which sites poll for changes. */
const LOOK_MS = 100;
/**
 * Duration of the subscription to the nodes' signal state reports, and the interval at which it is
 * renewed.
 */
const FOLLOW_MS = 60_000;
const ASK_MS = 10_000;

export interface RsmpGatewayOptions extends Omit<Joining, 'onEvent' | 'onlyWatches'> {
  readonly intersections: readonly Intersection[];
  readonly settings: SiteSettings;
  /** The sites disconnect when this promise resolves. */
  readonly stopped: Promise<void>;
}

/** Resolves after `stopped` does. Throws an `OperatorError` if the district is not found. */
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
      if (line.kind === 'alarm') alarms = alarmsAfter(alarms, line, line.t);
    },
  });
  const follow: typeof journal.record = (event) => {
    journal.record(event);
    const told = event as Heard;
    if (told.type !== 'phases.tell' && told.type !== 'node.forecast') return;
    const at = runners.find(({ view }) => view.intersection.id === told.intersection);
    if (told.type === 'phases.tell') at?.view.follow(told);
    else at?.view.foresee(told.groups);
  };
  const joining = {
    ...options,
    onEvent: follow,
    onlyWatches: settings.onlyReads !== undefined || settings.allowed.size === 0,
  };
  const connected = withObserver(district, joining, async (observer: Observer) => {
    runners = intersections.map((one) => new SiteRunner(one, observer, settings, () => alarms));
    const ask = () => observer.node.survey(FOLLOW_MS, { alarms: true, forecasts: true });
    ask();
    const asking = setInterval(ask, ASK_MS);
    const looking = setInterval(() => {
      for (const runner of runners) runner.look();
    }, LOOK_MS);
    for (const runner of runners) runner.open();
    await stopped;
    clearInterval(asking);
    clearInterval(looking);
    for (const runner of runners) runner.close();
  });
  // Do not delay shutdown if the district has not been discovered yet.
  await Promise.race([stopped.then(() => (runners.length > 0 ? connected : undefined)), connected]);
};
