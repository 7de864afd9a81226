/** Tests when a plan that leaves an intersection's timing unchanged runs its green intervals. */
import { expect, test } from 'vitest';
import { plannedProgramOf } from '../../../../machines/signals/signal-control/plans/existing-timing.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';

const TIMES = { minGreenS: 5, maxGreenS: 40, amberS: 3, redClearanceS: 2 };

const createSite = (onCall: string, walk: { fromS: number; untilS: number }): Intersection => ({
  id: 'x',
  node: 'n',
  position: [0, 0],
  groups: Object.entries({ main: 'vehicle', side: 'vehicle', walk: 'pedestrian' } as const).map(
    ([id, kind]): Group => ({ id, kind, ...TIMES, onCall: id === onCall }),
  ),
  conflicts: [
    ['main', 'side'],
    ['walk', 'side'],
  ],
  yields: [],
  stages: [
    { id: 'main', green: ['main', 'walk'] },
    { id: 'side', green: ['side'] },
  ],
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [
        { stage: 'main', greenS: 35, splitS: 40 },
        { stage: 'side', greenS: 15, splitS: 20 },
      ],
      timetable: {
        cycleS: 60,
        greens: {
          main: [{ fromS: 10, untilS: 35 }],
          side: [{ fromS: 40, untilS: 55 }],
          walk: [walk],
        },
      },
    },
  ],
});

test.each([
  ['a crossing that walks beside vehicles', createSite('walk', { fromS: 10, untilS: 20 }), true],
  ['a crossing with an interval of its own', createSite('walk', { fromS: 0, untilS: 8 }), false],
  ['a vehicle group', createSite('side', { fromS: 10, untilS: 20 }), false],
  ['nothing', createSite('', { fromS: 0, untilS: 8 }), true],
])('with %s on call, the green intervals run only if they waste no time', (_, site, runs) => {
  expect(plannedProgramOf(site, null) !== null).toBe(runs);
});
