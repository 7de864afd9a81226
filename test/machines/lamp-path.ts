/**
 * Test harness for the path from a stage controller to its lamps. The real machine, the real lamp
 * driver and the safety checker share one virtual clock, and the timers of both the node and the
 * driver fire late.
 */
import { createDriver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { phasesMachine } from '../../machines/signal-control/phases.ts';
import { createJudge } from '../../protocol/cabinet/lamp-safety-judge.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { lan } from '../../protocol/district/timing.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import type { Random } from './any-intersection.ts';
import { only, Play } from './play.ts';

/** Creates a lamp driver and a safety checker that observes all of its lamp changes. */
export const cabinetOf = (intersection: Intersection, lateMs: () => number = () => 0) => {
  const clock = new VirtualClock();
  const judge = createJudge([intersection]);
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
      judge.see({ t, intersection: intersection.id, lamps });
    },
    report: () => {},
  });
  return { clock, driver, judge, changes: () => changes };
};

/** Connects a stage controller to a lamp driver on one virtual clock. Timers of both fire late. */
export const lampPath = (intersection: Intersection, random: Random) => {
  const lateMs = () => 200 * random() ** 3;
  const cabinet = cabinetOf(intersection, lateMs);
  const { clock, driver } = cabinet;
  const input = { id: 'n1', timing: lan(), intersection };
  let incarnation = 0;
  let counter = 0;
  let refusals: string[] = [];
  let changesTold = 0;
  const start = () => {
    incarnation += 1;
    return new Play(phasesMachine, input, { nowMs: clock.now(), lateMs });
  };
  let play = start();
  /**
   * Passes the emitted sequences to the lamp driver, and reports rejections back to the machine.
   */
  const handOver = (said: readonly Emitted[]) => {
    for (const { notAfterMs, timelines } of only(said, 'lamps.show')) {
      counter += 1;
      const { refused } = driver.accept({ incarnation, counter, notAfterMs, timelines });
      if (refused === undefined) continue;
      refusals.push(refused);
      handOver(play.hear({ type: 'lamps.refused', reason: refused }));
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
        play.told.map(({ event }) => event),
        'phases.changed',
      ).length,
    told: () => play.told,
    state: () => play.value,
    hear: (event: Parameters<typeof play.hear>[0]) => handOver(play.hear(event)),
    restart: () => {
      play = start();
      changesTold = 0;
    },
    run: (ms: number) => {
      const untilMs = clock.now() + ms;
      while (clock.now() < untilMs) {
        clock.run(Math.min(untilMs, clock.now() + 50));
        if (changesTold !== cabinet.changes()) {
          changesTold = cabinet.changes();
          handOver(play.hear({ type: 'lamps.shown', lamps: driver.lamps() }));
        }
        handOver(play.pass(clock.now() - play.nowMs));
      }
    },
  };
};
