/**
 * Runs the controller of one intersection in virtual time: the vehicle detection and stage control
 * machines, the lamp driver and the safety checker. There is no cluster, which makes a run several
 * times faster. The controller starts with the district's first plan and with exact cluster time.
 */
import { type AnyActorRef, createActor } from 'xstate';
import { createDriver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Control, DistrictFile } from '../../protocol/district/district.ts';
import { stripIntersectionLabels } from '../../protocol/district/numbers.ts';
import { lan } from '../../protocol/district/timing.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { compiledNodeMachines } from '../../simulation/stepper/compiled-copies.ts';
import type { LampChange } from './lamp-records.ts';

export const startController = (district: DistrictFile, id: string, control: Control) => {
  const described = district.intersections.find((one) => one.id === id);
  if (!described) throw new Error(`the district has no intersection ${id}`);
  const intersection = { ...stripIntersectionLabels(described), control };
  const clock = new VirtualClock();
  const { arrivals, phases } = compiledNodeMachines();
  const plan = district.plans?.[0] ?? null;
  const actors: AnyActorRef[] = [
    createActor(arrivals, { clock, input: { id: 'n1', intersection, links: [] } }),
    createActor(phases, { clock, input: { id: 'n1', intersection, timing: lan(), plan } }),
  ];
  /** Delivers an event after the current one, as the node's event bus does. */
  const publish = <E extends { readonly type: string }>(event: E) =>
    clock.setTimeout(() => {
      for (const actor of actors) actor.send({ ...event, at: clock.now() });
    }, 0);
  const changes: LampChange[] = [];
  const refusals: string[] = [];
  const checker = createSafetyChecker([intersection]);
  const driver = createDriver({
    intersection,
    clock,
    latch: memoryLatch(),
    report: () => {},
    show: (lamps, t) => {
      changes.push({ atS: t / 1000, lamps });
      checker.see({ t, intersection: id, lamps });
      publish({ type: 'lamps.shown', lamps });
    },
  });
  let counter = 0;
  const onEmitted = (
    event: Emitted,
    timers: Map<string, ReturnType<typeof publish>>,
    actor: AnyActorRef,
  ) => {
    if (event.type === 'lamps.show') {
      counter += 1;
      const { notAfterMs, timelines } = event;
      const { refused } = driver.accept({ incarnation: 1, counter, notAfterMs, timelines });
      if (refused === undefined) return;
      refusals.push(`the lamp driver refused a sequence at ${clock.now()} ms: ${refused}`);
      publish({ type: 'lamps.refused', reason: refused });
    } else if (event.type === 'clock.wake') {
      const wake = () => actor.send({ ...event, type: 'clock.due', at: clock.now() });
      clock.clearTimeout(timers.get(event.id));
      timers.set(event.id, clock.setTimeout(wake, event.atMs - clock.now()));
    } else if (event.type.startsWith('arrivals.') || event.type === 'lamps.input') publish(event);
  };
  for (const actor of actors) {
    const timers = new Map<string, ReturnType<typeof publish>>();
    actor.on('*', (event: Emitted) => onEmitted(event, timers, actor));
    actor.start();
  }
  publish({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 0, term: 1 });
  publish({ type: 'lamps.ready' });
  return {
    changes,
    lamps: () => driver.lamps(),
    sense: (frame: SensorFrame) => void publish({ type: 'sensors.read', ...frame }),
    run: (untilS: number) => clock.run(untilS * 1000),
    findViolations: () => [
      ...refusals,
      ...checker.verdict().unsafe.map((one) => JSON.stringify(one)),
    ],
  };
};
