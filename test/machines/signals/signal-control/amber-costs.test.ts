/** The planner limits the ambers of a fast road whose sensors do not cover the dilemma zone. */
import { expect, test } from 'vitest';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { describePlanToPlanner } from '../../../../machines/signals/signal-control/stages/splits.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { junction, traffic } from './traffic-estimates.ts';

const [main, side] = junction.stages as [Stage, Stage];
/** A cycle of 100 s catches 3 % of random arrivals. */
const CYCLE_S = 100;

interface Situation {
  readonly share: number;
  readonly waiting?: number;
  readonly overdue?: string[];
  readonly isFree?: boolean;
}

const choose = ({ share, waiting = 2, overdue = [], isFree }: Situation) => {
  const dilemma = { share, groups: [{ group: 'a', perS: 0.3 }] };
  const expected = traffic([], new Array(waiting).fill(0), { dilemma, overdue });
  const own = { id: junction.id, offsetS: 0, splits: [], ...(isFree && { free: true as const }) };
  const plan = { id: 'day', cycleS: CYCLE_S, intersections: [own] };
  const planned = describePlanToPlanner({ intersection: junction, plan });
  return planNextStage({ intersection: junction, stage: main, expected, walks: [], ...planned });
};

test.each<[string, Situation, Stage | null]>([
  ['changes at once while ambers catch few drivers', { share: 0.005 }, side],
  ['holds the fast green once they catch as many as the plan', { share: 0.03 }, null],
  ['serves a queue that outweighs the amber', { share: 0.021, waiting: 20 }, side],
  ['serves a long wait at any share', { share: 0.5, overdue: ['b'] }, side],
  ['puts no price on the ambers of a free signal', { share: 0.5, isFree: true }, side],
])('the planner %s', (_, situation, stage) => {
  expect(choose(situation)).toBe(stage);
});
