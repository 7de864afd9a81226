/**
 * Property tests of the reasons for which greens end.
 */
import { expect, test } from 'vitest';
import { createControllerEvents } from '../../../../formats/event-log/recording/controller-events.ts';
import { isProtectedTurn } from '../../../../formats/event-log/recording/phase-lamps.ts';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { Control, Intersection } from '../../../../protocol/district/district.ts';
import { numbersOf } from '../../../../protocol/district/numbers.ts';
import type { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { PHRASES } from '../../../../visualizer/views/intersection/explanations.ts';
import { listSeeds, sized } from '../../../size.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { between } from './random-intersection.ts';
import { drawRingPlan } from './random-ring-plan.ts';
import { runRandomly } from './random-run.ts';
import { findFalseReasons } from './reasons-oracle.ts';
import { runRingPlan } from './ring-plan-run.ts';

const SEEDS = sized(6, 60);
const seeds = listSeeds(0, SEEDS);

/** Returns the events 4 to 6 that the node of a test bench logs. */
const readEventLog = (intersection: Intersection, { changes, reports }: TestBench) => {
  const numbers = numbersOf({ intersections: [intersection], plans: [] }).intersections.get('x');
  if (!numbers) throw new Error('the intersection is not numbered');
  const groups = new Map([...numbers.groups].map(([group, phase]) => [phase, group]));
  const { handle } = createControllerEvents('n1', { intersection, numbers, planNumber: () => 1 });
  const shown = changes.map(({ atMs, lamps }) => ({
    atMs,
    fact: { type: 'lamps.shown' as const, lamps },
  }));
  return [...shown, ...reports]
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap(({ atMs, fact }) => handle(fact, atMs))
    .filter(({ code }) => code >= 4 && code <= 6)
    .map(({ at, code, parameter }) => ({ atMs: at, code, group: groups.get(parameter) ?? '' }));
};

const runLogged = (seed: number, control: 'actuated' | 'coordinated') => {
  const random = seeded(seed);
  const drawn = drawRingPlan(random, seed % 2 === 0 ? 'rings' : 'phased');
  const groups = drawn.intersection.groups.map((group) => ({
    ...group,
    maxGreenS: between(random, 8, 40),
    // The oracle does not cover the waiting limit, which a group without calls would reach.
    ...(control === 'actuated' && { skipWhenEmpty: true }),
  }));
  const intersection = { ...drawn.intersection, control, groups };
  const { bench, record } = runRingPlan(random, { ...drawn, intersection });
  const maxGreensMs = Object.fromEntries(groups.map(({ id, maxGreenS }) => [id, 1000 * maxGreenS]));
  // Without stages, no group has an arrow, so the oracle also judges the ends of permissive greens.
  const events = readEventLog({ ...intersection, stages: [], adaptiveStages: [] }, bench);
  const isLogged = ({ atMs, group }: (typeof events)[number]) =>
    !isProtectedTurn(intersection, group) ||
    bench.changes.findLast((change) => change.atMs < atMs)?.lamps[group] === 'green';
  expect(readEventLog(intersection, bench)).toEqual(events.filter(isLogged));
  return { ...record, sheet: drawn.sheet, events, ...(control === 'actuated' && { maxGreensMs }) };
};

test.each([
  ['actuated', [4, 5]],
  ['coordinated', [4, 6]],
] as const)(
  'under %s control, each logged reason agrees with the detectors, recalls, maxima and plan',
  (control, expected) => {
    const codes = new Set<number>();
    const failures = seeds.flatMap((seed) => {
      const run = runLogged(seed, control);
      for (const { code } of run.events) codes.add(code);
      return findFalseReasons(run, run.period).map((failure) => `seed ${seed}: ${failure}`);
    });
    expect(failures).toEqual([]);
    expect([...codes]).toEqual(expect.arrayContaining([...expected]));
  },
);

test.each<Control>(['fixed', 'coordinated', 'actuated', 'adaptive'])(
  'under %s control with calls and overrides, every green says why it began and ended',
  (control) => {
    const rules = new Set<string | undefined>();
    const failures = seeds.slice(0, Math.ceil(SEEDS / 3)).flatMap((seed) => {
      const { cabinet, seconds } = runRandomly(seed, control);
      const reported = cabinet.reports.flatMap(({ atMs, fact }) =>
        fact.type === 'phases.terminated' ? fact.terminations.map((one) => ({ ...one, atMs })) : [],
      );
      // The lamp driver ends the greens that a node leaves behind, up to its next stage.
      const isControlled = (atMs: number) => {
        const lastMs = seconds.findLast(
          (one) => one.isOutOfService && one.atMs < atMs + 1000,
        )?.atMs;
        return cabinet.stages.some((stage) => stage.atMs < atMs && stage.atMs > (lastMs ?? 0));
      };
      return cabinet.changes.flatMap(({ atMs, lamps }, k) =>
        Object.keys(lamps).flatMap((group) => {
          const hasEnded = isGreen(cabinet.changes[k - 1]?.lamps[group]) && !isGreen(lamps[group]);
          if (!hasEnded || !isControlled(atMs)) return [];
          const { rule, startRule } =
            reported.find((one) => one.group === group && one.atMs === atMs) ?? {};
          rules.add(rule);
          if (PHRASES[rule ?? '']?.ended && PHRASES[startRule ?? '']?.began) return [];
          return `seed ${seed}: ${group} began by ${startRule}, and ended at ${atMs} ms by ${rule}`;
        }),
      );
    });
    expect(failures).toEqual([]);
    expect(rules).toContain('preemption');
  },
);
