/**
 * Tests the failure detector in a large cluster: which nodes exchange heartbeats, which nodes
 * report a failure, and which nodes accept the report (SWIM, DSN 2002, sections 3.1 and 4.1).
 */
import { describe, expect, test } from 'vitest';
import { detectorMachine } from '../../../../machines/cluster/membership/detector.ts';
import {
  entryOf,
  monitoredBy,
  monitorsOf,
  type Ring,
  withEntry,
} from '../../../../machines/cluster/membership/monitor-ring.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';

const timing = lan();
const { beatMs, heartbeatTimeoutMs } = timing;
const ids = Array.from({ length: 40 }, (_, k) => `n${k + 1}`);
const others = ids.filter((id) => id !== 'n1');
const ring = ids.reduce<Ring>((so, id) => withEntry(so, entryOf(id, 1)), []);
const monitors = monitorsOf(ring, 'n1');
const watched = monitoredBy(ring, 'n1');
const [victim = ''] = watched;
const nonNeighbour = others.find((id) => !watched.includes(id) && !monitors.includes(id)) ?? '';
const pulse = { type: 'detector.pulse' } as const;

const joined = (peer: string) =>
  ({
    type: 'membership.joined',
    peer,
    peerIncarnation: 1,
    store: peer,
    host: '10.0.0.1',
    port: 6000,
  }) as const;

/**
 * Starts node n1 in a cluster of 40 nodes. By default, the leader is not a neighbour of n1 in the
 * heartbeat ring.
 */
const district = ({ leader = nonNeighbour, votes = false } = {}) => {
  const runner = new MachineRunner(
    detectorMachine,
    { id: 'n1', store: 's1', timing },
    { nowMs: 10_000 },
  );
  for (const peer of others) runner.send(joined(peer));
  if (votes) {
    const voters = [{ node: 'n1', store: 's1' }];
    runner.send({ type: 'replica.configured', voters, index: 1 });
  }
  runner.send({ type: 'genesis.formed', group: 'g' });
  runner.send({ type: 'election.elected', leader, term: 1 });
  return runner;
};
type Detector = ReturnType<typeof district>;

const leaderBeat = (from: string) =>
  receivedFrom(from, {
    type: 'detector.beat',
    term: 1,
    leader: from,
    store: from,
    index: 0,
    commit: 0,
  } as const);

/** Advances the clock while the leader and the nodes in `alive` send heartbeats on schedule. */
const runWithHeartbeats = (
  runner: Detector,
  alive: readonly string[],
  ms: number,
  leader = nonNeighbour,
) => {
  const first = runner.emitted.length;
  for (let passed = 0, turn = 0; passed < ms; passed += beatMs, turn += 1) {
    runner.pass(beatMs);
    if (leader !== '') runner.send(leaderBeat(leader));
    const peer = watched[turn % watched.length] as string;
    if (alive.includes(peer)) runner.send(receivedFrom(peer, pulse));
  }
  return runner.emitted.slice(first).map(({ event }) => event);
};

const to = (emitted: readonly Emitted[], type: string) =>
  sent(emitted).flatMap((one) => (one.message.type === type ? [one.to] : []));

describe('a follower in a large view', () => {
  test('sends heartbeats at the normal rate, round-robin to its monitors only', () => {
    const emitted = district().pass(beatMs * 8);
    expect(to(emitted, 'detector.pulse')).toEqual([...monitors.slice(1), ...monitors, monitors[0]]);
    expect(to(emitted, 'detector.beat')).toEqual([]);
  });

  test('also sends its log position to the leader on every heartbeat if it is a voter', () => {
    const emitted = district({ votes: true }).pass(beatMs * 4);
    expect(to(emitted, 'detector.beat')).toEqual(Array(4).fill(nonNeighbour));
    expect(to(emitted, 'detector.pulse')).toHaveLength(4);
  });

  test('monitors only its ring neighbours and the leader', () => {
    const { peers } = district().snapshot.context;
    expect(Object.keys(peers).sort()).toEqual([...watched, nonNeighbour].sort());
  });

  test('expects only one heartbeat from each peer per round-robin cycle', () => {
    const emitted = runWithHeartbeats(district(), watched, 30_000);
    expect(typesOf(emitted).filter((type) => /suspected|failed|obituary/.test(type))).toEqual([]);
  });
});

describe('the leader of a large view', () => {
  test('multicasts heartbeats that carry the checksum of its view', () => {
    const emitted = district({ leader: 'n1' }).pass(beatMs * 2);
    const beats = sent(emitted).filter(({ message }) => message.type === 'detector.beat');
    expect(beats).toMatchObject(
      Array(2).fill({ to: ALL, message: { leader: 'n1', view: expect.any(Number) } }),
    );
    expect(to(emitted, 'detector.pulse')).toEqual([]);
  });

  test('multicasts a heartbeat when it steps down, because other nodes would not notice otherwise', () => {
    const emitted = district({ leader: 'n1' }).send({
      type: 'election.lost',
      term: 1,
      reason: 'stepped down',
    });
    const [resignation] = sent(emitted);
    expect(resignation).toMatchObject({ to: ALL, message: { type: 'detector.beat', term: 1 } });
    expect(resignation?.message).not.toHaveProperty('leader');
  });
});

describe('a monitor', () => {
  const silenced = () => {
    const runner = district();
    runWithHeartbeats(runner, watched, 64 * beatMs);
    return {
      play: runner,
      said: runWithHeartbeats(runner, watched.slice(1), heartbeatTimeoutMs + beatMs * 4),
    };
  };

  test('marks an unreachable peer as failed within T_hb, and multicasts one dead notice', () => {
    const { play: runner, said: emitted } = silenced();
    expect(only(emitted, 'detector.failed')).toMatchObject([{ peer: victim }]);
    expect(
      sent(emitted).filter(({ message }) => message.type === 'detector.obituary'),
    ).toMatchObject([{ to: ALL, message: { peer: victim, peerIncarnation: 1 } }]);
    const times = runner.emitted.flatMap(({ atMs, event }) =>
      event.type === 'detector.failed' ? [atMs] : [],
    );
    const lastReceivedAt = 10_000 + 64 * beatMs;
    expect(times[0]).toBeLessThanOrEqual(lastReceivedAt + heartbeatTimeoutMs);
  });

  test('first probes an unresponsive peer directly and indirectly', () => {
    const { said: emitted } = silenced();
    expect(to(emitted, 'detector.probe')).toContain(victim);
    expect(to(emitted, 'detector.ask')).toHaveLength(3);
  });

  test('sends no dead notice if it receives no messages at all, because it may be partitioned itself', () => {
    const runner = district();
    runWithHeartbeats(runner, watched, 64 * beatMs);
    const emitted = runWithHeartbeats(runner, [], heartbeatTimeoutMs * 2, '');
    expect(only(emitted, 'detector.failed').length).toBeGreaterThanOrEqual(watched.length);
    expect(to(emitted, 'detector.obituary')).toEqual([]);
  });

  test('multicasts a dead notice immediately if the peer’s host refuses the connection', () => {
    const emitted = district().send({ type: 'wire.lost', peer: victim, why: 'refused' });
    expect(typesOf(emitted)).toEqual([
      'detector.suspected',
      'detector.failed',
      'detector.obituary',
    ]);
  });

  test('takes over monitoring when a neighbour leaves, and probes the new neighbour to connect to it', () => {
    const runner = district();
    const left = { type: 'membership.left', peer: victim, how: 'failed', reason: '' } as const;
    const emitted = runner.send(left);
    const next = monitoredBy(
      ring.filter(({ id }) => id !== victim),
      'n1',
    );
    const added = next.filter((id) => !watched.includes(id));
    expect(added).toHaveLength(1);
    expect(to(emitted, 'detector.probe')).toEqual(added);
  });
});

describe('a node that does not monitor a peer', () => {
  test('marks the peer as failed if its host refuses the connection, but sends no dead notice', () => {
    const emitted = district().send({ type: 'wire.lost', peer: monitors[0] ?? '', why: 'refused' });
    expect(typesOf(emitted)).toEqual(['detector.failed']);
  });

  test('probes the peer if the leader’s view lacks it, and marks it as failed if it does not respond', () => {
    const runner = district();
    runWithHeartbeats(runner, watched, 5_000);
    const asked = runner.send({ type: 'membership.doubted', peer: monitors[0] ?? '' });
    expect(to(asked, 'detector.probe')).toEqual([monitors[0]]);
    const emitted = runWithHeartbeats(runner, watched, heartbeatTimeoutMs + beatMs);
    expect(only(emitted, 'detector.failed')).toMatchObject([{ peer: monitors[0] }]);
    expect(to(emitted, 'detector.obituary')).toEqual([]);
  });

  test('stops monitoring the probed peer once it responds', () => {
    const runner = district();
    const peer = monitors[0] ?? '';
    runner.send({ type: 'membership.doubted', peer });
    runner.send(receivedFrom(peer, { type: 'detector.alive' }));
    expect(runner.snapshot.context.peers).not.toHaveProperty(peer);
  });
});

describe('a dead notice', () => {
  const obituary = (peer: string, peerIncarnation = 1) =>
    receivedFrom('n9', {
      type: 'detector.obituary',
      peer,
      peerIncarnation,
      reason: 'silent',
    } as const);

  test('is accepted by a node with no newer information, and the reason includes the sender', () => {
    const emitted = district().send(obituary(monitors[0] ?? ''));
    expect(emitted).toEqual([
      {
        type: 'detector.failed',
        peer: monitors[0],
        reason: 'silent (reported by n9)',
        code: 'deadNotice',
      },
    ]);
  });

  test.each([
    ['about a peer that recently sent a message', nonNeighbour, 1],
    ['about a different incarnation', monitors[0] ?? '', 0],
    ['about a node outside the view', 'n99', 1],
    ['about the receiver itself', 'n1', 1],
  ])('%s is ignored', (_, peer, incarnation) => {
    const runner = district();
    runner.send(leaderBeat(nonNeighbour));
    expect(runner.send(obituary(peer, incarnation))).toEqual([]);
  });
});

test('no node is marked as failed when a view grows or shrinks across the threshold for large views', () => {
  const runner = new MachineRunner(detectorMachine, { id: 'n1', store: 's1', timing });
  const emitted: Emitted[] = [];
  for (const peer of others) emitted.push(...runner.send(joined(peer)));
  for (const peer of others) {
    if (peer === victim) continue;
    emitted.push(...runner.send({ type: 'membership.left', peer, how: 'goodbye', reason: '' }));
  }
  expect(typesOf(emitted).filter((type) => /failed|obituary/.test(type))).toEqual([]);
  expect(runner.snapshot.context.peers[victim]).toMatchObject({ expectedIntervalMs: beatMs });
});
