/** The timing and the objects of the virtual controller (NTCIP 1202), in virtual time. */

import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import * as codes from '../../../../formats/event-log/event-codes.ts';
import {
  type ControllerEvent,
  VirtualController,
} from '../../../../gateways/ntcip/virtual-controller/controller.ts';
import {
  type ControllerDatabase,
  defaultDatabase,
} from '../../../../gateways/ntcip/virtual-controller/database.ts';
import { createRandomTraffic } from '../../../../gateways/ntcip/virtual-controller/random-traffic.ts';
import { readUtdfIntersection } from '../../../../gateways/ntcip/virtual-controller/utdf-database.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { externalData } from '../../../external-data.ts';

const ASC = '1.3.6.1.4.1.1206.4.2.1';
const [GREENS, OMIT, HOLD, FORCE_OFF, CALL] = [
  '1.4.1.4.1',
  '1.5.1.2.1',
  '1.5.1.4.1',
  '1.5.1.5.1',
  '1.5.1.6.1',
];
const bits = (...phases: number[]) => phases.reduce((sum, phase) => sum + 2 ** (phase - 1), 0);

const start = (overrides: Partial<ControllerDatabase> = {}) => {
  const controller = new VirtualController(defaultDatabase({ backupTimeS: 0, ...overrides }));
  const events: ControllerEvent[] = [];
  controller.onEvent((event) => events.push(event));
  controller.step();
  return {
    controller,
    events,
    run: (seconds: number) => controller.step(Math.round(seconds * 10)),
    get: (oid: string) => controller.get(`${ASC}.${oid}`),
    set: (oid: string, value: number) => controller.set([{ oid: `${ASC}.${oid}`, value }]),
    /** The times of an event in seconds, counted from the first green. */
    timesOf: (code: number, parameter: number) =>
      events
        .filter((event) => event.code === code && event.parameter === parameter)
        .map(({ timeMs }) => (timeMs - 100) / 1000),
  };
};

describe('the rings', () => {
  it('rest in the phases on recall', () => {
    const { run, get, timesOf } = start();
    run(200);
    expect([get(GREENS), timesOf(codes.YELLOW, 2)]).toEqual([bits(2, 6), []]);
  });

  it('gap out after the minimum green, and cross the barrier with dual entry', () => {
    const { controller, run, get, timesOf } = start();
    controller.setVehicleDetector(4, true);
    run(11);
    expect([get('1.4.1.3.1'), get('1.4.1.11.1')]).toEqual([bits(2, 6), bits(4, 8)]);
    expect(get('7.6.1.1.1')).toBe(4 + 8);
    run(40);
    expect(timesOf(codes.GAP_OUT, 2)).toEqual([10]);
    expect(timesOf(codes.GREEN, 8)).toEqual([15.5]);
    expect(timesOf(codes.MAX_OUT, 4)).toEqual([15.5 + 25]);
  });

  it('time the maximum from the conflicting call', () => {
    const { controller, run, timesOf } = start();
    controller.setVehicleDetector(2, true);
    run(100);
    controller.setVehicleDetector(8, true);
    run(50);
    expect([timesOf(codes.MAX_OUT, 2), timesOf(codes.YELLOW, 6)]).toEqual([[140], [140]]);
  });

  it('keep a green until its pedestrian clearance ends, despite a force-off', () => {
    const { controller, run, set, get, timesOf } = start();
    controller.setPedestrianDetector(2, true);
    run(0.3);
    controller.setPedestrianDetector(2, false);
    run(16);
    set(FORCE_OFF, bits(4, 8));
    run(20);
    const intervals = [codes.WALK, codes.PEDESTRIAN_CLEARANCE, codes.DONT_WALK, codes.FORCE_OFF];
    expect(intervals.map((code) => timesOf(code, 4))).toEqual([[15.5], [22.5], [34.5], [34.5]]);
    expect(get(FORCE_OFF)).toBe(0);
  });

  it('keep an overlap green between two included phases', () => {
    const { run, set, timesOf } = start();
    set(CALL, bits(3));
    run(22);
    expect([timesOf(61, 1), timesOf(63, 1), timesOf(codes.GREEN, 3)]).toEqual([[0], [], [15.5]]);
  });
});

describe('system commands', () => {
  it('hold a phase beyond its maximum, and skip an omitted phase', () => {
    const { run, set, get } = start();
    set(CALL, bits(3, 4));
    set(OMIT, bits(3));
    set(HOLD, bits(2));
    run(100);
    expect(get(GREENS)).toBe(bits(2, 6));
    set(HOLD, 0);
    run(6);
    expect(get(GREENS)).toBe(bits(4, 8));
  });

  it.each([
    [{ backupTimeS: 5 }, 5],
    [{ backupTimeS: 5, userDefinedBackupTimeS: 30 }, 30],
  ])('are cleared by the backup timer of %o', (overrides, seconds) => {
    const { run, set, get } = start({ ...overrides, localPattern: 1 });
    set(HOLD, bits(2));
    run(3);
    set('4.14.0', 254);
    run(seconds - 0.1);
    expect([get(HOLD), get('3.5.0'), get('4.10.0')]).toEqual([2, 2, 254]);
    run(0.1);
    expect([get(HOLD), get('3.5.0'), get('4.10.0')]).toEqual([0, 4, 1]);
  });

  it.each([
    ['badValue', OMIT, 256],
    ['notWritable', GREENS, 1],
    ['noSuchName', '1.5.1.4.9', 1],
  ])('are all rejected if one of them causes %s', (error, oid, value) => {
    const { controller, get } = start();
    const result = controller.set([
      { oid: `${ASC}.${HOLD}`, value: 2 },
      { oid: `${ASC}.${oid}`, value },
    ]);
    expect([result, get(HOLD)]).toEqual([{ error, index: 1 }, 0]);
  });

  it('are overridden by a preempt', () => {
    const { controller, run, set, get } = start();
    set(HOLD, bits(2, 6));
    set(OMIT, bits(4));
    controller.setPreemptInput(2, true);
    run(1);
    expect(get('6.2.1.16.2')).toBe(4);
    run(100);
    expect([get('6.2.1.16.2'), get(GREENS)]).toEqual([6, bits(4, 8)]);
    controller.setPreemptInput(2, false);
    run(6);
    expect([get('6.2.1.16.2'), get(GREENS)]).toEqual([2, bits(2, 6)]);
  });

  it('enter automatic flash through yellow and red clearance', () => {
    const { run, set, get, timesOf } = start();
    set('4.14.0', 255);
    run(20);
    expect([timesOf(codes.FLASH_CHANGE, 3), get('3.6.0'), get(GREENS)]).toEqual([[15.6], 3, 0]);
  });
});

it('reports the flash switch and manual control', () => {
  const { controller, run, get } = start();
  controller.setManualControl(true);
  controller.setVehicleDetector(4, true);
  run(60);
  expect([get('3.5.0'), get(GREENS)]).toEqual([10, bits(2, 6)]);
  controller.setFlash(true);
  run(0.1);
  expect([get('3.6.0'), get(GREENS)]).toEqual([4, 0]);
});

it('runs free if a pattern could never serve a phase', () => {
  const splitsS = { 1: 14, 2: 48, 3: 2, 4: 26, 5: 14, 6: 48, 7: 2, 8: 26 };
  const patterns = defaultDatabase().patterns.map((pattern) => ({ ...pattern, splitsS }));
  const { get } = start({ patterns, localPattern: 1 });
  expect([get('4.10.0'), get('4.11.0')]).toEqual([254, 7]);
});

it('gives each phase its split under a pattern with constant demand', () => {
  const { controller, run, timesOf } = start({ localPattern: 1 });
  for (let n = 1; n <= 8; n += 1) controller.setVehicleDetector(n, true);
  run(400);
  const startsS = [2, 3, 4, 1].map((phase) => ((timesOf(codes.GREEN, phase)[2] ?? 0) + 0.1) % 90);
  expect(startsS.map(Math.round)).toEqual([0, 36, 50, 76]);
});

it.each([1, 2, 3])(
  'keeps phases apart and times them fully under random commands (seed %i)',
  (seed) => {
    const { controller, events, set } = start({ localPattern: seed % 2 });
    const traffic = createRandomTraffic(controller, { seed, pedestriansPerHour: 60 });
    const random = createRandom(seed, 'commands');
    for (let step = 0; step < 9000; step += 1) {
      if (random.chance(0.05))
        set(`1.5.1.${2 + random.below(6)}.1`, random.below(256) & random.below(256));
      if (random.chance(0.004)) set(`6.3.1.2.${1 + random.below(2)}`, Number(random.chance(0.3)));
      if (random.chance(0.002)) set('4.14.0', random.pick([0, 0, 1, 254, 255]));
      traffic.step();
    }
    const on = new Map<number, { ring: number; barrier: number; sinceMs: number }>();
    for (const { timeMs, code, parameter } of events) {
      const phase = controller.database.phases[parameter - 1];
      if (!phase) continue;
      const elapsedS = (timeMs - (on.get(parameter)?.sinceMs ?? 0)) / 1000;
      if (code === codes.GREEN) {
        const others = [...on.values()];
        expect(others.filter((p) => p.ring === phase.ring || p.barrier !== phase.barrier)).toEqual(
          [],
        );
      }
      if (code === codes.YELLOW) expect(elapsedS).toBeGreaterThanOrEqual(phase.minGreenS);
      if (code === codes.PHASE_OFF) expect(elapsedS).toBe(phase.yellowS + phase.redClearS);
      if (code === codes.GREEN || code === codes.YELLOW)
        on.set(parameter, { ...phase, sinceMs: timeMs });
      if (code === codes.PHASE_OFF) on.delete(parameter);
    }
    expect(events.filter(({ code }) => code === codes.GREEN).length).toBeGreaterThan(20);
  },
);

const TEMPE = externalData('field/tempe/UTDF.csv');

it.skipIf(!existsSync(TEMPE))(`starts each phase when ${TEMPE} says, under constant demand`, () => {
  const text = readFileSync(TEMPE, 'utf8');
  const { database } = readUtdfIntersection(text, '3');
  const { controller, run, timesOf } = start(database);
  for (const [k] of database.vehicleDetectors.entries()) controller.setVehicleDetector(k + 1, true);
  const cycleS = database.patterns[0]?.cycleS ?? 0;
  run(5 * cycleS);
  const starts = /\[Phases\][\s\S]*?^Start,3,(.*)$/m.exec(text)?.[1]?.split(',') ?? [];
  for (const { number } of database.phases) {
    const startS = ((timesOf(codes.GREEN, number).at(-1) ?? Number.NaN) + 0.1) % cycleS;
    expect(startS).toBeCloseTo(Number(starts[number - 1]), 0);
  }
});
