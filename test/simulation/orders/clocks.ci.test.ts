/**
 * Tests that orders last for their duration and plans keep their hours while clocks are wrong.
 */
import { expect, test } from 'vitest';
import { buildPlan } from '../../../machines/signals/coordination/plan-builder.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { HOUR_MS, startDistrict } from './order-district.ts';

const FOR_MS = 90_000;
/** The time from the end of an order until the first green. */
const START_UP_MS = 8_000;

const startFlashing = async (size: number) => {
  const district = await startDistrict(size);
  const node = district.follower() || district.leader();
  const intersection = district.intersectionOf(node);
  const givenMs = district.city.now();
  await district.submit({
    kind: 'order.give',
    intersection,
    order: 'flash',
    ...district.timed(FOR_MS),
  });
  await district.pass(20_000);
  const lastedMs = () =>
    (district.firstGreenMs(intersection, givenMs + 15_000) ?? Number.NaN) - givenMs;
  return { ...district, node, intersection, lastedMs };
};

test.each([
  [1, 2],
  [2, 2],
  [2, -2],
  [3, 2],
  [3, -900],
])(
  'in a district of %i, a flash order keeps its duration if a clock jumps by %i h',
  async (size, hours) => {
    const { node, misadjust, pass, lastedMs, alarms, city } = await startFlashing(size);
    misadjust(node, hours * HOUR_MS);
    await pass(20_000);
    expect(alarms()).toContain(size === 1 ? `clockJumped ${node}` : `clockDiffers ${node}`);
    expect(alarms().filter((alarm) => alarm.startsWith('clock'))).toHaveLength(1);
    await pass(70_000);
    expect(lastedMs()).toBeGreaterThan(FOR_MS);
    expect(lastedMs()).toBeLessThan(FOR_MS + START_UP_MS);
    misadjust(node, 0);
    await pass(10_000);
    expect(alarms()).toEqual([]);
    expect(city.violations).toEqual([]);
  },
);

test.each([2, -900])(
  'a flash order ends on time if its host boots with a clock that is off by %i h',
  async (hours) => {
    const { node, misadjust, pass, cutPower, lastedMs } = await startFlashing(3);
    await cutPower([node], 30_000, () => misadjust(node, hours * HOUR_MS));
    await pass(60_000);
    expect(lastedMs()).toBeGreaterThan(FOR_MS);
    expect(lastedMs()).toBeLessThan(FOR_MS + START_UP_MS + 3_000);
  },
);

test.each([
  [1, 900],
  [2, -900],
  [3, 900],
  [3, -900],
])(
  'if all %i hosts boot with clocks that are off by %i h, a flash order continues with an alarm',
  async (size, hours) => {
    const { city, intersection, misadjust, pass, cutPower, lastedMs, alarms } =
      await startFlashing(size);
    const outageMs = 10_000;
    await cutPower(city.ids, outageMs, () => {
      for (const id of city.ids) misadjust(id, hours * HOUR_MS);
    });
    await pass(20_000);
    expect(alarms()).toContain(`orderExpiryInDoubt ${intersection}`);
    await pass(80_000);
    expect(lastedMs()).toBeGreaterThan(FOR_MS + outageMs);
    expect(lastedMs()).toBeLessThan(FOR_MS + outageMs + FOR_MS / 10 + START_UP_MS);
    expect(alarms()).toEqual([]);
  },
);

test('an order without a duration survives a boot with a clock that is ahead', async () => {
  const {
    follower,
    intersectionOf,
    submit,
    timed,
    cutPower,
    misadjust,
    pass,
    state,
    city,
    firstGreenMs,
  } = await startDistrict(3);
  const [node, intersection] = [follower(), intersectionOf(follower())];
  city.partition([[node]]);
  await submit({
    kind: 'order.give',
    intersection,
    order: 'flash',
    untilMs: timed(HOUR_MS).untilMs,
  });
  await cutPower([node], 20_000, () => misadjust(node, 2 * HOUR_MS));
  city.heal();
  const sinceMs = city.now() + 5_000;
  await pass(40_000);
  expect(state().orders).toHaveLength(1);
  expect(firstGreenMs(intersection, sinceMs)).toBeUndefined();
});

test.each([
  [3, 'continues', true],
  [1, 'stops', false],
])(
  'in a district of %i, a forced preemption %s when its host boots with a wrong clock',
  async (size, _, isActive) => {
    const {
      city,
      leader,
      intersectionOf,
      submit,
      timed,
      cutPower,
      misadjust,
      pass,
      inputs,
      state,
    } = await startDistrict(size);
    const node = leader();
    const of = `preempt:${city.district.intersections[0]?.groups[0]?.id}`;
    const order = { intersection: intersectionOf(node), order: 'input', of, on: true } as const;
    await submit({ kind: 'order.give', ...order, ...timed(HOUR_MS) });
    await cutPower([node], 5_000, () => misadjust(node, 2 * HOUR_MS));
    inputs.length = 0;
    await pass(20_000);
    expect(inputs.at(-1) ?? false).toBe(isActive);
    expect(state().orders).toHaveLength(1);
  },
);

test('a leader with a wrong clock selects the plan by the time of the other hosts', async () => {
  const base = createDistrict(3);
  const members = base.intersections.map((intersection) => ({
    node: intersection.node ?? '',
    store: '',
    intersection,
    links: [],
  }));
  const plan = (id: string, from: string, to: string) => ({
    ...buildPlan({ voters: [], members }, id),
    hours: { from, to },
  });
  const plans = [plan('day', '06:00', '22:00'), plan('night', '22:00', '06:00')];
  const { leader, misadjust, pass, state, alarms } = await startDistrict(
    { ...base, plans },
    972 * HOUR_MS,
  );
  misadjust(leader(), -12 * HOUR_MS);
  await pass(130_000);
  expect(state().plan?.id).toMatch(/^day/);
  expect(alarms()).toEqual([`clockDiffers ${leader()}`]);
});
