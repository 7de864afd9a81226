/** Tests `order --all`, `retire` and `history` with limited keys and a stopped node, on real processes. */

import { afterAll, expect, test } from 'vitest';
import { listOperatorEntries } from '../operator-entries.ts';
import { crossroads } from './crossroads.ts';
import { startDistrict } from './district.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start(...args);
  const code = await process.ended(80_000);
  return { code, stderr: process.stderr, json: () => JSON.parse(process.stdout) };
};

test('--all is refused or committed as a whole, waits for a stopped node, and is recorded', async () => {
  const limit = ['key', 'limit', 'town.operator.key'];
  await greenwave('key', 'town.key');
  await greenwave(...limit, 'x1.key', '--commands', 'order', '--intersection', 'x1');
  await greenwave(...limit, 'crew.key', '--commands', 'order', '--name', 'night shift');
  const district = crossroads(3, discoveryPort(41), 'ordered');
  const run = await startDistrict(sandbox, district, () => ['--key-file', 'town.key']);
  const operate = (key: string, ...args: string[]) =>
    greenwave(...args, run.file, '--key-file', key, '--json');

  const refused = await operate('x1.key', 'order', '--all', 'flash');
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('for x2') });

  const stopped = run.leader === 'n3' ? 'n2' : 'n3';
  const absent = stopped.replace('n', 'x');
  // On a busy host, two nodes may have founded the cluster, which then tolerates no failure.
  await run.nodes.get(run.leader)?.fact('replica.configured', ({ voters }) => voters.length === 3);
  run.nodes.get(stopped)?.signal('SIGTERM');
  await run.nodes.get(run.leader)?.fact('membership.left', ({ peer }) => peer === stopped);
  const dark = await operate('crew.key', 'order', '--all', 'dark', '--for', '1h', '--by', 'ann');
  expect(dark.code, dark.stderr).toBe(1);
  const results: { intersection: string; outcome: string }[] = dark.json().orders;
  expect(results.map(({ intersection, outcome }) => [intersection, outcome])).toEqual(
    ['x1', 'x2', 'x3'].map((id) => [id, id === absent ? 'pending' : 'done']),
  );
  expect(results).toContainEqual(expect.objectContaining({ reason: 'absent' }));
  expect(dark.json().obstacles).toMatchObject([{ kind: 'nodeLost', intersection: absent }]);
  const { orders, groups, warnings } = (await operate('town.key', 'status', '--for', '3')).json();
  expect(orders).toContainEqual(expect.objectContaining({ intersection: absent, isPending: true }));
  expect(groups).toMatchObject([{ failuresTolerated: 0, stopped: [stopped], outdated: [] }]);
  expect(warnings).toEqual([expect.stringContaining(`no further failure. Start ${stopped}`)]);

  const returned = run.start(stopped);
  await returned.fact('orders.changed');
  await run.lamps.until(`${absent} to go dark`, () => {
    const last = run.lamps.lines.findLast(
      (line) => line.kind === 'lamps' && line.intersection === absent,
    );
    return last?.kind === 'lamps' && Object.values(last.lamps).every((lamp) => lamp === 'dark');
  });
  expect(returned.findFact('phases.changed')).toBeUndefined();

  const { endedAlarms } = (await operate('town.key', 'history', '--intersection', absent)).json();
  expect(endedAlarms).toMatchObject({ silentNodes: [], partialNodes: [] });
  expect(endedAlarms.alarms).toContainEqual(
    expect.objectContaining({ alarm: 'nodeLost', about: stopped }),
  );

  for (const key of ['town.key', 'crew.key'])
    expect((await operate(key, 'retire', absent)).code).toBe(2);
  const retired = await operate('town.operator.key', 'retire', absent, '--by', 'bob');
  expect(retired.json()).toMatchObject({
    outcome: 'done',
    nodes: [stopped],
    endedOrders: [{ order: 'dark' }],
  });
  expect(listOperatorEntries((await operate('town.key', 'history')).json().history)).toMatchObject([
    { text: 'x1, x2, x3: override set: dark for 1 h', by: { key: 'night shift', user: 'ann' } },
    { text: `retires ${absent}`, by: { key: 'operator', user: 'bob' } },
  ]);

  // People who share a login are told apart by their keys.
  const id = run.leader.replace('n', 'x');
  const renew = async (key: string) =>
    (await operate(key, 'order', id, 'dark', '--for', '1h', '--by', 'ann')).json().orders;
  expect(await renew('crew.key')).toMatchObject([{ replaced: [{ order: 'dark' }] }]);
  expect(await renew('town.operator.key')).toMatchObject([{ suspended: [{ order: 'dark' }] }]);
});
