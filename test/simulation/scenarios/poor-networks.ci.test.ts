/**
 * Tests that a district keeps a working leader on slow and half-broken networks.
 */
import { expect, test } from 'vitest';
import type { CommandOutcome } from '../../../actors/district/node/command-submitter.ts';
import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const latency = (roundTripMs: number, jitter = 0.15) => ({
  latencyMsMin: (roundTripMs / 2) * (1 - jitter),
  latencyMsMax: (roundTripMs / 2) * (1 + jitter),
});

const startDistrict = async (nodes: number, network = {}) => {
  let alarms: readonly DistrictAlarm[] = [];
  const leaders: string[] = [];
  const simulation = createSimulation({
    seed: 1,
    district: nodes,
    network,
    journal: (line) => {
      if (line.kind === 'alarm') alarms = applyAlarmChange(alarms, line, line.t);
      if (line.kind !== 'fact' || line.event.type !== 'election.elected') return;
      if (line.event.leader === line.node) leaders.push(line.node);
    },
  });
  const run = async (ms: number) => {
    await simulation.run(simulation.now() + ms);
    expect(simulation.violations).toEqual([]);
  };
  simulation.start();
  await run(10_000);
  const first = leaders.at(-1) ?? '';
  const others = simulation.ids.filter((id) => id !== first);
  /** Submits a command through a node other than the first leader. */
  const submit = async () => {
    const outcomes: CommandOutcome[] = [];
    simulation.node(others[0] ?? '').submit({ kind: 'timetable.set' }, (one) => outcomes.push(one));
    await run(21_000);
    return outcomes[0]?.outcome;
  };
  return { simulation, run, first, others, leaders, submit, alarms: () => alarms };
};

test.each([
  [3, 200, 0.15],
  [3, 300, 0],
  [5, 600, 0.15],
  [3, 1000, 0],
  [5, 1000, 0.15],
])('%i nodes replace a dead leader at a round trip of %i ms', async (nodes, ms, jitter) => {
  const { simulation, run, first, leaders, submit } = await startDistrict(nodes);
  simulation.weather(latency(ms, jitter));
  await run(5_000);
  simulation.kill(first, { silent: true });
  await run(25_000);
  const elections = leaders.length;
  expect(await submit()).toBe('committed');
  expect(leaders).toHaveLength(elections);
});

test('a new district forms at a round trip of 1 s', async () => {
  const { run, submit, alarms } = await startDistrict(3, latency(1000));
  await run(30_000);
  expect(await submit()).toBe('committed');
  expect(alarms()).toEqual([]);
});

test.each([
  ['incoming', 'tcp', ['leaderStalled', 'leaderUnreachable'], ['n2>n1', 'n1>n3', 'n3>n1']],
  ['outgoing', 'tcp', ['leaderStalled', 'leaderUnreachable'], ['n2>n1', 'n1>n3', 'n3>n1']],
  ['incoming', 'udp', ['leaderless'], ['n1>n2', 'n1>n3']],
  ['outgoing', 'udp', [], ['n2>n1', 'n3>n1']],
] as const)(
  'a leader without %s %s gives way for good',
  async (direction, protocol, kinds, links) => {
    const { simulation, run, first, others, leaders, submit, alarms } = await startDistrict(3);
    for (const other of others) {
      if (direction === 'incoming') simulation.network.block(other, first, protocol);
      else simulation.network.block(first, other, protocol);
    }
    await run(15_000);
    expect(await submit()).toBe('committed');
    expect(leaders).toEqual([first, expect.toBeOneOf(others)]);
    const rest = alarms().filter(({ alarm }) => alarm !== 'nodeUnreachable');
    expect(rest.map(({ alarm, about, node }) => [alarm, about ?? node])).toEqual(
      kinds.map((kind) => [kind, first]),
    );
    const broken = alarms().filter(({ alarm }) => alarm === 'nodeUnreachable');
    expect(broken.map(({ node, about }) => `${node}>${about}`).sort()).toEqual([...links].sort());
    simulation.heal();
    await run(10_000);
    expect(alarms()).toEqual([]);
  },
);

test.each(['incoming', 'outgoing'])(
  'a leader whose firewall rejects %s TCP gives way, and a lasting alarm names it',
  async (direction) => {
    const { simulation, run, first, others, submit, alarms } = await startDistrict(3);
    for (const other of others) {
      if (direction === 'incoming') simulation.network.reject(other, first);
      else simulation.network.reject(first, other);
    }
    // The followers check their paths every 20 s.
    await run(45_000);
    const raised = alarms();
    expect(raised).toContainEqual(
      expect.objectContaining({ alarm: 'nodeUnreachable', about: first }),
    );
    expect(await submit()).toBe('committed');
    expect(alarms()).toEqual(raised);
    simulation.heal();
    await run(10_000);
    expect(alarms()).toEqual([]);
  },
);

test('a follower that TCP does not reach is named with its host, and the leader stays', async () => {
  const { simulation, run, first, others, leaders, alarms } = await startDistrict(3);
  const [about = ''] = others;
  simulation.network.block(first, about, 'tcp');
  await run(15_000);
  const reason = expect.stringContaining(`10.0.0.${simulation.ids.indexOf(about)}`);
  expect(alarms()).toMatchObject([
    { alarm: 'nodeUnreachable', about, reason },
    { alarm: 'leaderUnreachable', about },
  ]);
  expect(leaders).toEqual([first]);
});

test('a leader whose disk hangs gives way', async () => {
  const { simulation, first, leaders, submit } = await startDistrict(3);
  simulation.slow(first, 1e6);
  for (const _ of [1, 2, 3, 4]) expect(await submit()).toBe('committed');
  expect(leaders.at(-1)).not.toBe(first);
});
