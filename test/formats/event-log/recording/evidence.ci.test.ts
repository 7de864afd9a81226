/**
 * The event log is evidence. An imported signal runs in virtual time while its node is killed and
 * restarted, and the log is compared with what the script did to its loops and push buttons.
 */
import { describe, expect, test } from 'vitest';
import {
  DETECTOR_OFF,
  DETECTOR_ON,
  PATTERN_CHANGE,
  PEDESTRIAN_CALL,
  PEDESTRIAN_DETECTOR_OFF,
  PEDESTRIAN_DETECTOR_ON,
  PHASE_CALL,
  PHASE_CALL_END,
  WALK,
} from '../../../../formats/event-log/event-codes.ts';
import type { CabinetEvent } from '../../../../formats/event-log/recording/cabinet-event.ts';
import { createControllerEvents } from '../../../../formats/event-log/recording/controller-events.ts';
import { createLampEvents } from '../../../../formats/event-log/recording/lamp-events.ts';
import { validateImport } from '../../../../formats/import/import-result.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { createSimulatedCabinet } from '../../../../gateways/inputs/simulated-cabinet.ts';
import { assert } from '../../../../protocol/assert.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Fact } from '../../../../protocol/district/events/event.ts';
import { facts } from '../../../../protocol/district/events/local-events.ts';
import { createPlanNumberLookup, numbersOf } from '../../../../protocol/district/numbers.ts';
import { withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { createRandom, type Random } from '../../../../simulation/district/random.ts';
import { createSimulation, type Simulation } from '../../../../simulation/district/simulation.ts';
import {
  drawTimingSheet,
  formatUtdf,
} from '../../../machines/signals/signal-control/random-timing-sheet.ts';
import { listSeeds, sized } from '../../../size.ts';

interface Period {
  readonly fromMs: number;
  toMs: number;
}

const END_MS = 700_000;
const NODE_DOWN = { fromMs: 250_500, toMs: 275_000 };
const SENSORS_DOWN = { fromMs: 480_500, toMs: 520_000 };
/** A node needs this long to reach its lamp driver and its sensors. */
const SETTLING_MS = 5_000;
const FREE_PATTERN = 254;

const isWithin = ({ fromMs, toMs }: Period, atMs: number) => fromMs <= atMs && atMs < toMs;
const isRecorded = (atMs: number, outages = [NODE_DOWN, SENSORS_DOWN]) =>
  [{ fromMs: 0, toMs: 0 }, ...outages].every(
    ({ fromMs, toMs }) => !isWithin({ fromMs: fromMs - 1_000, toMs: toMs + SETTLING_MS }, atMs),
  );

/** Draws timing sheets until one has a crossing with a push button. */
const importSignal = (random: Random, isCoordinated: boolean) => {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    const utdf = formatUtdf(drawTimingSheet(random, isCoordinated), 45);
    const { district } = validateImport('sheet', importUtdf(utdf, { name: 'sheet' }));
    if (
      district.intersections[0]?.groups.some(({ kind, onCall }) => kind === 'pedestrian' && onCall)
    )
      return district;
  }
  throw new Error('no timing sheet has a push button');
};

const runSignal = async (seed: number) => {
  const random = createRandom(seed, 'evidence');
  const isCoordinated = seed % 2 === 1;
  const file = importSignal(random, isCoordinated);
  // The import states `coordinated` or `actuated`. Half of the coordinated signals get the default.
  const intersections = file.intersections.map((one) =>
    seed % 4 === 3 ? { ...one, control: 'adaptive' as const } : one,
  );
  const district = withDefaults({ ...file, intersections });
  const [intersection] = district.intersections;
  const numbers = numbersOf(district).intersections.get(intersection?.id ?? '');
  assert(intersection?.node && intersection.lanes && numbers, 'the sheet has one signal');
  const { node } = intersection;
  const context = {
    intersection,
    numbers,
    planNumber: createPlanNumberLookup(numbersOf(district)),
  };
  const crossings = intersection.groups.filter(({ kind }) => kind === 'pedestrian');
  const zones = intersection.lanes.map(({ id }) => ({
    lane: id,
    channel: numbers.stopLines.get(id),
    groups: intersection.groups
      .filter(({ movements = [] }) => movements.some(({ from }) => from === id))
      .map((group) => group.id),
    perHour: random.pick([0, 60, 200]),
    stays: [] as Period[],
  }));
  const buildFrame = createSimulatedCabinet({
    intersection,
    loops: zones.map(({ lane }) => ({ kind: 'loop', lane, distanceM: 0, lengthM: 15 })),
    undetected: [],
    startMs: 0,
  });

  const log: CabinetEvent[] = [];
  const presses: { atMs: number; group: string }[] = [];
  const shown: { atMs: number; lamps: Lamps }[] = [];
  const lampEvents = createLampEvents(intersection, numbers);
  let recorder = createControllerEvents(node, context);
  const simulation: Simulation = createSimulation({
    seed,
    district,
    stopwatch: {
      begin: (event) => {
        if (Object.hasOwn(facts, event.type))
          log.push(...recorder.handle(event as Fact, simulation.now()));
      },
      end: () => {},
    },
    shown: ({ t: atMs, lamps }) => {
      shown.push({ atMs, lamps });
      log.push(...lampEvents.update(atMs, lamps));
    },
  });
  const { cabinet } = simulation.node(node);
  const stepSecond = (nowMs: number) => {
    const lamps = shown.at(-1)?.lamps ?? {};
    const frame = buildFrame(
      zones.map(({ stays }) => stays.slice(-2)),
      nowMs,
    );
    // After an outage, the buttons are reported as failed, so that their crossings are on recall.
    const failed = crossings.map(({ id }) => {
      const sensor = `people ${id}`;
      return { sensor, fault: 'noActivity' as const, lanes: [sensor], groups: [id] };
    });
    if (!isWithin(SENSORS_DOWN, nowMs))
      simulation.sense(intersection.id, isRecorded(nowMs) ? frame : { ...frame, failed });
    for (const { stays, groups, perHour } of zones) {
      const last = stays.at(-1);
      if (last?.toMs === Infinity) {
        if (groups.some((group) => isGreen(lamps[group]))) last.toMs = nowMs + 700;
      } else if (random.chance(perHour / 3600)) stays.push({ fromMs: nowMs + 300, toMs: Infinity });
    }
    for (const { id: group } of crossings) {
      if (!random.chance(1 / 120)) continue;
      presses.push({ atMs: nowMs, group });
      for (const active of [true, false]) cabinet?.input({ input: 'call', group, active });
    }
  };
  simulation.start();
  for (let atMs = 1_000; atMs <= END_MS; atMs += 1_000) simulation.at(atMs, () => stepSecond(atMs));
  simulation.at(NODE_DOWN.fromMs, () => simulation.kill(node));
  simulation.at(NODE_DOWN.toMs, () => {
    recorder = createControllerEvents(node, context);
    simulation.restart(node);
  });
  await simulation.run(END_MS);
  expect(simulation.violations).toEqual([]);
  log.sort((one, other) => one.at - other.at);
  const numberOf = (group: string) =>
    file.intersections[0]?.groups.find(({ id }) => id === group)?.number ??
    numbers.groups.get(group);
  return { isCoordinated, crossings, zones, presses, shown, log, numberOf };
};

const seconds = Array.from({ length: END_MS / 1_000 - 2 }, (_, k) => (k + 1) * 1_000);

describe.each(listSeeds(1, sized(3, 40)))('the event log of imported signal %i', async (seed) => {
  const { isCoordinated, crossings, zones, presses, shown, log, numberOf } = await runSignal(seed);
  const select = (...codes: number[]) => log.filter(({ code }) => codes.includes(code));
  /** Readers carry no state across the gap that they mark where a node has restarted. */
  const isOnAt = (
    events: CabinetEvent[],
    parameter: number | undefined,
    atMs: number,
    onCode: number,
  ) => {
    const last = events.findLast((one) => one.parameter === parameter && one.at <= atMs);
    return last?.code === onCode && (atMs < NODE_DOWN.fromMs || last.at >= NODE_DOWN.toMs);
  };
  const lampsAt = (atMs: number) => shown.findLast((one) => one.atMs <= atMs)?.lamps ?? {};

  test('shows each loop as occupied exactly when it was', () => {
    const edges = select(DETECTOR_ON, DETECTOR_OFF);
    const wrong = zones.flatMap(({ lane, channel, stays }) =>
      seconds
        .filter((atMs) => isRecorded(atMs))
        .filter(
          (atMs) =>
            isOnAt(edges, channel, atMs, DETECTOR_ON) !== stays.some((one) => isWithin(one, atMs)),
        )
        .slice(0, 1)
        .map((atMs) => `${lane} at ${atMs}`),
    );
    expect(edges.length).toBeGreaterThan(20);
    expect(wrong).toEqual([]);
  });

  test('has each press under the number of its crossing, and no other', () => {
    const isUp = (atMs: number) => isRecorded(atMs, [NODE_DOWN]);
    const toSecond = ({ at, parameter }: { at: number; parameter: number | undefined }) =>
      `${Math.round(at / 1_000)} ${parameter}`;
    const pressed = presses.map(({ atMs, group }) => ({ at: atMs, parameter: numberOf(group) }));
    expect(pressed.length).toBeGreaterThan(0);
    for (const code of [PEDESTRIAN_DETECTOR_ON, PEDESTRIAN_DETECTOR_OFF, PEDESTRIAN_CALL]) {
      const logged = select(code).map(toSecond);
      expect(pressed.map(toSecond)).toEqual(expect.arrayContaining(logged));
      expect(logged).toEqual(
        expect.arrayContaining(pressed.filter(({ at }) => isUp(at)).map(toSecond)),
      );
    }
  });

  test('has each walk that the lamps showed', () => {
    const walks = shown.flatMap(({ atMs, lamps }, k) =>
      crossings
        .filter(({ id }) => k > 0 && isGreen(lamps[id]) && !isGreen(shown[k - 1]?.lamps[id]))
        .map(({ id }) => ({ at: atMs, code: WALK, parameter: numberOf(id) })),
    );
    expect(select(WALK)).toEqual(walks);
  });

  test('has a call only for a phase at which a vehicle was detected', () => {
    const calls = select(PHASE_CALL);
    const unfounded = calls.filter(
      ({ at, parameter }) =>
        !zones.some(
          ({ groups, stays }) =>
            groups.some((group) => numberOf(group) === parameter) &&
            stays.some(({ fromMs, toMs }) => isWithin({ fromMs, toMs: toMs + 2_000 }, at)),
        ),
    );
    expect(calls.length).toBeGreaterThan(0);
    expect(unfounded).toEqual([]);
  });

  test('has a call while a vehicle waits at red', () => {
    const calls = select(PHASE_CALL, PHASE_CALL_END);
    const missing = zones.flatMap(({ lane, groups, stays }) =>
      seconds
        .filter((atMs) => {
          const hasWaited = (ms: number) =>
            isRecorded(ms) &&
            stays.some((one) => isWithin(one, ms)) &&
            groups.every((group) => lampsAt(ms)[group] === 'red');
          const isCalled = groups.some((group) => isOnAt(calls, numberOf(group), atMs, PHASE_CALL));
          return [atMs - 2_000, atMs - 1_000, atMs].every(hasWaited) && !isCalled;
        })
        .slice(0, 1)
        .map((atMs) => `${lane} at ${atMs}`),
    );
    expect(missing).toEqual([]);
  });

  test('names the plan in force, from each start of the node', () => {
    const patterns = select(PATTERN_CHANGE);
    const expected = isCoordinated ? 1 : FREE_PATTERN;
    expect(patterns.map(({ parameter }) => parameter)).toEqual([expected, expected]);
  });
});
