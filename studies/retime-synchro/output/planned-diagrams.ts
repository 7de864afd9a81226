/** Builds the time-space diagrams of each street from the timings, without any simulated vehicle. */

import { buildCycleGreens } from '../../../formats/synchro/import/cycle-greens.ts';
import { buildTimeline } from '../../../formats/synchro/import/timeline.ts';
import { readUnits } from '../../../formats/synchro/utdf/streets.ts';
import { repeatProfile } from '../../../machines/signals/coordination/flow-profile.ts';
import { runsFree } from '../../../machines/signals/timing-search/model/network.ts';
import {
  computeArrivals,
  type Traffic,
  timingOf,
} from '../../../machines/signals/timing-search/model/platoons.ts';
import { assessThroughTraffic } from '../../../machines/signals/timing-search/model/through-traffic.ts';
import { mod } from '../../../protocol/arithmetic.ts';
import { computeBands } from '../../../simulation/time-space/green-band.ts';
import { buildShownStrip, type TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { DirectionData, TimeSpaceDiagram } from '../../diagrams/time-space-diagram.ts';
import { listLampChanges } from '../../retime-sumo/timing-check.ts';
import type { SynchroRoute, SynchroStop } from '../analysis/arterials.ts';
import { toController } from '../analysis/network.ts';
import type { BeforeAndAfter, UtdfRetiming } from '../retime-utdf.ts';

export interface StreetDiagrams extends BeforeAndAfter<TimeSpaceDiagram> {
  readonly title: string;
}

const SPAN: TimeRange = { fromMs: 0, toMs: 360_000 };
/** Bands that began this long before the diagram are still drawn. */
const TRAVEL_MAX_MS = 1_200_000;

export const buildStreetDiagrams = ({
  arterials,
  traffic,
  tables,
}: UtdfRetiming): StreetDiagrams[] =>
  arterials.map(({ title, labels, corridor, routes }) => {
    const draw = (side: Traffic) => ({
      isImperial: readUnits(tables, () => {}).lengthM !== 1,
      corridor,
      span: SPAN,
      beginS: 0,
      planLabels: labels,
      ways: routes.map((route) => describeDirection(route, side)),
    });
    return { title, before: draw(traffic.before), after: draw(traffic.after) };
  });

const describeDirection = (
  { way, stops: lines }: SynchroRoute,
  traffic: Traffic,
): DirectionData => {
  const travelMs = Math.min(TRAVEL_MAX_MS, way.stops.at(-1)?.travelMs ?? 0);
  const wide = { fromMs: SPAN.fromMs - travelMs, toMs: SPAN.toMs + travelMs };
  const stops = lines.map((stop) => {
    const strip = buildStrip(stop, traffic, wide);
    return {
      travelMs: 1000 * stop.travelS,
      greens: strip.filter(({ lamp }) => lamp === 'green' || lamp === 'greenPermissive'),
      shown: strip.filter(({ fromMs, toMs }) => toMs > SPAN.fromMs && fromMs < SPAN.toMs),
      onGreen: describeArrivalsOnGreen(stop, traffic),
    };
  });
  // If the cycles do not fit, greens still line up now and then, but there is no band.
  const hasBand = (assessThroughTraffic(lines, traffic).bandwidthS ?? 0) > 0;
  return { way, stops, lines: [], bands: hasBand ? computeBands(stops) : [] };
};

const buildStrip = (stop: SynchroStop, traffic: Traffic, span: TimeRange) => {
  const { lamps } = stop;
  const timing = timingOf(stop.signal, traffic);
  if (runsFree(stop.signal)) return [];
  const timetable = buildCycleGreens(buildTimeline(toController(stop.signal, timing)), lamps);
  const cycleMs = 1000 * timing.cycleS;
  const originMs = span.fromMs - cycleMs - mod(span.fromMs - 1000 * timing.offsetS, cycleMs);
  const changes = listLampChanges(
    lamps.map(({ group }) => group),
    timetable,
    Math.ceil((span.toMs - originMs) / cycleMs),
  );
  return buildShownStrip(
    changes.map((change) => ({ ...change, atMs: originMs + change.atMs })),
    lamps.map(({ group }) => group.id),
    span,
  );
};

const describeArrivalsOnGreen = (stop: SynchroStop, traffic: Traffic): string => {
  const { signal, lanes } = stop;
  const { services } = timingOf(stop.signal, traffic);
  const green = lanes && services.get(lanes.group)?.green;
  if (!lanes || !green || signal.missingCounts) return '–';
  const arrivals = computeArrivals(lanes.approach, traffic);
  const profile = repeatProfile(green, (arrivals ?? green).length);
  const onGreen = profile.reduce((sum, share, k) => sum + share * (arrivals?.[k] ?? 1), 0);
  return `${Math.round((100 * onGreen) / profile.length)} %`;
};
