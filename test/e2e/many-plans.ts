/** Generates heavy message traffic in a running district by committing many plans. */
import { setTimeout as wait } from 'node:timers/promises';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { type Observer, withObserver } from '../../runtime/district/operator/observer.ts';

const PLAN_MS_MAX = 20_000;

/** Waits for the district's plan, which the leader proposes shortly after its election. */
const waitForPlan = async (observer: Observer): Promise<Plan> => {
  const limit = performance.now() + PLAN_MS_MAX;
  while (performance.now() < limit) {
    const { plan } = observer.state();
    if (plan) return plan;
    await wait(50);
  }
  throw new Error('the district has not committed a plan');
};

/**
 * Commits `count` copies of the current plan, which generates enough messages to overflow any
 * buffer.
 */
export const commitManyPlans = (file: DistrictFile, count: number) => {
  const checked = checkDistrict(file);
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  return withObserver(checked.district, { interface: '127.0.0.1' }, async (observer) => {
    const plan = await waitForPlan(observer);
    for (let k = 0; k < count; k += 20) {
      const batch = Array.from({ length: 20 }, (_, j) => ({ ...plan, id: `busy.${k + j}` }));
      await Promise.all(batch.map((one) => observer.commit({ kind: 'plan.adopt', plan: one })));
    }
  });
};
