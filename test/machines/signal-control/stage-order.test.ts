/** Tests that adaptive control keeps the stage order where intergreens are as long as a stage. */
import { expect, test } from 'vitest';
import { chooseAdaptiveStage } from '../../../machines/signal-control/stage-request.ts';
import type { TrafficEstimate } from '../../../machines/vehicle-detection/traffic-estimate.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { junction, traffic } from './traffic-estimates.ts';

const IDS = ['a', 'b', 'c'];

/** Returns the stage that follows `a`, given the intergreen from `b` to `a` and the queue lengths. */
const chooseNext = (
  intergreenS: number,
  queues: Record<string, number>,
  rest: Partial<TrafficEstimate>,
) => {
  const intersection: Intersection = {
    ...junction,
    groups: IDS.map((id) => ({ ...(junction.groups[0] as Group), id })),
    conflicts: [
      ['a', 'b'],
      ['a', 'c'],
      ['b', 'c'],
    ],
    stages: IDS.map((id) => ({ id, green: [id] })),
    intergreensS: { b: { a: intergreenS } },
  };
  const lanes = Object.entries(queues).map(([lane, length]) => ({
    lane,
    vehicles: Array.from({ length }, () => ({ groups: [lane], etaS: 0, waitedS: 0 })),
  }));
  const expected = traffic([], [], { lanes, ...rest });
  const stage = intersection.stages[0] as Stage;
  return chooseAdaptiveStage({ intersection, stage, expected, walks: [] }, 10_000)?.id;
};

test.each([
  ['with short intergreens, the longest queue is next', 20, { b: 1, c: 8 }, {}, 'c'],
  ['with a long intergreen, the stages keep their order', 30, { b: 1, c: 8 }, {}, 'b'],
  ['a stage without traffic is skipped', 30, { c: 8 }, {}, 'c'],
  ['the planner still extends the green', 30, { a: 8, b: 1 }, {}, undefined],
  ['a long wait takes precedence', 30, { b: 1, c: 8 }, { overdue: ['c'] }, 'c'],
  ['an external controller chooses freely', 30, { b: 1, c: 8 }, { requestedStage: 'c' }, 'c'],
])('%s', (_, intergreenS, queues, rest, next) => {
  expect(chooseNext(intergreenS, queues, rest)).toBe(next);
});
