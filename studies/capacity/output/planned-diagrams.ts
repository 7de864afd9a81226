/** Builds the time-space diagrams of each street from the timings, without any simulated vehicle. */
import { buildSignalGroups } from '../../../integrations/synchro/signal-groups.ts';
import { normaliseStreet } from '../../../integrations/synchro/signal-selection.ts';
import { readUnits } from '../../../integrations/synchro/streets.ts';
import { buildTimeline } from '../../../integrations/synchro/timeline.ts';
import { buildTimetable } from '../../../integrations/synchro/timetable.ts';
import { mod } from '../../../protocol/arithmetic.ts';
import { assert } from '../../../protocol/assert.ts';
import { buildShownStrip, type TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import {
  type Corridor,
  type CorridorDirection,
  findCorridors,
  type Stop,
} from '../../../visualizer/model/time-space/corridor.ts';
import { computeBands } from '../../../visualizer/model/time-space/green-band.ts';
import type { DirectionData, TimeSpaceDiagram } from '../../diagrams/time-space-diagram.ts';
import { listLampChanges } from '../../retime/timing-check.ts';
import { runsFree, type Signal } from '../analysis/network.ts';
import { computeArrivals, repeatProfile, type Traffic } from '../analysis/platoons.ts';
import type { BeforeAndAfter, UtdfRetiming } from '../retime-utdf.ts';

export interface StreetDiagrams extends BeforeAndAfter<TimeSpaceDiagram> {
  readonly title: string;
}

const SPAN: TimeRange = { fromMs: 0, toMs: 360_000 };
/** Bands that began this long before the diagram are still drawn. */
const TRAVEL_MAX_MS = 1_200_000;
/** With more signals, bars overlap, and a green band rarely passes them all. */
const SECTION_SIGNALS_MAX = 8;

export const buildStreetDiagrams = ({
  district,
  traffic,
  tables,
}: UtdfRetiming): StreetDiagrams[] =>
  findSections(district).map((corridor) => {
    const { title, labels } = nameCorridor(corridor, traffic.before);
    const draw = (side: Traffic) => ({
      isImperial: readUnits(tables, () => {}).lengthM !== 1,
      corridor,
      span: SPAN,
      beginS: 0,
      planLabels: labels,
      ways: corridor.ways.map((way) => describeDirection(way, side)),
    });
    return { title, before: draw(traffic.before), after: draw(traffic.after) };
  });

/** Divides each long street into sections that share their end signals. */
const findSections = ({ intersections, links = [] }: UtdfRetiming['district']): Corridor[] =>
  findCorridors({ intersections, links }).flatMap((corridor) => {
    const street = corridor.stops.map(({ intersection }) => intersection);
    const count = Math.ceil((street.length - 1) / (SECTION_SIGNALS_MAX - 1));
    if (count === 1) return corridor;
    const startOf = (k: number) => Math.round((k * (street.length - 1)) / count);
    return Array.from({ length: count }, (_, k) =>
      street.slice(startOf(k), startOf(k + 1) + 1),
    ).flatMap((section) => findCorridors({ intersections: section, links }).slice(0, 1));
  });

export const findSignal = ({ intersection }: Pick<Stop, 'intersection'>, { timings }: Traffic) => {
  const entry = [...timings].find(([{ controller }]) => controller.id === intersection.id);
  assert(entry !== undefined, 'every intersection of the district was analysed');
  return entry;
};

const findApproach = ({ controller, approaches }: Signal, { groups }: Stop) => {
  const movements = buildSignalGroups(controller).flatMap((one) =>
    groups.includes(one.group.id) ? one.movements : [],
  );
  return approaches.find(({ node, heading }) =>
    movements.some((one) => one.node === node && one.heading === heading),
  );
};

export const findThroughLanes = (signal: Signal, stop: Stop) => {
  const approach = findApproach(signal, stop);
  const group = approach?.groups.find(({ column }) => column.turn === 's');
  return approach && group && { approach, group };
};

/** The title names the street, and each label a cross street. */
const nameCorridor = ({ stops, ways }: Corridor, traffic: Traffic) => {
  const names = ways.flatMap((way) =>
    way.stops.flatMap((stop) => findApproach(findSignal(stop, traffic)[0], stop)?.street || []),
  );
  const own = new Map(names.map((name) => [normaliseStreet(name), name]));
  const labels = stops.map((stop) => {
    const [{ controller, approaches }] = findSignal(stop, traffic);
    const cross = approaches.find(({ street }) => street && !own.has(normaliseStreet(street)));
    return [controller.id, `${controller.id} ${cross?.street ?? ''}`.trim()] as const;
  });
  const street = [...own.values()].join(' / ') || 'Street';
  return {
    title: `${street}, from signal ${labels[0]?.[0]} to ${labels.at(-1)?.[0]}`,
    labels: new Map(labels),
  };
};

const describeDirection = (way: CorridorDirection, traffic: Traffic): DirectionData => {
  const travelMs = Math.min(TRAVEL_MAX_MS, way.stops.at(-1)?.travelMs ?? 0);
  const wide = { fromMs: SPAN.fromMs - travelMs, toMs: SPAN.toMs + travelMs };
  const stops = way.stops.map((stop) => {
    const strip = buildStrip(stop, traffic, wide);
    return {
      travelMs: stop.travelMs,
      greens: strip.filter(({ lamp }) => lamp === 'green' || lamp === 'greenPermissive'),
      shown: strip.filter(({ fromMs, toMs }) => toMs > SPAN.fromMs && fromMs < SPAN.toMs),
      onGreen: describeArrivalsOnGreen(stop, traffic),
    };
  });
  return { way, stops, lines: [], bands: computeBands(stops) };
};

const buildStrip = (stop: Stop, traffic: Traffic, span: TimeRange) => {
  const [{ controller }, timing] = findSignal(stop, traffic);
  if (runsFree(controller)) return [];
  const lamps = buildSignalGroups(controller).filter(({ group }) => stop.groups.includes(group.id));
  const timetable = buildTimetable(buildTimeline({ ...controller, ...timing }), lamps);
  const cycleMs = 1000 * timing.cycleS;
  const originMs = span.fromMs - cycleMs - mod(span.fromMs - 1000 * timing.offsetS, cycleMs);
  const changes = listLampChanges(
    lamps.map(({ group }) => group),
    timetable,
    Math.ceil((span.toMs - originMs) / cycleMs),
  );
  return buildShownStrip(
    changes.map((change) => ({ ...change, atMs: originMs + change.atMs })),
    stop.groups,
    span,
  );
};

const describeArrivalsOnGreen = (stop: Stop, traffic: Traffic): string => {
  const [signal, { services }] = findSignal(stop, traffic);
  const lanes = findThroughLanes(signal, stop);
  const green = lanes && services.get(lanes.group)?.green;
  if (!lanes || !green || signal.missingCounts) return '–';
  const arrivals = computeArrivals(lanes.approach, traffic);
  const profile = repeatProfile(green, (arrivals ?? green).length);
  const onGreen = profile.reduce((sum, share, k) => sum + share * (arrivals?.[k] ?? 1), 0);
  return `${Math.round((100 * onGreen) / profile.length)} %`;
};
