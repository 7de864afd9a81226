/**
 * Runs a district in virtual time, and checks that its event logs match the lamp states and that
 * the measures match independent counts.
 */
import { beforeAll, expect, test } from 'vitest';
import type { Detector } from '../../../../formats/event-log/detectors.ts';
import { GREEN, GREEN_END } from '../../../../formats/event-log/event-codes.ts';
import { compareEvents, type LogEvent } from '../../../../formats/event-log/log-event.ts';
import { TICK_MS } from '../../../../formats/event-log/recording/cabinet-event.ts';
import { createJournalEvents } from '../../../../formats/event-log/recording/journal-events.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { numbersOf } from '../../../../protocol/district/numbers.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import { readDistrict, shippedDistrict } from '../../../../runtime/district/files/district-file.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { createSimulation } from '../../../../simulation/district/simulation.ts';
import { QueueModel } from '../../../../simulation/traffic/queue-model.ts';
import { QueueSensors } from '../../../../simulation/traffic/queue-sensors.ts';
import { buildRoadNetwork } from '../../../../simulation/traffic/roads.ts';
import { arrivalOnGreen } from '../../../../studies/measures/arrival-on-green.ts';
import type { Measure, Row } from '../../../../studies/measures/measure.ts';
import { terminations } from '../../../../studies/measures/terminations.ts';
import { timeline } from '../../../../studies/measures/timeline.ts';

const SEED = 7;
const TRAFFIC_FROM_S = 20;
const END_S = 600;

/** The start or end of a signal group's green, as shown by the lamps. */
interface Change {
  readonly atMs: number;
  readonly group: string;
  readonly isGreen: boolean;
}

/** A vehicle that passed an advance loop in the traffic model. */
interface Arrival {
  readonly group: string;
  readonly isOnGreen: boolean;
}

const INTERSECTION = 'a2';
const DEVICE = '2';

let district: District;
let events: LogEvent[];
const changes: Change[] = [];
const arrivals: Arrival[] = [];
/**
 * Maps each lane to its signal group. Lanes that do not have exactly one signal group are omitted.
 */
const groupByLane = new Map<string, string>();

const run = async () => {
  const configured = readDistrict(shippedDistrict);
  const control = 'actuated' as const;
  const intersections = configured.intersections.map((one) => ({ ...one, control }));
  const { links, plans } = configured;
  const { approaching } = buildRoadNetwork({ intersections, links });
  const withLanes = intersections.map((one) => ({
    ...one,
    lanes: (approaching.get(one.id) ?? []).map(({ name: id }) => ({ id, speedMps: 14 })),
  }));
  district = {
    ...configured,
    intersections,
    numbered: { intersections: withLanes, plans: [...plans] },
  };
  const journal = createJournalEvents(district, numbersOf(district));
  const logged: LogEvent[] = [];
  const shown = new Map<string, Lamps>();
  const chance = (name: string) => createRandom(SEED, name).next;
  const model = new QueueModel({ intersections, links, plans, random: chance, startMs: 0 });
  const sensors = new QueueSensors(model, 'loops');
  const city = createSimulation({
    seed: SEED,
    district,
    journal: (line) => {
      logged.push(...journal.read(line));
      if (line.kind !== 'lamps') return;
      const before = shown.get(line.intersection) ?? {};
      shown.set(line.intersection, line.lamps);
      model.setLamps(line.intersection, line.lamps, line.t);
      if (line.intersection !== INTERSECTION) return;
      for (const [group, lamp] of Object.entries(line.lamps)) {
        if (isGreen(lamp) === isGreen(before[group])) continue;
        changes.push({ atMs: line.t, group, isGreen: isGreen(lamp) });
      }
    },
  });
  city.start();
  const second = (k: number) => {
    const passings = model.step();
    for (const [id, read] of sensors.read(passings)) {
      const node = intersections.find((one) => one.id === id)?.node ?? '';
      logged.push(...journal.handle(node, { type: 'sensors.read', ...read }, k * 1000));
      if (k > TRAFFIC_FROM_S) city.sense(id, read);
    }
    countArrivals(model, shown.get(INTERSECTION) ?? {});
  };
  for (let k = 1; k <= END_S; k += 1) city.at(k * 1000, () => second(k));
  await city.run(END_S * 1000);
  expect(city.violations).toEqual([]);
  events = logged.sort(compareEvents);
};

/** Records arrivals from the vehicle positions in the model, independently of the loop readings. */
const countArrivals = (model: QueueModel, lamps: Lamps) => {
  for (const lane of model.roads.approaching.get(INTERSECTION) ?? []) {
    const { lengthM, speedMps } = lane.road;
    const loopM = lengthM - Math.min(5 * speedMps, lengthM / 2);
    const [group, ...others] = new Set(lane.turns.map((turn) => turn.group));
    if (group === undefined || others.length > 0) continue;
    groupByLane.set(lane.name, group);
    for (const { m, speedMps: driven } of model.queueOf(lane).vehicles) {
      if (m < loopM || m - driven >= loopM) continue;
      arrivals.push({ group, isOnGreen: isGreen(lamps[group]) });
    }
  }
};

beforeAll(run);

const numbers = () => numbersOf(district).intersections.get(INTERSECTION);
const phaseOf = (group: string) => numbers()?.groups.get(group) ?? 0;
const isWalk = (group: string) =>
  district.intersections
    .find(({ id }) => id === INTERSECTION)
    ?.groups.some(({ id, kind }) => id === group && kind === 'pedestrian');

const rowsOf = (measure: Measure, detectors: readonly Detector[] = []): Row[] => {
  const rows: Row[] = [];
  const binMs = 60 * 60_000;
  const cabinet = {
    device: DEVICE,
    detectors,
    binMs,
    lastAt: () => END_S * 1000,
    toLocalTime: (at: number) => at,
    completeBins: () => [],
  };
  const count = measure.count(cabinet, (row) => rows.push(row));
  for (const event of events) if (event.device === DEVICE) count.add(event);
  count.end();
  return rows;
};

test('the log contains every green that the lamps showed, to a tenth of a second', () => {
  const vehicles = changes.filter(({ group }) => !isWalk(group));
  const greenEvents = events.filter(
    ({ device, code }) => device === DEVICE && (code === GREEN || code === GREEN_END),
  );
  const expected = vehicles.map(({ atMs, group, isGreen: is }) => ({
    at: atMs,
    device: DEVICE,
    code: is ? GREEN : GREEN_END,
    parameter: phaseOf(group),
  }));
  expect(greenEvents.length).toBeGreaterThan(40);
  expect(greenEvents.length).toBe(expected.length);
  expected.sort(compareEvents).forEach((event, k) => {
    const { at, ...rest } = greenEvents[k] ?? event;
    expect(rest).toEqual({ device: DEVICE, code: event.code, parameter: event.parameter });
    expect(Math.abs(at - event.at)).toBeLessThanOrEqual(TICK_MS);
  });
});

test('the longest red in the timeline matches the lamp states', () => {
  const longest = (ends: readonly { group: number; fromMs: number; toMs: number }[]) => {
    const last = new Map<number, number>();
    let most = 0;
    for (const { group, fromMs, toMs } of ends) {
      most = Math.max(most, fromMs - (last.get(group) ?? fromMs));
      last.set(group, toMs);
    }
    return most;
  };
  const greens = rowsOf(timeline)
    .filter(({ EventClass }) => EventClass === 'Green')
    .map(({ StartTime, EndTime, EventValue }) => ({
      group: Number(EventValue),
      fromMs: Number(StartTime),
      toMs: Number(EndTime),
    }))
    .sort((one, other) => one.fromMs - other.fromMs);
  const lit = changes.flatMap(({ atMs, group, isGreen: is }, k) => {
    const end = changes.slice(k).find((one) => one.group === group && !one.isGreen);
    return is && end && !isWalk(group)
      ? [{ group: phaseOf(group), fromMs: atMs, toMs: end.atMs }]
      : [];
  });
  expect(longest(lit)).toBeGreaterThan(10_000);
  expect(Math.abs(longest(greens) - longest(lit))).toBeLessThanOrEqual(TICK_MS);
});

test('every green has one termination reason, and the reasons include gap-outs', () => {
  const rows = rowsOf(terminations);
  const reasons = rows.reduce((sum, { Total }) => sum + Number(Total), 0);
  const ends = changes.filter((one) => !one.isGreen && !isWalk(one.group)).length;
  expect(reasons).toBe(ends);
  expect(new Set(rows.map((row) => row['PerformanceMeasure']))).toContain('GapOut');
});

test('arrivals on green match the vehicles in the traffic model', () => {
  const groups = [...new Set(arrivals.map(({ group }) => group))];
  expect(groups.length).toBeGreaterThan(2);
  const rows = rowsOf(arrivalOnGreen, detectorsOf());
  for (const group of groups) {
    const own = arrivals.filter((one) => one.group === group);
    const row = rows.find(({ Phase }) => Phase === phaseOf(group));
    const onGreen = own.filter(({ isOnGreen }) => isOnGreen).length;
    if (onGreen === 0) continue;
    expect(row?.['Total_Actuations'], group).toBe(own.length);
    // The model is sampled once per second, but the log has a resolution of 0.1 s.
    const share = Number(row?.['Percent_AOG']) * own.length;
    expect(Math.abs(share - onGreen), group).toBeLessThanOrEqual(2 + own.length * 0.05);
  }
});

const detectorsOf = (): Detector[] =>
  [...groupByLane].map(([lane, group]) => ({
    device: DEVICE,
    purpose: 'Advance',
    phase: phaseOf(group),
    channel: numbers()?.advances.get(lane) ?? 0,
  }));
