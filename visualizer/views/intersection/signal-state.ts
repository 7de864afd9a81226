/**
 * The state of one intersection at one time, merged from the reports of its nodes. Whatever the data
 * source has not reported is undefined, so that the view can tell "none" from "unknown".
 */

import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type {
  ListedCall,
  ListedDetector,
} from '../../../protocol/district/journal/activity-lines.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Hold } from '../../../protocol/district/status/green-reasons.ts';
import type {
  ExpectedChange,
  GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import type { ActivityView, DistrictView } from '../../model/district-view.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';

export interface SignalState {
  /** Empty while the lamps are unknown. */
  readonly lamps: Lamps;
  readonly isInferred: boolean;
  readonly detectors: readonly ListedDetector[] | undefined;
  readonly occupied: ReadonlySet<string>;
  readonly calls: readonly ListedCall[] | undefined;
  readonly holds: readonly Hold[] | undefined;
}

const listActivities = (district: DistrictView, intersection: Intersection): ActivityView[] =>
  nodesOf(intersection).flatMap((node) => district.nodes.get(node)?.activity ?? []);

/** Joins the lists of several nodes without duplicates. Undefined if no node has reported one. */
const merge = <T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined => {
  const reported = lists.filter((list) => list !== undefined);
  if (reported.length <= 1) return reported[0];
  return [...new Map(reported.flat().map((item) => [JSON.stringify(item), item])).values()];
};

export const readSignalState = (
  district: DistrictView,
  intersection: Intersection,
): SignalState => {
  const { lamps, isInferred } = resolveLamps(district, intersection);
  // A controller that stops responding is journalled with no lamps; its last report is then stale.
  const isLost = lamps !== undefined && Object.keys(lamps).length === 0;
  const activities = isLost ? [] : listActivities(district, intersection);
  return {
    lamps: lamps ?? {},
    isInferred,
    detectors: merge(activities.map(({ detectors }) => detectors)),
    occupied: new Set(activities.flatMap(({ occupied = [] }) => occupied)),
    calls: merge(activities.map(({ calls }) => calls)),
    holds: merge(activities.map(({ holds }) => holds)),
  };
};

/** Returns the forecast of each signal group that has one, with times relative to `nowMs`. */
export const readForecasts = (
  district: DistrictView,
  intersection: Intersection,
  nowMs: number,
): ReadonlyMap<string, GroupForecast> => {
  const forecasts = new Map<string, GroupForecast>();
  for (const { forecast } of listActivities(district, intersection)) {
    if (!forecast) continue;
    const ageMs = nowMs - forecast.atMs;
    for (const { greenStart, greenEnd, ...group } of forecast.groups) {
      forecasts.set(group.group, {
        ...group,
        ...(greenStart && { greenStart: advance(greenStart, ageMs) }),
        ...(greenEnd && { greenEnd: advance(greenEnd, ageMs) }),
      });
    }
  }
  return forecasts;
};

/** Counts a forecast down. A likely or latest time that has passed no longer says anything. */
const advance = ({ earliestMs, latestMs, likelyMs }: ExpectedChange, byMs: number) => ({
  earliestMs: Math.max(0, earliestMs - byMs),
  ...(latestMs !== undefined && latestMs >= byMs && { latestMs: latestMs - byMs }),
  ...(likelyMs !== undefined && likelyMs >= byMs && { likelyMs: likelyMs - byMs }),
});
