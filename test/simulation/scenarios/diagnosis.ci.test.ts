/** Tests that the alarms of a district name the part that has failed, and follow it. */
import { expect, test } from 'vitest';
import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const createDistrict = () => {
  let alarms: readonly DistrictAlarm[] = [];
  const raised: string[] = [];
  let leader = '';
  const simulation = createSimulation({
    seed: 1,
    district: 3,
    journal: (line) => {
      if (line.kind === 'alarm') alarms = applyAlarmChange(alarms, line, line.t);
      if (line.kind === 'alarm' && line.standing === 'raised') raised.push(line.alarm);
      if (line.kind === 'fact' && line.event.type === 'election.elected')
        leader = String(line.event.leader);
    },
  });
  const { ids, network } = simulation;
  return {
    simulation,
    raised,
    leader: () => leader,
    run: (ms: number) => simulation.run(simulation.now() + ms),
    list: (kind?: string) => alarms.filter(({ alarm }) => alarm === (kind ?? alarm)),
    addressOf: (id: string) => `${id} at 10.0.0.${ids.indexOf(id)}:6000`,
    blockInput: (protocol: 'tcp' | 'udp', targets: readonly string[] = ids) => {
      for (const to of targets)
        for (const from of ids) if (from !== to) network.block(from, to, protocol);
    },
  };
};

const startDistrict = async () => {
  const district = createDistrict();
  district.simulation.start();
  await district.run(15_000);
  return district;
};

test('a start and a failover blame neither the network nor the process', async () => {
  const { simulation, run, leader, raised } = await startDistrict();
  simulation.kill(leader());
  await run(40_000);
  expect(new Set(raised)).toEqual(new Set(['leaderless', 'nodeLost']));
});

test.each([
  ['udp', /^no UDP datagrams arrive from \w+ at [\d.]+:6000 and .* multicast/],
  ['tcp', /^datagrams arrive from \w+ at [\d.]+:6000 and .* pass TCP/],
] as const)(
  'without any %s, leaderless names the voters and the protocol',
  async (protocol, text) => {
    const { simulation, run, list, blockInput } = await startDistrict();
    blockInput(protocol);
    await run(35_000);
    expect(list('leaderless').map(({ reason }) => reason)).toEqual(
      Array(3).fill(expect.stringMatching(text)),
    );
    simulation.heal();
    await run(15_000);
    expect(list()).toEqual([]);
  },
);

test('the reason of leaderless follows its cause, and only a new cause is journaled', async () => {
  const { simulation, run, list, raised, blockInput } = await startDistrict();
  const [node = '', ...others] = simulation.ids;
  const find = () => list('leaderless').find((alarm) => alarm.node === node);
  blockInput('udp');
  await run(25_000);
  const before = find();
  const countRaised = () => raised.filter((alarm) => alarm === 'leaderless').length;
  const count = countRaised();
  await run(30_000);
  expect(countRaised()).toBe(count);
  for (const id of others) simulation.kill(id, { silent: true });
  await run(15_000);
  const reason = expect.stringContaining(
    `no contact with ${others.join(' and ')}: check the network`,
  );
  expect(before?.cause).toBe('datagramsMissing');
  const causeDigest = expect.any(String);
  expect(find()).toEqual({ ...before, reason, cause: 'majorityMissing', causeDigest });
  for (const lost of list('nodeLost')) expect(lost.reason).toContain('check the network');
});

test('a node that starts behind a firewall is named by the nodes that hear it', async () => {
  const { simulation, run, list, addressOf, blockInput } = createDistrict();
  const [about = '', ...others] = simulation.ids;
  for (const protocol of ['tcp', 'udp'] as const) blockInput(protocol, [about]);
  simulation.start();
  await run(30_000);
  const reason = expect.stringMatching(`^${addressOf(about)} is heard, .* firewalls`);
  expect(list('nodeOutsideCluster').toSorted((a, b) => a.node.localeCompare(b.node))).toMatchObject(
    others.map((node) => ({ node, about, reason })),
  );
  simulation.heal();
  await run(15_000);
  expect(list()).toEqual([]);
});

test('nodes that start without TCP name each other', async () => {
  const { simulation, run, list, blockInput } = createDistrict();
  blockInput('tcp');
  simulation.start();
  await run(35_000);
  const reason = expect.stringMatching(/ at [\d.]+:6000.* TCP/);
  expect(list('leaderless')).toMatchObject(Array(3).fill({ reason }));
});

test.each([1_500, 3_000, 60_000])('a leader that is paused for %i ms says so', async (ms) => {
  const { simulation, run, list, leader } = await startDistrict();
  const node = leader();
  simulation.stall(node, ms);
  await run(ms + 3_000);
  expect(list('processPaused')).toMatchObject([
    { node, reason: expect.stringContaining('event loop') },
  ]);
  await run(25_000);
  expect(list()).toEqual([]);
});

test('a failed link between two followers is named before and after it matters', async () => {
  const { simulation, run, list, leader } = await startDistrict();
  const first = leader();
  const [about = '', node = ''] = simulation.ids.filter((id) => id !== first);
  const cut = () => {
    for (const protocol of ['tcp', 'udp'] as const) simulation.network.block(about, node, protocol);
  };
  cut();
  await run(20_000);
  expect(list().toSorted((a, b) => a.node.localeCompare(b.node))).toMatchObject([
    { alarm: 'nodeUnreachable', node: about, about: node },
    { alarm: 'nodeUnreachable', node, about },
  ]);
  simulation.heal();
  await run(2_000);
  expect(list()).toEqual([]);
  cut();
  simulation.kill(first);
  await run(15_000);
  expect(list('leaderless')).toMatchObject(
    Array(2).fill({ reason: expect.stringContaining(first) }),
  );
});

test('a leader that is cut off, or keeps the leadership, reports no pause', async () => {
  const { simulation, run, raised, leader, blockInput } = await startDistrict();
  simulation.stall(leader(), 300);
  await run(10_000);
  blockInput('udp', [leader()]);
  blockInput('tcp', [leader()]);
  await run(10_000);
  expect(raised).toContain('leaderless');
  expect(raised).not.toContain('processPaused');
});
