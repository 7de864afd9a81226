/**
 * Tests time-of-day plans with complete nodes. The wall clock of the leader's host determines which
 * plan is adopted.
 */
import { expect, test } from 'vitest';
import { buildPlan } from '../../../machines/signals/coordination/plan-builder.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const MINUTE_MS = 60_000;

test('a time-of-day plan is active only during its hours, even across a leader change', async () => {
  const district = createDistrict(3);
  const members = district.intersections.map((intersection) => ({
    node: intersection.node ?? '',
    store: 's',
    intersection,
    links: [],
  }));
  const plan = buildPlan({ voters: [], members }, 'early');
  // The simulated time of day starts at midnight.
  const hours = { from: '00:02', to: '00:05' };
  const longer = plan.intersections.map(({ splits, ...rest }) => ({
    ...rest,
    splits: splits.map((split, k) => (k === 0 ? { ...split, splitS: split.splitS + 7 } : split)),
  }));
  const configured = { ...plan, cycleS: plan.cycleS + 7, intersections: longer, hours };
  const city = createSimulation({ seed: 3, district: { ...district, plans: [configured] } });
  const followed = () =>
    district.intersections.map(({ node = '' }) => {
      const phases = city.node(node).getSnapshot('phases')?.context;
      return (phases as { plan: { id: string } | null } | undefined)?.plan?.id ?? '';
    });
  city.start();
  await city.run(1.9 * MINUTE_MS);
  for (const id of followed()) expect(id).toMatch(/^t\d+\.1$/);
  await city.run(3.2 * MINUTE_MS);
  for (const id of followed()) expect(id).toMatch(/^early\.t\d+\.\d+$/);
  const leader = district.intersections.find(
    ({ node = '' }) => city.node(node).getSnapshot('election')?.value === 'leader',
  )?.node;
  city.kill(leader ?? '');
  await city.run(4 * MINUTE_MS);
  city.restart(leader ?? '');
  for (const id of followed().filter((one) => one !== '')) expect(id).toMatch(/^early\.t\d+\.\d+$/);
  await city.run(6.5 * MINUTE_MS);
  for (const id of followed()) expect(id).toMatch(/^t\d+\.\d+$/);
  expect(city.violations).toEqual([]);
});
