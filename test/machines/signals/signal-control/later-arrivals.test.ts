/** A busy coordinated street keeps its green until a change serves enough side-street vehicles. */
import { expect, test } from 'vitest';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { junction, traffic } from './traffic-estimates.ts';

const [main, side] = junction.stages as [Stage, Stage];

const choose = ({ mainVph = 1800, sideVph = 100, waiting = 2, coordinated = ['a'] }) => {
  const flows = [
    { group: 'a', perS: mainVph / 3600 },
    { group: 'b', perS: sideVph / 3600 },
  ];
  const expected = traffic([], new Array(waiting).fill(0), { flows });
  return planNextStage({ intersection: junction, stage: main, expected, walks: [], coordinated });
};

test.each<[string, Parameters<typeof choose>[0], Stage | null]>([
  ['lets two vehicles wait for later ones', {}, null],
  ['serves a longer queue', { waiting: 8 }, side],
  ['serves one vehicle at once at night', { mainVph: 100, sideVph: 10, waiting: 1 }, side],
  ['favours no street that has a similar flow', { sideVph: 1000 }, side],
  ['favours no street that the plan does not coordinate', { coordinated: ['b'] }, side],
])('the planner %s', (_, situation, stage) => {
  expect(choose(situation)).toBe(stage);
});
