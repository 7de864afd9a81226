/** A program without a timetable is exported with the timing that the controller gives it. */
import { expect, test } from 'vitest';
import { withPlanPrograms } from '../../../../formats/sumo/export/export-programs.ts';
import { recordCycleGreens } from '../../../../formats/sumo/export/recorded-greens.ts';
import { checkCycleGreens } from '../../../../protocol/district/cycle-greens.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';

const vehicles = (id: string): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 10,
  maxGreenS: 60,
  amberS: 3,
  redClearanceS: 1,
});

/** A main street with a leading left turn and a parallel crossing, and a side street. */
const junction: Intersection = {
  id: 'x',
  node: 'n1',
  position: [0, 0],
  groups: [
    ...['east', 'west', 'side'].map(vehicles),
    { ...vehicles('left'), minGreenS: 2 },
    {
      ...vehicles('walk'),
      kind: 'pedestrian',
      minGreenS: 5,
      amberS: 12,
      redClearanceS: 3,
      onCall: true,
    },
  ],
  conflicts: [
    ['left', 'west'],
    ...['east', 'west', 'left', 'walk'].map((id): [string, string] => [id, 'side']),
  ],
  yields: [],
  intergreensS: { west: { side: 7 } },
  stages: [
    { id: 'lead', green: ['east', 'left'] },
    { id: 'main', green: ['east', 'west', 'walk'] },
    { id: 'side', green: ['side'] },
  ],
};

/** Records the steps, such as `main 40`. Returns each group's greens, such as `0–36`. */
const record = (...texts: string[]) => {
  const steps = texts.map((text) => {
    const [stage = '', splitS] = text.split(' ');
    return { stage, greenS: 1, splitS: Number(splitS) };
  });
  const recorded = recordCycleGreens(junction, { id: 'p', offsetS: 0, steps });
  if (!recorded) throw new Error('expected a timetable');
  const { timetable, isLengthened } = recorded;
  expect(checkCycleGreens(junction, timetable)).toEqual([]);
  const greens = Object.entries(timetable.greens).map(([id, rows]) => [
    id,
    rows.map(({ fromS, untilS }) => `${fromS}–${untilS}`).join(' '),
  ]);
  return { ...Object.fromEntries(greens), cycleS: timetable.cycleS, isLengthened };
};

test('each group ends its own intergreen before the next stage, and walk clears during the green', () => {
  expect(record('main 40', 'side 20')).toEqual({
    east: '0–36',
    west: '0–33',
    walk: '0–25',
    side: '40–56',
    cycleS: 60,
    isLengthened: false,
  });
});

test('a split may be shorter than the minimum green of a group that stays green', () => {
  expect(record('lead 7', 'main 33', 'side 20')).toMatchObject({
    left: '0–3',
    east: '0–36',
    west: '7–33',
    cycleS: 60,
    isLengthened: false,
  });
});

test('a stage may run twice in a cycle', () => {
  expect(record('main 30', 'side 20', 'main 25', 'side 15')).toMatchObject({
    side: '30–46 75–86',
    cycleS: 90,
  });
});

test('splits that cannot hold the minimum times lengthen the cycle', () => {
  const { cycleS, isLengthened } = record('main 10', 'side 10');
  expect([cycleS, isLengthened]).toEqual([34.4, true]);
});

test('an intersection without a program gets the splits and the own cycle of its first plan', () => {
  const splits = [
    { stage: 'main', splitS: 30 },
    { stage: 'side', splitS: 20 },
  ];
  const plans = [
    { id: 'day', cycleS: 100, intersections: [{ id: 'x', cycleS: 50, offsetS: 8, splits }] },
  ];
  const [program] = withPlanPrograms({ intersections: [junction], plans })[0]?.programs ?? [];
  expect(program).toMatchObject({ offsetS: 8, steps: splits });
  expect(program && recordCycleGreens(junction, program)?.timetable.cycleS).toBe(50);
});
