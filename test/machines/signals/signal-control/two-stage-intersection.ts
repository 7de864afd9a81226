/** Fixtures for stage controller tests: a two-stage intersection, its plans, and events. */
import { phasesMachine } from '../../../../machines/signals/signal-control/phases.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { MachineRunner } from '../../machine-runner.ts';

export const timing = lan();
/** Margin that the controller adds to the minimum green, because timers can fire late. */
export const LATE_MS = 200;

const group = (id: string, rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 30,
  amberS: 3,
  redClearanceS: 2,
  ...rest,
});

export const crossroads: Intersection = {
  id: 'x',
  node: 'n1',
  position: [0, 0],
  groups: [group('a', { maxGreenS: 12 }), group('b', { minGreenS: 8 })],
  conflicts: [['a', 'b']],
  yields: [],
  stages: [
    { id: 'A', green: ['a'] },
    { id: 'B', green: ['b'] },
  ],
};
const { node: _, ...unassigned } = crossroads;
export const shared: Intersection = { ...unassigned, nodes: { a: 'n1', b: 'n2' } };

export const plan = (a: number, b: number, offsetS = 0): Plan => ({
  id: 'p',
  cycleS: a + b,
  intersections: [
    {
      id: 'x',
      offsetS,
      splits: [
        { stage: 'A', splitS: a },
        { stage: 'B', splitS: b },
      ],
    },
  ],
});

export const adopt = (adopted: Plan) =>
  ({
    type: 'replica.committed',
    index: 3,
    term: 1,
    command: { kind: 'plan.adopt', plan: adopted },
  }) as const;
export const time = (offsetMs: number) =>
  ({ type: 'timekeeper.synced', offsetMs, boundMs: 1, term: 1, isOwn: false }) as const;
export const shown = (a: Lamps[string], b: Lamps[string]) =>
  ({ type: 'lamps.shown', lamps: { a, b } }) as const;

export const startController = (intersection: Intersection | null = crossroads) =>
  new MachineRunner(phasesMachine, { id: 'n1', timing, intersection }, { nowMs: 100_000 });

export type ControllerRunner = ReturnType<typeof startController>;

/** Starts a node whose lamp driver has just become ready, with all lamps red. */
export const ready = (intersection?: Intersection) => {
  const runner = startController(intersection);
  runner.send({ type: 'lamps.shown', lamps: {} });
  runner.send({ type: 'lamps.ready' });
  return runner;
};

/** Returns the reported greens, each with its stage, mode, and start and duration in ms. */
export const greensOf = (runner: ControllerRunner, sinceMs = 0) =>
  runner.emitted.flatMap(({ atMs, event }) =>
    event.type === 'phases.changed' && atMs >= sinceMs
      ? [{ stage: event.stage, fromMs: atMs, greenMs: event.greenS * 1000, mode: event.mode }]
      : [],
  );
