/**
 * Tests that the traffic forecasts of one district reach the planner of a node in the neighbouring
 * district.
 */
import { expect, test } from 'vitest';
import type { Context as Phases } from '../../../machines/signals/signal-control/phases.ts';
import { planNextStage } from '../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { JoinedDistricts } from '../../../tools/bench/city/joined-districts.ts';

/** The signal groups at a4 that serve the street from a3, which belongs to the other district. */
const BORDER_GROUPS = ['W-s', 'W-l'];
const includesBorderGroup = (groups: readonly string[] = []) =>
  groups.some((group) => BORDER_GROUPS.includes(group));

/**
 * True if the node at a4 plans a green that it would not plan without the other district's
 * forecast.
 */
const usesBorderForecast = (districts: JoinedDistricts): boolean => {
  const context = districts.nodeAt('a4').getSnapshot('phases')?.context as Phases | undefined;
  const { intersection, current, expected, walks = [] } = context ?? {};
  if (!intersection || !current || !expected?.coming) return false;
  const coming = expected.coming.filter(
    ({ vehicles }) => !vehicles.some(({ groups }) => includesBorderGroup(groups)),
  );
  const view = { intersection, stage: current.stage, walks };
  const withForecast = planNextStage({ ...view, expected });
  const withoutForecast = planNextStage({ ...view, expected: { ...expected, coming } });
  return includesBorderGroup(withForecast?.green) && !includesBorderGroup(withoutForecast?.green);
};

test('a node plans a green for vehicles that only the neighbouring district has detected', async () => {
  const districts = new JoinedDistricts({ seed: 1, perHour: 400, hasGateways: true });
  let isPlanned = false;
  for (let second = 0; second < 900 && !isPlanned; second += 1) {
    await districts.run(1);
    isPlanned = usesBorderForecast(districts);
  }
  expect(isPlanned).toBe(true);
});
