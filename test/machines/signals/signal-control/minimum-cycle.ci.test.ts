/** The waiting limit skips its search on the strength of the minimum cycle's upper bound. */
import { expect, test } from 'vitest';
import { hasGreenAfter } from '../../../../machines/signals/intersection-model/green-times.ts';
import {
  DECISION_MS,
  listStagesAfter,
  minimumCycleOf,
  timeCycleChange,
} from '../../../../machines/signals/signal-control/stages/minimum-cycle.ts';
import { startStage } from '../../../../machines/signals/signal-control/stages/stage-change.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { randomIntersection } from './random-intersection.ts';

test('from any stage, the minimum cycle serves every group within its bound', () => {
  for (let seed = 0; seed < 50; seed += 1) {
    const intersection = randomIntersection(seeded(seed));
    const groups = intersection.stages.flatMap(greenGroupsOf);
    for (const first of intersection.stages) {
      const cycle = listStagesAfter(intersection, first);
      const { times, fromMs } = [...cycle, ...cycle.slice(0, 1)].reduce(
        (green, stage) =>
          timeCycleChange(intersection, green, { stage, atMs: green.fromMs + DECISION_MS }).next,
        startStage(intersection, first, 0),
      );
      expect(
        groups.filter((id) => !hasGreenAfter(times, id, 0)),
        `seed ${seed}`,
      ).toEqual([]);
      expect(fromMs, `seed ${seed}`).toBeLessThanOrEqual(minimumCycleOf(intersection).boundMs);
    }
  }
});
