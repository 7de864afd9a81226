/** Tests what a subscriber of the live feed receives, and that the feed is idle without one. */
import { describe, expect, test, vi } from 'vitest';
import {
  FEED_MACHINES,
  type FeedRecord,
  LiveFeed,
} from '../../../actors/district/observability/live-feed.ts';
import { PRINCIPAL_MACHINES } from '../../../actors/district/observability/principal-machines.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { TestDistrict } from '../test-district.ts';
import type { InspectorMessage } from './inspected-district.ts';

const startNode = async (town: TestDistrict, id: string) => {
  const { clock, district } = town;
  const options = { district: district.name, node: id, intersection: `x-${id}` };
  const feed = new LiveFeed({ ...options, clock, wall: clock.now });
  const subscribe = () => {
    const records: FeedRecord[] = [];
    const end = feed.subscribe((batch) => records.push(...batch.map((text) => JSON.parse(text))));
    return { records, end };
  };
  return { ...(await town.open(id, { feed })), feed, subscribe };
};

const startDistrict = async () => {
  const town = new TestDistrict(3);
  const nodes = [];
  for (const id of ['n1', 'n2', 'n3']) nodes.push(await startNode(town, id));
  await town.advance(10_000);
  const leader = nodes.find(({ node }) => node.getSnapshot('election')?.value === 'leader');
  const follower = nodes.find((one) => one !== leader);
  if (!leader || !follower) throw new Error('no leader was elected');
  return { town, leader, follower };
};

const linesOf = (records: readonly FeedRecord[]): JournalLine[] =>
  records.flatMap((record) => (record.kind === 'journal' ? [record.line] : []));
const messagesOf = (records: readonly FeedRecord[], machine?: string) =>
  records.flatMap((record) =>
    record.kind === 'inspection' && record.machine === (machine ?? record.machine)
      ? [record.message as InspectorMessage]
      : [],
  );
const listChanges = (values: readonly unknown[]): string[] =>
  values.map((value) => JSON.stringify(value)).filter((text, k, all) => text !== all[k - 1]);
const listStates = (records: readonly FeedRecord[], machine: string): string[] =>
  listChanges(
    messagesOf(records, machine).flatMap((message) =>
      message.type === '@xstate.snapshot' ? [Object(message.snapshot).value] : [],
    ),
  );

describe('a subscriber that joins before the leader fails', async () => {
  const { town, leader, follower } = await startDistrict();
  const before = follower.lines.length;
  const { records } = follower.subscribe();
  await town.advance(100);
  const opening = [...records];
  leader.node.kill();
  town.network.crash(leader.id);
  await town.advance(30_000);
  follower.feed.flush();

  test('first receives the machines, the principal ones before the others', () => {
    const names = messagesOf(opening).flatMap((one) => ('name' in one ? [one.name] : []));
    expect(names).toHaveLength(FEED_MACHINES.length + 2);
    expect(names).toContain(`${follower.id} peer:${leader.id}`);
    expect(names.slice(1, 6)).toEqual(PRINCIPAL_MACHINES.map((one) => `★ ${follower.id} ${one}`));
  });

  test('first receives the states, the peers and the lamps as journal lines', () => {
    const lines = linesOf(opening);
    const election = { kind: 'state', machine: 'election', value: { follower: 'following' } };
    expect(lines).toContainEqual(expect.objectContaining(election));
    expect(lines.filter(({ kind }) => kind === 'lamps')).not.toEqual([]);
    const joined = lines.filter(
      (one) => one.kind === 'fact' && one.event.type === 'membership.joined',
    );
    expect(joined).toHaveLength(2);
  });

  test.each(FEED_MACHINES)('receives every state change of %s', (machine) => {
    const valuesIn = (lines: readonly JournalLine[]) =>
      lines.flatMap((line) =>
        line.kind === 'state' && line.machine === machine ? [line.value] : [],
      );
    const first = valuesIn(follower.lines.slice(0, before)).at(-1);
    const expected = listChanges([first, ...valuesIn(follower.lines.slice(before))]);
    expect(listStates(records, machine)).toEqual(expected);
    expect(listChanges(valuesIn(linesOf(records)))).toEqual(expected);
  });

  test("receives 'failed' as the last state of the leader's statechart", () => {
    expect(listStates(records, `peer:${leader.id}`).at(-1)).toBe('"failed"');
  });

  test('receives the failure as an event of the detector, but not its heartbeats', () => {
    const types = messagesOf(records, 'detector').flatMap((one) =>
      one.type === '@xstate.event' ? [one.event.type] : [],
    );
    expect(types).toContain('detector.failed');
    expect(types).not.toContain('detector.beat');
    expect(messagesOf(records.slice(opening.length)).length / 30).toBeLessThan(10);
  });
});

test('a subscriber follows a silent peer through its statechart, and after its return', async () => {
  const { town, leader, follower } = await startDistrict();
  const { records } = leader.subscribe();
  town.network.isolate(follower.id);
  await town.advance(5_000);
  town.network.heal();
  await town.advance(15_000);
  const machine = `peer:${follower.id}`;
  const monitored = (status: string, probe: string) => ({ monitored: { status, probe } });
  const expected = listChanges([
    monitored('trusted', 'none'),
    monitored('suspected', 'none'),
    monitored('suspected', 'direct'),
    monitored('suspected', 'indirect'),
    'failed',
    monitored('trusted', 'none'),
  ]);
  expect(listStates(records, machine)).toEqual(expected);
  const values = linesOf(records).flatMap((line) =>
    line.kind === 'state' && line.machine === machine ? [line.value] : [],
  );
  expect(listChanges(values)).toEqual(expected);
});

test('a subscriber receives a suspicion that began before it joined', async () => {
  const { town, leader, follower } = await startDistrict();
  town.network.isolate(follower.id);
  const suspects = () =>
    leader.lines.some((one) => one.kind === 'fact' && one.event.type === 'detector.suspected');
  for (let k = 0; k < 30 && !suspects(); k += 1) await town.advance(100);
  const { records } = leader.subscribe();
  leader.feed.flush();
  expect(linesOf(records).map((line) => line.kind === 'fact' && line.event)).toContainEqual(
    expect.objectContaining({ type: 'detector.suspected', peer: follower.id }),
  );
});

test('after the last subscriber has left, the feed does no work', async () => {
  const town = new TestDistrict(1);
  const wall = vi.fn(town.clock.now);
  const options = { district: 'd', node: 'n1', intersection: 'x1', clock: town.clock, wall };
  const feed = new LiveFeed(options);
  await town.open('n1', { feed });
  const send = vi.fn();
  feed.subscribe(send)();
  wall.mockClear();
  await town.advance(10_000);
  expect([wall.mock.calls, send.mock.calls]).toEqual([[], []]);
});

test('a subscriber follows the node into its next incarnation', async () => {
  const town = new TestDistrict(1);
  const { node, feed, subscribe } = await startNode(town, 'n1');
  const { records } = subscribe();
  await town.advance(10_000);
  node.kill();
  town.network.crash('n1');
  await town.open('n1', { feed, incarnation: 2 });
  await town.advance(15_000);
  expect(listStates(records, 'election').filter((state) => state === '"leader"')).toHaveLength(2);
});
