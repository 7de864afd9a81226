/**
 * Table and property tests of the adaptive planner: its decisions in typical situations, and that
 * its output is valid and deterministic.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chooseActuatedStage } from '../../../../machines/signals/signal-control/actuated/actuation.ts';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { stageTableOf } from '../../../../machines/signals/signal-control/planner/stage-table.ts';
import type { Group, Stage } from '../../../../protocol/district/district.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';

const [A, B] = junction.stages as [Stage, Stage];
const view = (...args: Parameters<typeof traffic>) => ({
  intersection: junction,
  stage: A,
  expected: traffic(...args),
  walks: [],
});

describe('the adaptive planner', () => {
  test.each([
    ['holds the green while a queue discharges and there is no other demand', [0, 0, 0], [], null],
    ['ends an unused green when vehicles wait on another approach', [], [0, 0], B],
    ['lets a platoon pass before serving a vehicle that arrives later', [0, 0, 0, 1, 3], [9], null],
    ['does not delay a long queue for a single distant vehicle', [14], [0, 0, 0, 0, 0, 0], B],
  ])('%s', (_, a, b, advised) => {
    expect(planNextStage(view(a, b))).toBe(advised);
  });

  test('discounts vehicles that do not move at green', () => {
    expect(planNextStage(view([0, 0, 0], [0], { stuck: ['a'] }))).toBe(B);
  });

  test('serves an overdue signal group regardless of other traffic', () => {
    const many = Array.from({ length: 30 }, () => 0);
    expect(planNextStage(view(many, [], { overdue: ['b'] }))).toBe(B);
    expect(planNextStage(view(many, [0], { overdue: ['a'] }))).toBe(null);
  });

  test('serves a crossing with a pedestrian call', () => {
    expect(planNextStage({ ...view([], []), walks: ['b'] })).toBe(B);
  });
});

test('the planner prefers a stage that serves more signal groups', () => {
  const both = { id: 'wide', green: ['b', 'c'] };
  const c = { ...junction.groups[1], id: 'c' } as (typeof junction.groups)[number];
  const wide = { ...junction, groups: [...junction.groups, c], adaptiveStages: [both] };
  expect(planNextStage({ ...view([], [0, 0]), intersection: wide })).toBe(both);
});

/** Generates arbitrary traffic estimates for random intersections. */
const anyView = fc
  .record({
    seed: fc.integer({ min: 1, max: 1_000_000 }),
    lanes: fc.array(
      fc.array(fc.record({ at: fc.nat(60), group: fc.nat(20), waitedS: fc.nat(100) }), {
        maxLength: 30,
      }),
      { maxLength: 12 },
    ),
  })
  .map(({ seed, lanes }) => {
    const intersection = anyIntersection(seeded(seed));
    const { groups, stages } = intersection;
    const expected = traffic([], [], {
      lanes: lanes.map((vehicles, k) => ({
        lane: `l${k}`,
        vehicles: vehicles.map(({ at, group, waitedS }) => ({
          groups: [group, group + (group % 2)].map((k) => groups[k % groups.length]?.id ?? ''),
          etaS: at,
          waitedS,
        })),
      })),
    });
    return { intersection, stage: stages[seed % stages.length] as Stage, expected, walks: [] };
  });

describe.each([
  ['the planner', planNextStage],
  [
    'actuated control',
    (one: Parameters<typeof planNextStage>[0]) => chooseActuatedStage(one, () => 20_000).stage,
  ],
])('%s, for any intersection and traffic estimate', (_, control) => {
  test('returns either null or a stage of the intersection other than the current stage', () => {
    fc.assert(
      fc.property(anyView, (one) => {
        const advised = control(one);
        return (
          advised === null || (one.intersection.stages.includes(advised) && advised !== one.stage)
        );
      }),
    );
  });

  test('returns the same decision for the same input', () => {
    fc.assert(
      fc.property(
        anyView,
        (one) => control(one) === control({ ...one, expected: structuredClone(one.expected) }),
      ),
    );
  });
});

test('a green that never ends is no stage of its own, although it has a shorter amber', () => {
  const [first] = junction.groups;
  const groups = [...junction.groups, { ...(first as Group), id: 'far', amberS: 1 }];
  const stages = [
    { id: 'A', green: ['a', 'far'] },
    { id: 'between', green: ['far'] },
    { id: 'B', green: ['b', 'far'] },
  ];
  expect(stageTableOf({ ...junction, groups, stages }).choices).toEqual([0, 2]);
});
