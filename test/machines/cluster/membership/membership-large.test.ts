/**
 * Tests membership in a large district: the announcement rate, which nodes respond to
 * announcements, and the repair of membership views that differ from the leader's.
 */
import { describe, expect, test } from 'vitest';
import { membershipMachine } from '../../../../machines/cluster/membership/membership.ts';
import {
  computeChecksum,
  computePartChecksums,
  entryOf,
  partOf,
} from '../../../../machines/cluster/membership/monitor-ring.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import { ALL_TO_ALL_MAX, VIEW_PARTS } from '../../../../protocol/cluster/membership-messages.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';
import { address, announce, inputOf, memberOf } from './membership-fixtures.ts';

type Member = ReturnType<typeof memberOf>;

/**
 * Starts a node whose membership view contains the other nodes of a cluster of size `count`. The
 * default leader is n2.
 */
const startInCluster = (count: number, leader = 'n2') => {
  const runner = memberOf();
  for (let k = 2; k <= count; k += 1) runner.send(receivedFrom(`n${k}`, announce(k)));
  runner.send({ type: 'election.elected', leader, term: 1 });
  return runner;
};

/** Creates a leader heartbeat with the checksum of the given membership view. */
const beatOf = (leader: string, view: readonly string[]) =>
  receivedFrom(leader, {
    type: 'detector.beat',
    term: 1,
    leader,
    store: leader,
    index: 0,
    commit: 0,
    view: computeChecksum(view.map((id) => entryOf(id, 1))),
  } as const);

const nodeIds = (from: number, until: number) =>
  Array.from({ length: until - from + 1 }, (_, k) => `n${from + k}`);

const viewOf = (runner: Member) => runner.snapshot.context.view.map(([peer]) => peer);
const announcements = (emitted: ReturnType<MachineRunner<never>['pass']>) =>
  sent(emitted).filter(({ message }) => message.type === 'membership.announce');

/**
 * Creates a message from the leader with one segment of its member list: the segment to which node
 * `id` belongs.
 */
const viewPart = (id: string, members: readonly string[], incarnation = 1) =>
  receivedFrom('n2', {
    type: 'membership.view',
    part: partOf(id),
    members: members
      .filter((node) => partOf(node) === partOf(id))
      .map((node) => ({ node, incarnation, store: node, ...address(Number(node.slice(1))) })),
  } satisfies Only<Message, 'membership.view'>);

describe('a joining node', () => {
  test.each([
    [31, 2],
    [32, 1],
  ])('that receives %i announcements sends %i of its own before it settles', (count, times) => {
    const runner = new MachineRunner(membershipMachine, inputOf());
    const first = runner.send({ type: 'wire.opened', ...address(1) });
    for (let k = 2; k < 2 + count; k += 1) {
      runner.send(receivedFrom(`n${k}`, announce(k, { phase: 'joining', asks: true })));
    }
    const emitted = [...first, ...runner.pass(499)];
    expect(announcements(emitted)).toHaveLength(times);
    expect(announcements(runner.pass(1))).toHaveLength(1);
  });
});

describe('as the view grows,', () => {
  test('a member announces itself less often', () => {
    const counts = [4, 16, 100].map((count) => {
      const runner = startInCluster(count);
      runner.pass(1_000);
      return announcements(runner.pass(600_000)).length;
    });
    // The node scheduled its first announcement when it knew fewer members, so that interval does
    // not reflect the final cluster size.
    expect(counts).toEqual([120, 30, 5]);
  });

  test('a node delays its response longer, so that one response serves many requests', () => {
    const runner = startInCluster(ALL_TO_ALL_MAX);
    runner.send(receivedFrom('n3', announce(3, { asks: true })));
    expect(announcements(runner.pass(50))).toHaveLength(1);
    for (let k = 2; k <= 65; k += 1)
      runner.send(receivedFrom(`m${k}`, { ...announce(k), phase: 'joining' }));
    runner.send(receivedFrom('n3', announce(3, { asks: true })));
    expect(announcements(runner.pass(150))).toHaveLength(0);
    expect(announcements(runner.pass(150))).toHaveLength(1);
  });
});

describe('in a large view', () => {
  const asks = receivedFrom('n30', announce(30, { asks: true, phase: 'joining' }));

  test('only the leader responds to a joining node', () => {
    const [ordinary, leader] = [startInCluster(20), startInCluster(20, 'n1')];
    leader.pass(1_000);
    for (const runner of [ordinary, leader]) runner.send(asks);
    expect(announcements(ordinary.pass(1_000))).toEqual([]);
    expect(announcements(leader.pass(1_000))).toMatchObject([{ to: ALL }]);
  });

  test('all nodes respond to an observer', () => {
    const runner = startInCluster(20);
    runner.send(receivedFrom('status', announce(30, { asks: true, phase: 'observer' })));
    expect(announcements(runner.pass(1_000))).toHaveLength(1);
  });

  test('a new leader announces itself, because nodes that joined earlier got no response', () => {
    const runner = startInCluster(20);
    runner.send({ type: 'election.elected', leader: 'n1', term: 2 });
    expect(announcements(runner.pass(1_000))).toHaveLength(1);
  });

  test('a node that receives its own dead notice announces itself', () => {
    const runner = startInCluster(20);
    const obituary = (peerIncarnation: number) =>
      receivedFrom('n5', {
        type: 'detector.obituary',
        peer: 'n1',
        peerIncarnation,
        reason: 'silent',
      } as const);
    runner.send(obituary(0));
    expect(announcements(runner.pass(1_000))).toEqual([]);
    runner.send(obituary(1));
    expect(announcements(runner.pass(1_000))).toHaveLength(1);
  });
});

describe('a view that differs from the leader’s', () => {
  /** Advances the clock while the leader sends heartbeats, and returns the emitted events. */
  const runWithHeartbeats = (runner: Member, view: readonly string[], ms = 2_000) => {
    const first = runner.emitted.length;
    for (let passed = 0; passed < ms; passed += 320) {
      runner.send(beatOf('n2', view));
      runner.pass(320);
    }
    return runner.emitted.slice(first).map(({ event }) => event);
  };
  const all = ['n1', ...nodeIds(3, 20)];

  test('only in that each node omits itself is treated as equal', () => {
    expect(runWithHeartbeats(startInCluster(20), all)).toEqual([]);
  });

  test('is ignored at first, and compared part by part if the difference persists', () => {
    const runner = startInCluster(20);
    runner.send(beatOf('n2', [...all, 'n21']));
    runner.pass(500);
    expect(runner.send(beatOf('n2', all))).toEqual([]);
    const emitted = runWithHeartbeats(runner, [...all, 'n21']);
    const prints = computePartChecksums(['n2', ...all].map((id) => entryOf(id, 1)));
    expect(sent(emitted)[0]).toEqual({
      to: 'n2',
      message: { type: 'membership.compare', prints, reply: address(1) },
    });
  });

  test('makes the leader send the differing parts to the reply address', () => {
    const leader = startInCluster(20, 'n1');
    const theirs = nodeIds(1, 19).map((id) => entryOf(id, 1));
    const compare = (prints: number[]) =>
      leader.send(
        receivedFrom('n7', { type: 'membership.compare', prints, reply: address(7) } as const),
      );
    const answers = sent(compare(computePartChecksums(theirs)));
    expect(answers).toMatchObject([
      { to: address(7), message: { type: 'membership.view', part: partOf('n20') } },
    ]);
    const nodes = nodeIds(1, 20).filter((id) => partOf(id) === partOf('n20'));
    expect(answers[0]?.message).toMatchObject({
      members: nodes.sort().map((node) => expect.objectContaining({ node })),
    });
    expect(sent(compare(new Array<number>(VIEW_PARTS).fill(0))).length).toBeGreaterThan(5);
    expect(compare(computePartChecksums([...theirs, entryOf('n20', 1)]))).toEqual([]);
    const prints = computePartChecksums(theirs);
    const ask = receivedFrom('n7', {
      type: 'membership.compare',
      prints,
      reply: address(7),
    } as const);
    expect(startInCluster(20).send(ask)).toEqual([]);
  });

  test('is extended with the nodes that only the leader has', () => {
    const runner = startInCluster(20);
    const emitted = runner.send(viewPart('n21', ['n1', ...nodeIds(2, 21)]));
    expect(only(emitted, 'membership.joined')).toMatchObject([
      { peer: 'n21', peerIncarnation: 1, ...address(21) },
    ]);
    expect(viewOf(runner)).toContain('n21');
    expect(runWithHeartbeats(runner, [...all, 'n21'])).toEqual([]);
  });

  test('is updated with newer incarnations, but never with older ones', () => {
    const runner = startInCluster(20);
    const newer = runner.send(viewPart('n20', nodeIds(1, 20), 2));
    expect(newer).toContainEqual(
      expect.objectContaining({ type: 'membership.left', peer: 'n20', how: 'restarted' }),
    );
    expect(newer).toContainEqual(
      expect.objectContaining({ type: 'membership.joined', peer: 'n20', peerIncarnation: 2 }),
    );
    expect(typesOf(runner.send(viewPart('n20', nodeIds(1, 20), 1)))).toEqual([]);
  });

  test('retains nodes that the leader lacks until they are known to have failed', () => {
    const runner = startInCluster(20);
    const emitted = runner.send(viewPart('n20', nodeIds(1, 19)));
    expect(only(emitted, 'membership.doubted')).toEqual([
      { type: 'membership.doubted', peer: 'n20' },
    ]);
    expect(viewOf(runner)).toContain('n20');
  });

  test('makes the node announce itself if the leader’s view lacks it', () => {
    const runner = startInCluster(20);
    runner.send(viewPart('n1', nodeIds(1, 20)));
    expect(announcements(runner.pass(1_000))).toEqual([]);
    runner.send(viewPart('n1', nodeIds(2, 20)));
    expect(announcements(runner.pass(1_000))).toHaveLength(1);
  });

  test('is repaired only from the leader’s messages', () => {
    const runner = startInCluster(20);
    expect(runner.send({ ...viewPart('n21', nodeIds(1, 21)), from: 'n5' })).toEqual([]);
    expect(runner.send(beatOf('n5', []))).toEqual([]);
  });
});
