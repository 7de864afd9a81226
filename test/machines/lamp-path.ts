/**
 * Test harness for the path from a stage controller to its lamps. The real machine, the real lamp
 * driver and the safety checker share one virtual clock, and the timers of both the node and the
 * driver fire late.
 */
import { createDriver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { phasesMachine } from '../../machines/signal-control/phases.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { lan } from '../../protocol/district/timing.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import type { Random } from './any-intersection.ts';
import { MachineRunner, only } from './machine-runner.ts';

/** Creates a lamp driver and a safety checker that observes all of its lamp changes. */
export const createCabinet = (intersection: Intersection, lateMs: () => number = () => 0) => {
  const clock = new VirtualClock();
  const checker = createSafetyChecker([intersection]);
  let changes = 0;
  const driver = createDriver({
    intersection,
    clock: {
      now: clock.now,
      setTimeout: (fire, ms) => clock.setTimeout(fire, ms + lateMs()),
      clearTimeout: clock.clearTimeout,
    },
    latch: memoryLatch(),
    show: (lamps, t) => {
      changes += 1;
      checker.see({ t, intersection: intersection.id, lamps });
    },
    report: () => {},
  });
  return { clock, driver, checker, changes: () => changes };
};

/** Connects a stage controller to a lamp driver on one virtual clock. Timers of both fire late. */
export const lampPath = (intersection: Intersection, random: Random, machine = phasesMachine) => {
  const lateMs = () => 200 * random() ** 3;
  const cabinet = createCabinet(intersection, lateMs);
  const { clock, driver } = cabinet;
  const input = { id: 'n1', timing: lan(), intersection };
  let incarnation = 0;
  let counter = 0;
  let refusals: string[] = [];
  let reportedChanges = 0;
  const start = () => {
    incarnation += 1;
    return new MachineRunner(machine, input, { nowMs: clock.now(), lateMs });
  };
  let runner = start();
  /**
   * Passes the emitted sequences to the lamp driver, and reports rejections back to the machine.
   */
  const deliver = (emitted: readonly Emitted[]) => {
    for (const { notAfterMs, timelines } of only(emitted, 'lamps.show')) {
      counter += 1;
      const { refused } = driver.accept({ incarnation, counter, notAfterMs, timelines });
      if (refused === undefined) continue;
      refusals.push(refused);
      deliver(runner.send({ type: 'lamps.refused', reason: refused }));
    }
  };
  return {
    ...cabinet,
    refusals: () => refusals,
    forgetRefusals: () => {
      refusals = [];
    },
    greens: () =>
      only(
        runner.emitted.map(({ event }) => event),
        'phases.changed',
      ).length,
    emitted: () => runner.emitted,
    state: () => runner.value,
    send: (event: Parameters<typeof runner.send>[0]) => deliver(runner.send(event)),
    restart: () => {
      runner = start();
      reportedChanges = 0;
    },
    run: (ms: number) => {
      const untilMs = clock.now() + ms;
      while (clock.now() < untilMs) {
        clock.run(Math.min(untilMs, clock.now() + 50));
        if (reportedChanges !== cabinet.changes()) {
          reportedChanges = cabinet.changes();
          deliver(runner.send({ type: 'lamps.shown', lamps: driver.lamps() }));
        }
        deliver(runner.pass(clock.now() - runner.nowMs));
      }
    },
  };
};
