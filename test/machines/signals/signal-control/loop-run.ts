/** Runs the real traffic estimator, controller and lamp driver on scripted loop detectors. */
import { expect } from 'vitest';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { listViolations } from '../../../../tools/synchro/controller-bench.ts';

/** Periods in seconds, as [from, until). */
export type Periods = readonly (readonly [number, number])[];

export interface LoopRun {
  readonly plan?: Omit<IntersectionPlan, 'id'>;
  /** The periods in which the stop-line loop of a signal group is occupied. */
  readonly occupied: Readonly<Record<string, Periods>>;
  /** The same for the signal groups that also have an advance loop. */
  readonly advance?: Readonly<Record<string, Periods>>;
  readonly seconds: number;
  /** The time at which the plan is replaced by a free one with the same splits. */
  readonly freeFromS?: number;
}

export const ALWAYS: Periods = [[0, Number.POSITIVE_INFINITY]];

/** Returns the periods of vehicles that each cover a loop for half a second. */
export const stream = (fromS: number, untilS: number, headwayS: number): Periods =>
  Array.from({ length: Math.ceil((untilS - fromS) / headwayS) }, (_, k) => [
    fromS + k * headwayS,
    fromS + k * headwayS + 0.5,
  ]);

const readLoop = (
  group: string,
  place: LoopReading['place'],
  periods: Periods,
  atS: number,
): LoopReading => {
  const begun = periods.filter(([fromS]) => fromS < atS);
  const recent = begun.filter(([, untilS]) => untilS > atS - 1);
  const coveredS = recent.map(
    ([fromS, untilS]) => Math.min(atS, untilS) - Math.max(atS - 1, fromS),
  );
  return {
    kind: 'loop',
    loop: `${place} ${group}`,
    place,
    distanceM: place === 'advance' ? 70 : 0,
    lanes: [group],
    groups: [group],
    passed: recent.filter(([, untilS]) => untilS <= atS).length,
    occupancy: coveredS.reduce((sum, one) => sum + one, 0),
    gapS: Math.max(0, atS - Math.max(-60, ...begun.map(([, untilS]) => untilS))),
  };
};

export const runLoops = (intersection: Intersection, run: LoopRun) => {
  const bench = new TestBench(intersection);
  const cycleS = run.plan?.splits.reduce((sum, { splitS }) => sum + splitS, 0) ?? 0;
  const plan = run.plan && { id: 'p', cycleS, intersections: [{ id: 'x', ...run.plan }] };
  bench.startNode({ plan: plan ?? null });
  bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 0, term: 1, isOwn: false });
  bench.connect();
  const ids = intersection.groups.flatMap(({ id, kind }) => (kind === 'vehicle' ? id : []));
  for (let atS = 1; atS <= run.seconds; atS += 1) {
    bench.clock.run(atS * 1000);
    if (plan && run.plan && atS === run.freeFromS) {
      const free = { id: 'x', offsetS: 0, free: true, splits: run.plan.splits };
      bench.send({
        type: 'timetable.selected',
        plan: { ...plan, id: 'night', intersections: [free] },
      });
    }
    const readings = [
      ...ids.map((id) => readLoop(id, 'stopLine', run.occupied[id] ?? [], atS)),
      ...Object.entries(run.advance ?? {}).map(([id, own]) => readLoop(id, 'advance', own, atS)),
    ];
    bench.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings });
  }
  expect(listViolations(bench)).toEqual([]);

  /** Returns the protected greens that end after `afterS`, in whole seconds. */
  const greensOf = (group: string, afterS = 0): [number, number][] => {
    const edgesS = bench.changes
      .filter(
        ({ lamps }, k) =>
          (lamps[group] === 'green') !== (bench.changes[k - 1]?.lamps[group] === 'green'),
      )
      .map(({ atMs }) => Math.round(atMs / 1000));
    return edgesS.flatMap((fromS, k): [number, number][] => {
      const untilS = edgesS[k + 1] ?? Number.POSITIVE_INFINITY;
      return k % 2 === 0 && untilS > afterS ? [[fromS, untilS]] : [];
    });
  };
  /** Returns the different lengths of the completed greens that end after `afterS`. */
  const lengthsOf = (group: string, afterS: number): number[] =>
    [...new Set(greensOf(group, afterS).map(([fromS, untilS]) => untilS - fromS))].filter(
      Number.isFinite,
    );
  return { greensOf, lengthsOf };
};
