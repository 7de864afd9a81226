/**
 * Tests the failure detector in a large view: which nodes exchange heartbeats, which nodes report a
 * failure, and which nodes accept the report (SWIM, DSN 2002, sections 3.1 and 4.1).
 */
import { describe, expect, test } from 'vitest';
import { detectorMachine } from '../../../machines/membership/detector.ts';
import {
  entryOf,
  monitoredBy,
  monitorsOf,
  type Ring,
  withEntry,
} from '../../../machines/membership/monitor-ring.ts';
import { ALL, type Emitted } from '../../../protocol/cluster/event.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { heard, only, Play, sent, typesOf } from '../play.ts';

const timing = lan();
const { beatMs, heartbeatTimeoutMs } = timing;
const ids = Array.from({ length: 40 }, (_, k) => `n${k + 1}`);
const others = ids.filter((id) => id !== 'n1');
const ring = ids.reduce<Ring>((so, id) => withEntry(so, entryOf(id, 1)), []);
const monitors = monitorsOf(ring, 'n1');
const watched = monitoredBy(ring, 'n1');
const [victim = ''] = watched;
const stranger = others.find((id) => !watched.includes(id) && !monitors.includes(id)) ?? '';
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
 * Starts node n1 in a cluster of 40 nodes. By default, the leader is not one of its ring
 * neighbours.
 */
const district = ({ leader = stranger, votes = false } = {}) => {
  const play = new Play(detectorMachine, { id: 'n1', store: 's1', timing }, { nowMs: 10_000 });
  for (const peer of others) play.hear(joined(peer));
  if (votes) {
    const voters = [{ node: 'n1', store: 's1' }];
    play.hear({ type: 'replica.configured', voters, index: 1 });
  }
  play.hear({ type: 'genesis.formed', group: 'g' });
  play.hear({ type: 'election.elected', leader, term: 1 });
  return play;
};
type Playing = ReturnType<typeof district>;

const leaderBeat = (from: string) =>
  heard(from, {
    type: 'detector.beat',
    term: 1,
    leader: from,
    store: from,
    index: 0,
    commit: 0,
  } as const);

/** Advances the clock while the leader and the nodes in `living` send heartbeats on schedule. */
const live = (play: Playing, living: readonly string[], ms: number, leader = stranger) => {
  const first = play.told.length;
  for (let passed = 0, turn = 0; passed < ms; passed += beatMs, turn += 1) {
    play.pass(beatMs);
    if (leader !== '') play.hear(leaderBeat(leader));
    const peer = watched[turn % watched.length] as string;
    if (living.includes(peer)) play.hear(heard(peer, pulse));
  }
  return play.told.slice(first).map(({ event }) => event);
};

const to = (said: readonly Emitted[], type: string) =>
  sent(said).flatMap((one) => (one.message.type === type ? [one.to] : []));

describe('a follower in a large view', () => {
  test('sends heartbeats at the normal rate, round-robin to its monitors only', () => {
    const said = district().pass(beatMs * 8);
    expect(to(said, 'detector.pulse')).toEqual([...monitors.slice(1), ...monitors, monitors[0]]);
    expect(to(said, 'detector.beat')).toEqual([]);
  });

  test('also sends its log position to the leader on every heartbeat if it is a voter', () => {
    const said = district({ votes: true }).pass(beatMs * 4);
    expect(to(said, 'detector.beat')).toEqual(Array(4).fill(stranger));
    expect(to(said, 'detector.pulse')).toHaveLength(4);
  });

  test('monitors only its ring neighbours and the leader', () => {
    const { peers } = district().snapshot.context;
    expect(Object.keys(peers).sort()).toEqual([...watched, stranger].sort());
  });

  test('expects only one heartbeat from each peer per round-robin cycle', () => {
    const said = live(district(), watched, 30_000);
    expect(typesOf(said).filter((type) => /suspected|failed|obituary/.test(type))).toEqual([]);
  });
});

describe('the leader of a large view', () => {
  test('multicasts heartbeats that carry the checksum of its view', () => {
    const said = district({ leader: 'n1' }).pass(beatMs * 2);
    const beats = sent(said).filter(({ message }) => message.type === 'detector.beat');
    expect(beats).toMatchObject(
      Array(2).fill({ to: ALL, message: { leader: 'n1', view: expect.any(Number) } }),
    );
    expect(to(said, 'detector.pulse')).toEqual([]);
  });

  test('multicasts a heartbeat when it steps down, because other nodes would not notice otherwise', () => {
    const said = district({ leader: 'n1' }).hear({
      type: 'election.lost',
      term: 1,
      reason: 'stepped down',
    });
    const [resignation] = sent(said);
    expect(resignation).toMatchObject({ to: ALL, message: { type: 'detector.beat', term: 1 } });
    expect(resignation?.message).not.toHaveProperty('leader');
  });
});

describe('a monitor', () => {
  const silenced = () => {
    const play = district();
    live(play, watched, 64 * beatMs);
    return { play, said: live(play, watched.slice(1), heartbeatTimeoutMs + beatMs * 4) };
  };

  test('marks an unreachable peer as failed within T_hb, and multicasts one dead notice', () => {
    const { play, said } = silenced();
    expect(only(said, 'detector.failed')).toMatchObject([{ peer: victim }]);
    expect(sent(said).filter(({ message }) => message.type === 'detector.obituary')).toMatchObject([
      { to: ALL, message: { peer: victim, peerIncarnation: 1 } },
    ]);
    const times = play.told.flatMap(({ atMs, event }) =>
      event.type === 'detector.failed' ? [atMs] : [],
    );
    const lastHeardAt = 10_000 + 64 * beatMs;
    expect(times[0]).toBeLessThanOrEqual(lastHeardAt + heartbeatTimeoutMs);
  });

  test('first probes an unresponsive peer directly and indirectly', () => {
    const { said } = silenced();
    expect(to(said, 'detector.probe')).toContain(victim);
    expect(to(said, 'detector.ask')).toHaveLength(3);
  });

  test('sends no dead notice if it receives no messages at all, because it may be partitioned itself', () => {
    const play = district();
    live(play, watched, 64 * beatMs);
    const said = live(play, [], heartbeatTimeoutMs * 2, '');
    expect(only(said, 'detector.failed').length).toBeGreaterThanOrEqual(watched.length);
    expect(to(said, 'detector.obituary')).toEqual([]);
  });

  test('multicasts a dead notice immediately if the peer’s host refuses the connection', () => {
    const said = district().hear({ type: 'wire.lost', peer: victim, why: 'refused' });
    expect(typesOf(said)).toEqual(['detector.suspected', 'detector.failed', 'detector.obituary']);
  });

  test('takes over monitoring when a neighbour leaves, and probes the new neighbour to connect to it', () => {
    const play = district();
    const left = { type: 'membership.left', peer: victim, how: 'failed', reason: '' } as const;
    const said = play.hear(left);
    const next = monitoredBy(
      ring.filter(({ id }) => id !== victim),
      'n1',
    );
    const added = next.filter((id) => !watched.includes(id));
    expect(added).toHaveLength(1);
    expect(to(said, 'detector.probe')).toEqual(added);
  });
});

describe('a node that does not monitor a peer', () => {
  test('marks the peer as failed if its host refuses the connection, but sends no dead notice', () => {
    const said = district().hear({ type: 'wire.lost', peer: monitors[0] ?? '', why: 'refused' });
    expect(typesOf(said)).toEqual(['detector.failed']);
  });

  test('probes the peer if the leader’s view lacks it, and marks it as failed if it does not respond', () => {
    const play = district();
    live(play, watched, 5_000);
    const asked = play.hear({ type: 'membership.doubted', peer: monitors[0] ?? '' });
    expect(to(asked, 'detector.probe')).toEqual([monitors[0]]);
    const said = live(play, watched, heartbeatTimeoutMs + beatMs);
    expect(only(said, 'detector.failed')).toMatchObject([{ peer: monitors[0] }]);
    expect(to(said, 'detector.obituary')).toEqual([]);
  });

  test('stops monitoring the probed peer once it responds', () => {
    const play = district();
    const peer = monitors[0] ?? '';
    play.hear({ type: 'membership.doubted', peer });
    play.hear(heard(peer, { type: 'detector.alive' }));
    expect(play.snapshot.context.peers).not.toHaveProperty(peer);
  });
});

describe('a dead notice', () => {
  const obituary = (peer: string, peerIncarnation = 1) =>
    heard('n9', { type: 'detector.obituary', peer, peerIncarnation, reason: 'silent' } as const);

  test('is accepted by a node with no newer information, and the reason includes the sender', () => {
    const said = district().hear(obituary(monitors[0] ?? ''));
    expect(said).toEqual([
      { type: 'detector.failed', peer: monitors[0], reason: 'silent (reported by n9)' },
    ]);
  });

  test.each([
    ['about a peer that recently sent a message', stranger, 1],
    ['about a different incarnation', monitors[0] ?? '', 0],
    ['about a node outside the view', 'n99', 1],
    ['about the receiver itself', 'n1', 1],
  ])('%s is ignored', (_, peer, incarnation) => {
    const play = district();
    play.hear(leaderBeat(stranger));
    expect(play.hear(obituary(peer, incarnation))).toEqual([]);
  });
});

test('no node is marked as failed when a view grows or shrinks across the threshold for large views', () => {
  const play = new Play(detectorMachine, { id: 'n1', store: 's1', timing });
  const said: Emitted[] = [];
  for (const peer of others) said.push(...play.hear(joined(peer)));
  for (const peer of others) {
    if (peer === victim) continue;
    said.push(...play.hear({ type: 'membership.left', peer, how: 'goodbye', reason: '' }));
  }
  expect(typesOf(said).filter((type) => /failed|obituary/.test(type))).toEqual([]);
  expect(play.snapshot.context.peers[victim]).toMatchObject({ everyMs: beatMs });
});
