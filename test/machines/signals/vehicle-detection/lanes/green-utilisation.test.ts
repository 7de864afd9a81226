/** Tests how green utilisation is measured from each set of sensor readings. */
import { describe, expect, test } from 'vitest';
import { computeGreenWeights } from '../../../../../machines/signals/intersection-model/lane-groups.ts';
import {
  greenUtilisationOf,
  initialGreenUtilisation,
  updateGreenUtilisation,
} from '../../../../../machines/signals/vehicle-detection/lanes/green-utilisation.ts';
import type { TrafficEstimate } from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../../protocol/district/district.ts';
import { crossroads } from '../../signal-control/two-stage-intersection.ts';

const movement = (from: string) => ({ link: 0, from, to: 'away' });
const [a, b] = crossroads.groups.map((group) => ({ ...group }));
const intersection: Intersection = {
  ...crossroads,
  groups: [
    ...(a && b ? [{ ...a, movements: [movement('W_0'), movement('W_1')] }, b] : []),
    ...(b ? [{ ...b, id: 'turn', movements: [movement('W_2')] }] : []),
  ],
  yields: [['turn', 'a']],
  stages: [
    { id: 'A', green: ['a'], permissive: ['turn'] },
    { id: 'T', green: ['turn'] },
    { id: 'B', green: ['b'] },
  ],
};

/**
 * The first vehicle on each lane, with its earliest arrival at the stop line and its waiting time.
 */
type FirstVehicles = readonly (readonly [
  lane: string,
  group: string,
  etaS: number,
  waitedS?: number,
])[];

const measureUtilisation = (group: string, steps: readonly (readonly [Lamps, FirstVehicles])[]) => {
  const after = steps.reduce(
    (use, [lamps, firsts]) =>
      updateGreenUtilisation(intersection, use, {
        lamps,
        expected: {
          ...({ sensing: 'vehicles', stepS: 1, flows: [], inside: 0 } as const),
          stuck: [],
          barred: [],
          overdue: [],
          lanes: firsts.map(([lane, of, etaS, waitedS = 0]) => ({
            lane,
            vehicles: [{ groups: [of], etaS, waitedS }],
          })),
        } satisfies TrafficEstimate,
      }),
    initialGreenUtilisation(intersection),
  );
  return greenUtilisationOf(after, group);
};
const green: Lamps = { a: 'green', turn: 'greenPermissive', b: 'red' };
const red: Lamps = { a: 'red', turn: 'red', b: 'green' };

describe('green utilisation', () => {
  test('is the fraction of total time, including red, with a vehicle at the stop line during green', () => {
    const queue: FirstVehicles = [['W_0', 'a', 0]];
    const steps = [
      [green, queue],
      [green, queue],
      [green, []],
      [red, queue],
    ] as const;
    expect(measureUtilisation('a', steps)).toBeCloseTo(0.5, 9);
  });

  test('is measured on the busiest lane of the signal group', () => {
    const steps = [
      [green, [['W_0', 'a', 0]]],
      [
        green,
        [
          ['W_0', 'a', 0],
          ['W_1', 'a', 1],
        ],
      ],
    ] as const;
    expect(measureUtilisation('a', steps)).toBe(1);
  });

  test('does not increase while all vehicles are far from the stop line', () => {
    expect(measureUtilisation('a', [[green, [['W_0', 'a', 6]]]])).toBe(0);
  });

  test('is 1 while a queue discharges, regardless of headways', () => {
    const steps = [4, 2.5, 3.5, 2.5].map((etaS) => [green, [['W_0', 'a', etaS, 20]]] as const);
    expect(measureUtilisation('a', steps)).toBe(1);
  });

  test('does not reduce a permissive green that yields to nobody', () => {
    const weights = computeGreenWeights({ yields: [['turn', 'b']] }, ['turn'], intersection.stages);
    expect(Object.fromEntries(weights)).toEqual({ A: 1, T: 1 });
  });

  test('weights a permissive green by one third if the signal group also has a protected green', () => {
    expect(measureUtilisation('turn', [[green, [['W_2', 'turn', 0]]]])).toBeCloseTo(1 / 3, 9);
    expect(measureUtilisation('turn', [[{ ...red, turn: 'green' }, [['W_2', 'turn', 0]]]])).toBe(1);
  });
});
