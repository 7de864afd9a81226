/** Tests single cases of the function that times a stage change. */
import { expect, test } from 'vitest';
import type { GreenTime } from '../../../../machines/signals/intersection-model/green-times.ts';
import { transition } from '../../../../machines/signals/intersection-model/transition.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { crossroad } from '../../../e2e/crossroads.ts';

test.each([
  ['its usual amber of 1 s', {}, 11_500],
  ['an amber that a timetable lengthens to 4 s', { amberMs: 4000 }, 14_500],
])('a green waits for the red clearance of a conflicting group after %s', (_, amber, startMs) => {
  const ended: GreenTime = { lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: 10_000, ...amber };
  const wanted = { id: 'ew', green: ['EW'] };
  const { times } = transition(crossroad(1), { NS: [ended], EW: [] }, wanted, { atMs: 10_200 });
  expect(times['EW']).toMatchObject([{ fromMs: startMs }]);
});

test.each([
  [0, 35_000, 30_000],
  [2, 33_000, 28_000],
])(
  'while a resting walk clears, the next walk leads by %i s and cuts no green shorter',
  (leadingIntervalS, walkMs, vehiclesEndMs) => {
    const vehicles = { minGreenS: 5, maxGreenS: 50, amberS: 3, redClearanceS: 2 };
    const crossing = { ...vehicles, kind: 'pedestrian', amberS: 12, redClearanceS: 3 } as const;
    const groups: Group[] = [
      { ...vehicles, id: 'NS', kind: 'vehicle' },
      { ...vehicles, id: 'EW', kind: 'vehicle' },
      { ...crossing, id: 'besideNS' },
      { ...crossing, id: 'besideEW', leadingIntervalS },
    ];
    const wanted = { id: 'ew', green: ['EW', 'besideEW'] };
    const intersection: Intersection = {
      ...crossroad(1),
      groups,
      conflicts: [
        ['NS', 'EW'],
        ['NS', 'besideEW'],
        ['EW', 'besideNS'],
      ],
      intergreensS: {},
      stages: [{ id: 'ns', green: ['NS', 'besideNS'] }, wanted],
    };
    const open: GreenTime = { lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: null };
    const before = { NS: [open], besideNS: [open], EW: [], besideEW: [] };
    expect(transition(intersection, before, wanted, { atMs: 20_000 }).times).toMatchObject({
      besideNS: [{ untilMs: 20_000 }],
      NS: [{ untilMs: vehiclesEndMs }],
      besideEW: [{ fromMs: walkMs }],
      EW: [{ fromMs: 35_000 }],
    });
  },
);
