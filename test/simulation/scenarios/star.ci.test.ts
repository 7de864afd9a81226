/**
 * Tests failure detection without multicast, where a follower exchanges heartbeats only with its
 * leader: what it saves, and that every fault is still found in time.
 */
import { expect, test } from 'vitest';
import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

const { heartbeatTimeoutMs, leaderSilenceMs } = lan();
const OBSERVER = 'watch';

/** Starts five nodes and an observer. `lines` begins once they are at rest. */
const startDistrict = async (seed = 1) => {
  const lines: JournalLine[] = [];
  const simulation = createSimulation({
    seed,
    district: 5,
    seedPeers: true,
    journal: (line) => lines.push(line),
  });
  simulation.start();
  await simulation.runFor(8_000);
  const observer = simulation.startObserver(OBSERVER);
  await simulation.runFor(7_000);
  lines.length = 0;
  const leader = leaderOf(simulation) ?? '';
  const followers = simulation.ids.filter((id) => id !== leader);
  // An observer has no journal.
  const observed: BusEvent[] = [];
  observer.onEvent = (event) => observed.push(event as BusEvent);
  const listFacts = (type: string) =>
    [...lines.flatMap((line) => (line.kind === 'fact' ? line.event : [])), ...observed].filter(
      (event) => event.type === type,
    );
  /** Lists the processes that have the node in their view. */
  const listKnowing = (peer: string) =>
    [...simulation.running().map((id) => simulation.node(id)), observer]
      .filter(({ getSnapshot }) =>
        getSnapshot('membership')?.context.view.some(([id]) => id === peer),
      )
      .map(({ id }) => id);
  const listAlarms = () =>
    lines.reduce<readonly DistrictAlarm[]>(
      (alarms, line) => (line.kind === 'alarm' ? applyAlarmChange(alarms, line, line.t) : alarms),
      [],
    );
  return { simulation, lines, observed, leader, followers, listFacts, listKnowing, listAlarms };
};

test('at rest, only the leader receives the heartbeats of a follower, and nobody is suspected', async () => {
  const { simulation, lines, observed, leader, followers, listFacts, listAlarms } =
    await startDistrict();
  await simulation.runFor(40_000);
  const countBeats = (from: string, to: string) =>
    lines.filter(
      (line) =>
        line.kind === 'heard' &&
        line.type === 'detector.beat' &&
        line.peer === from &&
        line.node === to,
    ).length;
  const [first = '', second = ''] = followers;
  expect([countBeats(first, leader), countBeats(leader, first)]).toEqual([125, 125]);
  // Two voters check their path every 20 s.
  expect(countBeats(first, second)).toBe(2);
  const senders = observed.flatMap((event) => (event.type === 'detector.beat' ? event.from : []));
  expect(senders).toEqual(Array(125).fill(leader));
  expect([...listFacts('detector.suspected'), ...listAlarms()]).toEqual([]);
});

test.each([1, 2, 3])('a silent follower is known to all within 3 s (seed %i)', async (seed) => {
  const { simulation, followers, listKnowing } = await startDistrict(seed);
  const [silent = ''] = followers;
  expect(listKnowing(silent)).toHaveLength(5);
  simulation.kill(silent, { silent: true });
  await simulation.runFor(heartbeatTimeoutMs);
  expect(listKnowing(silent)).toEqual([]);
});

test.each([1, 2, 3])(
  'a silent leader is known to all within 3 s, and a follower that fails with it within 4.2 s (seed %i)',
  async (seed) => {
    const { simulation, leader, followers, listKnowing, listFacts } = await startDistrict(seed);
    const [silent = ''] = followers;
    for (const id of [leader, silent]) simulation.kill(id, { silent: true });
    await simulation.runFor(heartbeatTimeoutMs);
    expect(listKnowing(leader)).toEqual([]);
    await simulation.runFor(leaderSilenceMs);
    expect(listKnowing(silent)).toEqual([]);
    await simulation.runFor(10_000);
    // Each of three nodes and the observer has removed these two, and no other.
    expect(listFacts('membership.left')).toHaveLength(8);
  },
);

test('a killed leader leaves every view, although its successor knew before the election', async () => {
  const { simulation, leader, listKnowing } = await startDistrict();
  simulation.kill(leader);
  await simulation.runFor(heartbeatTimeoutMs);
  expect(listKnowing(leader)).toEqual([]);
});

test('a lost dead notice is repeated', async () => {
  const { simulation, leader, followers, listKnowing } = await startDistrict();
  const [killed = ''] = followers;
  simulation.block(leader, OBSERVER, 'udp');
  simulation.kill(killed);
  await simulation.runFor(20);
  expect(listKnowing(killed)).toEqual([OBSERVER]);
  simulation.unblock(leader, OBSERVER, 'udp');
  await simulation.runFor(lan().beatMs);
  expect(listKnowing(killed)).toEqual([]);
});

test("an observer that misses both notices repairs its view from the leader's", async () => {
  const { simulation, leader, followers, listKnowing } = await startDistrict();
  const [killed = ''] = followers;
  simulation.block(leader, OBSERVER, 'udp');
  simulation.kill(killed);
  await simulation.runFor(400);
  simulation.unblock(leader, OBSERVER, 'udp');
  await simulation.runFor(2_000);
  expect(listKnowing(killed)).toEqual([OBSERVER]);
  await simulation.runFor(8_000);
  expect(listKnowing(killed)).toEqual([]);
});

test('an observer that is cut off for 2 s loses no node', async () => {
  const { simulation, listFacts } = await startDistrict();
  simulation.network.isolate(OBSERVER);
  await simulation.runFor(2_000);
  simulation.network.heal();
  await simulation.runFor(10_000);
  expect(listFacts('detector.suspected').length).toBeGreaterThan(1);
  expect(listFacts('detector.cleared')).toHaveLength(listFacts('detector.suspected').length);
  expect(listFacts('membership.left')).toEqual([]);
});

test('an observer that cannot reach the leader keeps the followers, and notices when one fails', async () => {
  const { simulation, observed, leader, followers, listFacts, listKnowing } = await startDistrict();
  const [silent = ''] = followers;
  simulation.cut(leader, OBSERVER);
  simulation.cut(OBSERVER, leader);
  await simulation.runFor(15_000);
  expect(listFacts('membership.left')).toMatchObject([{ peer: leader }]);
  simulation.kill(silent, { silent: true });
  await simulation.runFor(heartbeatTimeoutMs);
  expect(listKnowing(silent)).toEqual([]);
  simulation.heal();
  await simulation.runFor(5_000);
  observed.length = 0;
  await simulation.runFor(2_000);
  const senders = observed.flatMap((event) => (event.type === 'detector.beat' ? event.from : []));
  expect(new Set(senders)).toEqual(new Set([leader]));
});

test('a follower that only the leader cannot reach stays a member, and hears the others', async () => {
  const { simulation, leader, followers, listFacts } = await startDistrict();
  const [apart = ''] = followers;
  simulation.cut(leader, apart);
  simulation.cut(apart, leader);
  await simulation.runFor(20_000);
  expect(listFacts('membership.left')).toEqual([]);
  expect(leaderOf(simulation)).toBe(leader);
  const suspects = listFacts('detector.suspected').map((event) => 'peer' in event && event.peer);
  expect(new Set(suspects)).toEqual(new Set([leader, apart]));
});

test.each([
  ['udp', /its UDP heartbeats do not reach/],
  ['tcp', /but TCP between .* fails/],
] as const)('a path between two followers that drops %s is reported', async (protocol, reason) => {
  const { simulation, followers, listAlarms } = await startDistrict();
  const [from = '', to = ''] = followers;
  simulation.block(from, to, protocol);
  await simulation.runFor(30_000);
  const alarms = listAlarms();
  expect(alarms.length).toBeGreaterThan(0);
  for (const alarm of alarms) {
    expect([alarm.node, alarm.about].sort()).toEqual([from, to].sort());
    expect(alarm.reason).toMatch(reason);
  }
  simulation.unblock(from, to, protocol);
  await simulation.runFor(10_000);
  expect(listAlarms()).toEqual([]);
});

test('a partition heals within 2 s', async () => {
  const { simulation, leader, followers, listKnowing } = await startDistrict();
  simulation.partition([[leader, ...followers.slice(0, 1)]]);
  await simulation.runFor(60_000);
  simulation.heal();
  await simulation.runFor(2_000);
  for (const id of simulation.ids) expect(listKnowing(id)).toHaveLength(5);
});
