/** Tests that a command's outcome is true, and that orders reach nodes that were absent. */

import { expect, test } from 'vitest';
import { ORDER_CHECK_MS } from '../../../machines/district/description/startup-setup.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { listOperatorEntries } from '../../operator-entries.ts';
import { startDistrict } from './order-district.ts';

test('a command that times out while the disks stall has an unknown outcome, and is committed once', async () => {
  const { city, leader, intersectionOf, submit, pass, state } = await startDistrict(3);
  const followers = city.ids.filter((id) => id !== leader());
  for (const id of followers) city.slow(id, 80_000);
  const dark = {
    kind: 'order.give',
    intersection: intersectionOf(leader()),
    order: 'dark',
  } as const;
  expect(await submit({ ...dark, by: { user: 'ann' } })).toEqual({ outcome: 'unknown' });
  for (const id of followers) city.slow(id, 1);
  await pass(90_000);
  expect(state().orders).toMatchObject([{ order: 'dark' }]);
  expect(listOperatorEntries(state().history)).toHaveLength(1);
});

test('a command is refused if no leader was ever known to send it to', async () => {
  const { city, follower, intersectionOf, submit, pass, cutPower } = await startDistrict(3);
  const node = follower();
  city.partition([[node]]);
  await cutPower([node], 1_000);
  await pass(3_000);
  expect(
    await submit({ kind: 'order.give', intersection: intersectionOf(node), order: 'dark' }, node),
  ).toEqual({
    outcome: 'refused',
    problems: [expect.stringMatching(/check the network.*: no leader is known$/)],
  });
});

test('an order that is invalid at one intersection takes effect at none', async () => {
  const { leader, intersectionOf, submit, state } = await startDistrict(2);
  const intersection = intersectionOf(leader());
  const outcome = await submit({
    kind: 'order.give',
    intersection,
    alsoAt: ['nowhere'],
    order: 'dark',
  });
  expect(outcome).toMatchObject({ outcome: 'refused' });
  expect(state().orders).toBeUndefined();
});

test('a timetable that names an unknown plan is refused', async () => {
  const { submit } = await startDistrict(1);
  const tables = [{ number: 1, switches: [{ minute: 0, plan: 'rush' }] }];
  expect(
    await submit({ kind: 'timetable.set', timetable: { week: Array(7).fill(1), tables } }),
  ).toMatchObject({
    outcome: 'refused',
    problems: [expect.stringContaining('unknown plan rush')],
  });
});

const stopFollower = async () => {
  const district = await startDistrict(3);
  const node = district.follower();
  district.city.stop(node);
  await district.pass(40_000);
  expect(district.state().members).toHaveLength(3);
  const dark = {
    kind: 'order.give',
    intersection: district.intersectionOf(node),
    order: 'dark',
    allowsAbsent: true,
  } as const;
  return { ...district, node, dark };
};

test.each([false, true])(
  'a returning node shows no green under an order that it missed (disk wiped: %s)',
  async (wipe) => {
    const { city, node, dark, submit, pass, firstGreenMs } = await stopFollower();
    await submit(dark);
    const sinceMs = city.now();
    // The node's announcements are answered at once, but the leader's log arrives slowly.
    for (const other of city.ids) if (other !== node) city.delay(other, node, wipe ? 300 : 1_500);
    city.restart(node, { wipe });
    await pass(30_000);
    expect(firstGreenMs(dark.intersection, sinceMs)).toBeUndefined();
  },
);

test('a returning node that finds nobody starts its lamps after the stated time', async () => {
  const { city, node, dark, pass, firstGreenMs } = await stopFollower();
  city.partition([[node]]);
  const sinceMs = city.now();
  city.restart(node);
  await pass(20_000);
  const waitedMs = (firstGreenMs(dark.intersection, sinceMs) ?? Number.NaN) - sinceMs;
  expect(waitedMs).toBeGreaterThan(ORDER_CHECK_MS);
  expect(waitedMs).toBeLessThan(ORDER_CHECK_MS + 8_000);
});

test.each([false, true])(
  'a pending order expires at its original end (the node returns: %s)',
  async (returns) => {
    const { city, node, dark, submit, timed, pass, state } = await stopFollower();
    await submit({ ...dark, ...timed(60_000) });
    await pass(40_000);
    if (returns) city.restart(node);
    await pass(19_000);
    expect(state().orders).toHaveLength(1);
    await pass(5_000);
    expect(state().orders).toBeUndefined();
  },
);

test('an order that suspends another gives way to it on expiry, even in a partition', async () => {
  const { city, follower, intersectionOf, submit, timed, pass, state, firstGreenMs } =
    await startDistrict(3);
  const [node, intersection] = [follower(), intersectionOf(follower())];
  await submit({ kind: 'order.give', intersection, order: 'dark' });
  await pass(15_000);
  const sinceMs = city.now();
  await submit({
    kind: 'order.give',
    intersection,
    order: 'flash',
    suspends: true,
    ...timed(20_000),
  });
  await pass(1_000);
  city.partition([[node]]);
  await pass(40_000);
  expect(state().orders?.map(({ order }) => order)).toEqual(['dark']);
  expect(firstGreenMs(intersection, sinceMs)).toBeUndefined();
});

test('the history records the author, ignores a key that the client claims, and survives a power cut', async () => {
  const { city, follower, intersectionOf, submit, cutPower, pass, state } = await startDistrict(3);
  const [node, intersection] = [follower(), intersectionOf(follower())];
  await submit(
    {
      kind: 'order.give',
      intersection,
      order: 'fixed',
      by: { user: 'ann\u001b[2J', key: 'operator', reason: 'works' },
    },
    node,
  );
  await submit(buildAcknowledgementRecord('n9', { user: 'bob', via: 'rsmp' }), node);
  await cutPower(city.ids, 1_000);
  await pass(10_000);
  const atMs = expect.any(Number);
  expect(listOperatorEntries(state().history)).toMatchObject([
    {
      kind: 'order.give',
      text: `${intersection}: override set: fixed-time control`,
      by: { user: 'ann [2J', atMs, reason: 'works' },
    },
    {
      kind: 'alarm.acknowledge',
      text: 'alarms of n9 acknowledged',
      by: { user: 'bob', via: 'rsmp', atMs },
    },
  ]);
  expect(JSON.stringify(state().history)).not.toContain('"key"');
  expect(state().history?.[0]).toMatchObject({ isAutomatic: true, by: { atMs } });
});
