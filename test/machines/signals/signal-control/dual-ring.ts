/**
 * Test harness for signal timing: a NEMA eight-phase intersection, and a run of the real controller
 * and lamp driver that records the greens of each signal group.
 */

import { expect } from 'vitest';
import { phasesMachine } from '../../../../machines/signals/signal-control/phases.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { committed } from './preemption-events.ts';
import { expecting, traffic } from './traffic-estimates.ts';
import { adopt, time, timing } from './two-stage-intersection.ts';

export const vehicles = (id: string, rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 40,
  amberS: 3,
  redClearanceS: 1,
  ...rest,
});

/** A crossing with 7 s of walk, 15 s of clearance and a buffer of 4 s. */
export const crossing = (id: string, rest: Partial<Group> = {}): Group =>
  vehicles(id, { kind: 'pedestrian', minGreenS: 7, amberS: 15, redClearanceS: 4, ...rest });

/**
 * Creates an intersection whose groups conflict unless they share a stage. A stage is written as
 * its groups, such as `2+6+(left)`, with permissive greens in parentheses.
 */
export const fromStages = (
  groups: readonly Group[],
  {
    stages,
    extra = [],
  }: { readonly stages: readonly string[]; readonly extra?: readonly string[] },
  rest: Partial<Intersection> = {},
): Intersection => {
  const parse = (id: string): Stage => ({
    id,
    green: id.split('+').filter((name) => !name.startsWith('(')),
    permissive: id.split('+').flatMap((name) => /^\((.*)\)$/.exec(name)?.[1] ?? []),
  });
  const all = [...stages, ...extra].map(parse);
  const conflicts = groups.flatMap((a, k) =>
    groups
      .slice(k + 1)
      .filter((b) => !all.some(({ green }) => green.includes(a.id) && green.includes(b.id)))
      .map((b): [string, string] => [a.id, b.id]),
  );
  return {
    id: 'x',
    node: 'n1',
    position: [0, 0],
    groups: [...groups],
    conflicts,
    yields: [],
    intergreensS: {},
    stages: all.slice(0, stages.length),
    adaptiveStages: all.slice(stages.length),
    ...rest,
  };
};

/** Eight phases with leading lefts. Phases 2 and 6 have 4 s of amber and 2 s of red clearance. */
export const dualRing = (changes: Record<string, Partial<Group>> = {}): Intersection =>
  fromStages(
    [...'12345678'].map((id) =>
      vehicles(id, {
        skipWhenEmpty: true,
        ...('26'.includes(id) && { amberS: 4, redClearanceS: 2 }),
        ...changes[id],
      }),
    ),
    { stages: ['1+5', '2+5', '2+6', '3+7', '4+8'], extra: ['1+6', '3+8', '4+7'] },
    { control: 'coordinated' },
  );

export const splits = (seconds: Record<string, number>): IntersectionPlan['splits'] =>
  Object.entries(seconds).map(([stage, splitS]) => ({ stage, splitS }));

/** Returns the groups that have a vehicle at the stop line at a given second. */
export type Traffic = (second: number) => readonly string[];

export interface Run {
  readonly plan?: Omit<IntersectionPlan, 'id'>;
  /** Without traffic, the intersection has no sensors. */
  readonly traffic?: Traffic;
  /** Time that the vehicles need to reach the stop line. Default: 0. */
  readonly etaS?: number;
  /** The groups whose first vehicle does not move during green. */
  readonly stuck?: readonly string[];
  /** Replaces fields of the traffic estimate at a given second. */
  readonly estimate?: (second: number) => Partial<TrafficEstimate>;
  /** Cabinet inputs that become active, by second. */
  readonly inputs?: Record<number, readonly ['call' | 'preempt', string]>;
  /** The signal groups that get a transit priority call of 20 s, by second. */
  readonly buses?: Record<number, string>;
  readonly seconds: number;
}

/** Runs an intersection from time 0, and checks that the driver and the checker object to nothing. */
export const runSignals = (intersection: Intersection, run: Run) => {
  const { clock, driver, checker } = new TestBench(intersection);
  const runner = new MachineRunner(phasesMachine, { id: 'n1', timing, intersection }, { nowMs: 0 });
  const history: { atS: number; lamps: Lamps }[] = [];
  let counter = 0;
  const deliver = (emitted: ReturnType<typeof runner.send>) => {
    for (const { notAfterMs, timelines } of only(emitted, 'lamps.show')) {
      counter += 1;
      expect(driver.accept({ incarnation: 1, counter, notAfterMs, timelines })).toEqual({});
    }
  };
  if (run.plan) {
    const cycleS = run.plan.splits.reduce((sum, { splitS }) => sum + splitS, 0);
    const commonS = run.plan.cycleS === undefined ? cycleS : 2 * cycleS;
    runner.send(adopt({ id: 'p', cycleS: commonS, intersections: [{ id: 'x', ...run.plan }] }));
  }
  runner.send(time(0));
  runner.send({ type: 'lamps.ready' });
  for (let tenth = 1; tenth <= run.seconds * 10; tenth += 1) {
    const atS = tenth / 10;
    clock.run(tenth * 100);
    deliver(runner.pass(100));
    const lamps = driver.lamps();
    if (JSON.stringify(lamps) !== JSON.stringify(history.at(-1)?.lamps)) {
      history.push({ atS, lamps });
      deliver(runner.send({ type: 'lamps.shown', lamps }));
    }
    const [input, group] = run.inputs?.[atS] ?? [];
    if (input && group) deliver(runner.send({ type: 'lamps.input', input, group, active: true }));
    const bus = run.buses?.[atS];
    if (bus) {
      const call = { id: 'bus', intersection: 'x', group: bus, forS: 20 };
      deliver(runner.send(committed({ kind: 'priority.call', ...call })));
    }
    if (!run.traffic || tenth % 10 !== 0) continue;
    const lanes = run.traffic(atS).map((lane) => ({
      lane,
      vehicles: [{ groups: [lane], etaS: run.etaS ?? 0, waitedS: 0 }],
    }));
    const fields = { lanes, stuck: [...(run.stuck ?? [])], ...run.estimate?.(atS) };
    deliver(runner.send(expecting(traffic([], [], fields))));
  }
  expect(checker.verdict().unsafe).toEqual([]);
  /** Returns the [start, end] seconds of each completed period in which a lamp matches. */
  const periodsOf = (group: string, matches: (lamp: Lamps[string]) => boolean = isGreen) => {
    const edges = history.filter(({ lamps }, k) => {
      const before = history[k - 1]?.lamps[group];
      return matches(lamps[group] ?? 'red') !== (before !== undefined && matches(before));
    });
    return edges.flatMap(({ atS }, k) => {
      const end = edges[k + 1];
      return k % 2 === 0 && end ? [[atS, end.atS] as const] : [];
    });
  };
  /** Returns the greens that start in the 100 s from `fromS`, in seconds since then. */
  const cycleAt = (fromS: number) =>
    Object.fromEntries(
      intersection.groups.flatMap(({ id }) => {
        const greens = periodsOf(id)
          .filter(([startS]) => startS >= fromS && startS < fromS + 100)
          .map((period) => period.map((atS) => Math.round(atS - fromS)).join('-'));
        return greens.length > 0 ? [[id, greens.join(' ')]] : [];
      }),
    );
  return { history, periodsOf, cycleAt, mode: runner.snapshot.context.mode };
};
