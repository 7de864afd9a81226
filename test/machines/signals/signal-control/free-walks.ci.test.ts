/** Crossings run beside greens that do not cross them, and may get priority over vehicles. */
import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { stageTableOf } from '../../../../machines/signals/signal-control/planner/stage-table.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { crossing, fromStages, runSignals, type Traffic, vehicles } from './dual-ring.ts';
import { traffic } from './traffic-estimates.ts';

/** The crossing `p` is configured only beside `c`. Only `a` crosses it. */
const createJunction = (walk: Partial<Group> = {}, rest: Partial<Intersection> = {}) =>
  fromStages(
    [...'abc'].map((id) => vehicles(id)).concat(crossing('p', { onCall: true, ...walk })),
    { stages: ['a', 'b', 'c+p'] },
    {
      control: 'adaptive',
      conflicts: ['ab', 'ac', 'bc', 'ap'].map(([x = '', y = '']) => [x, y]),
      ...rest,
    },
  );

const PRESSED = { 40: ['call', 'p'] } as const;

/** Returns the vehicle group that is green 4.5 s into the first walk after 40 s. */
const findPartner = (intersection: Intersection, arrivals: Traffic) => {
  const { history } = runSignals(intersection, {
    traffic: arrivals,
    inputs: PRESSED,
    seconds: 100,
  });
  const walkS = history.find(({ atS, lamps }) => atS > 40 && lamps['p'] === 'green')?.atS ?? 0;
  const { lamps = {} } = history.findLast(({ atS }) => atS <= walkS + 4.5) ?? {};
  return [...'abc'].find((id) => lamps[id]?.startsWith('green'));
};

describe('a called crossing', () => {
  test('begins beside a resting green that does not cross it, with its whole clearance', () => {
    const run = runSignals(createJunction(), {
      traffic: (second) => [second < 42 ? 'b' : 'a'],
      inputs: PRESSED,
      seconds: 100,
    });
    const [fromS = 0, untilS = 0] = run.periodsOf('p')[0] ?? [];
    expect(fromS).toBeLessThan(42);
    expect(untilS - fromS).toBeGreaterThanOrEqual(7);
    expect(run.periodsOf('c')).toEqual([]);
    const conflicting = run.history.find(
      ({ atS, lamps }) => atS >= fromS && lamps['a'] === 'green',
    );
    expect(conflicting?.atS).toBeGreaterThanOrEqual(untilS + 15 + 4);
  });

  test('is not paired with a turn that would have to yield to it', () => {
    const { conflicts } = createJunction();
    const turning = createJunction(
      {},
      { conflicts: [...conflicts, ['b', 'p']], yields: [['b', 'p']] },
    );
    const stages = turning.stages.map((one) =>
      one.id === 'b' ? { id: 'b', green: [], permissive: ['b'] } : one,
    );
    expect(findPartner({ ...turning, stages }, () => ['b'])).toBe('c');
  });

  test('keeps to its stages in a file whose list of conflicts may be incomplete', () => {
    const { intergreensS: _, ...withoutMatrix } = createJunction();
    expect(findPartner(withoutMatrix, () => ['b'])).toBe('c');
  });

  test('keeps to its stages under actuated control', () => {
    expect(
      findPartner(createJunction({}, { control: 'actuated' }), (s) => (s < 45 ? ['b'] : [])),
    ).toBe('c');
  });
});

test('a crossing on recall joins the next stage that does not cross it', () => {
  const junction = createJunction({ onCall: false, recall: 'minimum' });
  const run = runSignals(junction, { traffic: (s) => [s < 40 ? 'a' : 'b'], seconds: 80 });
  const { lamps } = run.history.find(({ atS, lamps }) => atS > 40 && lamps['b'] === 'green') ?? {};
  expect(lamps?.['p']).toBe('green');
});

describe('pedestrian priority', () => {
  test('serves a call ahead of approaching vehicles more often', () => {
    const countServed = (pedestrianPriority: boolean) => {
      const intersection = createJunction({ restInWalk: false }, { pedestrianPriority });
      const stage = intersection.stages[0] as Stage;
      const platoons = [4, 8, 12, 16].flatMap((etaS) => [
        [etaS],
        [etaS, etaS + 2],
        [etaS, etaS + 2, etaS + 4],
      ]);
      return platoons.filter(
        (etasS) =>
          planNextStage({ intersection, stage, expected: traffic(etasS, []), walks: ['p'] })?.id ===
          'c+p',
      ).length;
    };
    expect(countServed(true)).toBeGreaterThan(countServed(false));
  });

  test('leaves no stage without its walks as a choice', () => {
    const listChoices = (pedestrianPriority: boolean) => {
      const adaptiveStages = [{ id: 'c', green: ['c'] }];
      const { choices, stages } = stageTableOf(
        createJunction({}, { pedestrianPriority, adaptiveStages }),
      );
      return choices.map((k) => stages[k]?.id);
    };
    expect(listChoices(false)).toContain('c');
    expect(listChoices(true)).toEqual(['a', 'b', 'c+p']);
  });

  test.each([
    [{}, true],
    [{ restInWalk: false }, false],
  ])('lets a crossing with %j rest in walk: %s', (walk, rests) => {
    const junction = createJunction(walk, { pedestrianPriority: true });
    const { history } = runSignals(junction, {
      traffic: () => ['c'],
      inputs: PRESSED,
      seconds: 80,
    });
    expect(history.at(-1)?.lamps['p'] === 'green').toBe(rests);
  });
});
