/**
 * Tests which nodes enter and leave the membership view. Views and incarnations follow SWIM (DSN
 * 2002, section 4.2).
 */
import { describe, expect, test } from 'vitest';
import { membershipMachine } from '../../../../machines/cluster/membership/membership.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import type { Contract } from '../../../../protocol/cluster/timing.ts';
import {
  contract,
  MachineRunner,
  only,
  receivedFrom,
  sent,
  typesOf,
} from '../../machine-runner.ts';
import { address, announce, inputOf, memberOf } from './membership-fixtures.ts';

const viewOf = (runner: ReturnType<typeof memberOf>) =>
  Object.fromEntries(runner.snapshot.context.view);

describe('a new node', () => {
  test('joins without seed addresses: it multicasts a request, waits for responses and settles', () => {
    const runner = new MachineRunner(membershipMachine, inputOf());
    expect(typesOf(runner.pass(10_000))).toEqual([]);
    const asked = sent(runner.send({ type: 'wire.opened', ...address(1) }));
    expect(asked).toMatchObject([
      { to: ALL, message: { type: 'membership.announce', phase: 'joining', asks: true } },
    ]);
    expect(asked[0]?.message).toMatchObject({ ...address(1), store: 's1', district: 'town' });
    expect(typesOf(runner.pass(500))).toEqual([
      'membership.announce',
      'membership.settled',
      'membership.announce',
    ]);
    expect(runner.value).toEqual({ member: 'settled' });
  });

  test('announces itself every announceMs after joining', () => {
    const runner = memberOf();
    expect(typesOf(runner.pass(15_000))).toEqual(Array(3).fill('membership.announce'));
  });

  test('responds to other new nodes after joining', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2, { asks: true })));
    expect(sent(runner.pass(50))).toMatchObject([{ message: { asks: false, phase: 'member' } }]);
  });
});

describe('a peer', () => {
  test('enters the view when it announces the same district, configuration and cluster', () => {
    const runner = memberOf();
    const emitted = runner.send(receivedFrom('n2', announce(2)));
    expect(typesOf(emitted)).toEqual(['membership.sighted', 'membership.joined']);
    expect(only(emitted, 'membership.joined')).toMatchObject([
      { peer: 'n2', peerIncarnation: 1, store: 's2', ...address(2) },
    ]);
    expect(typesOf(runner.send(receivedFrom('n2', announce(2))))).toEqual(['membership.sighted']);
  });

  test.each([
    [
      'belongs to another cluster, but is reported as sighted',
      { group: 'h' },
      {},
      ['membership.sighted'],
    ],
    ['has no cluster yet, but is reported as sighted', { group: '' }, {}, ['membership.sighted']],
    [
      'is still joining, but is reported as sighted',
      {},
      { phase: 'joining' },
      ['membership.sighted'],
    ],
    [
      'is an observer, but is reported as sighted',
      {},
      { phase: 'observer' },
      ['membership.sighted'],
    ],
    ['belongs to another district, and is not reported', {}, { district: 'village' }, []],
  ] as const)('does not enter the view if it %s', (_, header, rest, expected) => {
    const runner = memberOf();
    const emitted = runner.send({ ...receivedFrom('n2', announce(2, rest)), ...header });
    expect(typesOf(emitted)).toEqual(expected);
    expect(viewOf(runner)).toEqual({});
  });

  test('keeps its incarnation and address when an older incarnation announces itself (SWIM 4.2)', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2), 7));
    const emitted = runner.send(receivedFrom('n2', announce(3, { store: 's2' }), 6));
    expect(typesOf(emitted)).toEqual(['membership.life']);
    expect(viewOf(runner)['n2']).toMatchObject({ incarnation: 7, ...address(2) });
  });

  test('is replaced by its newer incarnation, and the older one leaves as restarted', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2), 7));
    const emitted = runner.send(receivedFrom('n2', announce(3), 8));
    expect(only(emitted, 'membership.left')).toMatchObject([{ peer: 'n2', how: 'restarted' }]);
    expect(only(emitted, 'membership.joined')).toMatchObject([{ peerIncarnation: 8 }]);
  });

  test.each(['__proto__', 'constructor', 'toString'])(
    'can enter and leave the view even if its id is %s',
    (id) => {
      const runner = memberOf();
      runner.send(receivedFrom(id, announce(2)));
      expect(Object.keys(viewOf(runner))).toEqual([id]);
      const emitted = runner.send({ type: 'detector.failed', peer: id, reason: 'silent' });
      expect(only(emitted, 'membership.left')).toHaveLength(1);
    },
  );
});

describe('a peer leaves the view', () => {
  test('immediately when it sends a leave message', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2)));
    const goodbye = { type: 'membership.goodbye', district: 'town', why: 'goodbye' } as const;
    expect(runner.send(receivedFrom('n2', goodbye, 0))).toEqual([]);
    expect(runner.send(receivedFrom('n2', goodbye))).toMatchObject([
      { type: 'membership.left', peer: 'n2', how: 'goodbye' },
    ]);
    expect(viewOf(runner)).toEqual({});
    expect(runner.send(receivedFrom('n2', goodbye))).toEqual([]);
  });

  test('and is not added again by an announcement that arrives after its leave message', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2)));
    runner.send(
      receivedFrom('n2', { type: 'membership.goodbye', district: 'town', why: 'goodbye' }),
    );
    expect(runner.send(receivedFrom('n2', announce(2)))).toEqual([]);
    expect(viewOf(runner)).toEqual({});
    expect(typesOf(runner.send(receivedFrom('n2', announce(2), 2)))).toEqual([
      'membership.sighted',
      'membership.joined',
    ]);
  });

  test('when the failure detector marks it as failed', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2)));
    expect(runner.send({ type: 'detector.failed', peer: 'n2', reason: 'silent' })).toMatchObject([
      { type: 'membership.left', peer: 'n2', how: 'failed', reason: 'silent' },
    ]);
    expect(runner.send({ type: 'detector.failed', peer: 'n2', reason: 'silent' })).toEqual([]);
  });
});

describe('an incompatible node', () => {
  const other: Contract = { ...contract(), timing: { ...contract().timing, beatMs: 321 } };
  const here = 'a different cluster configuration: timing.beatMs: 321 instead of 320';
  const there = 'a different cluster configuration: timing.beatMs: 320 instead of 321';

  test('is rejected, and both sides report the differing configuration keys once per incarnation', () => {
    const ours = memberOf();
    const theirs = memberOf({ id: 'n2', store: 's2', contract: other });
    const reasons: string[] = [];
    const codes: unknown[] = [];
    const messages: unknown[] = [];
    /** Delivers messages between the two nodes until neither sends any more. */
    const exchange = (emitted: ReturnType<typeof sent>, isOurs: boolean) => {
      for (const { message } of emitted) {
        if (message.type !== 'membership.announce' && message.type !== 'membership.contract') {
          throw new Error(`unexpected ${message.type}`);
        }
        messages.push(message.type);
        const receiver = isOurs ? theirs : ours;
        const answer = receiver.send(receivedFrom(isOurs ? 'n1' : 'n2', message));
        reasons.push(...only(answer, 'membership.refused').map(({ reason }) => reason));
        codes.push(...only(answer, 'membership.refused').map(({ code }) => code));
        exchange(sent(answer), !isOurs);
      }
    };
    for (let time = 0; time < 3; time += 1) {
      exchange(sent(ours.pass(5000)), true);
      exchange(sent(theirs.pass(5000)), false);
    }
    expect(reasons.sort()).toEqual([here, there].sort());
    expect(codes).toEqual(['contractMismatch', 'contractMismatch']);
    expect(messages.filter((type) => type === 'membership.contract').length).toBeLessThan(5);
    expect([viewOf(ours), viewOf(theirs)]).toEqual([{}, {}]);
  });

  test('is rejected again after a restart', () => {
    const runner = memberOf();
    const message = { type: 'membership.contract', district: 'town', contract: other } as const;
    for (const [incarnation, count] of [
      [1, 1],
      [1, 0],
      [2, 1],
    ] as const) {
      const emitted = runner.send(receivedFrom('n2', message, incarnation));
      expect(only(emitted, 'membership.refused')).toHaveLength(count);
    }
  });

  test('is rejected for its protocol version, and the reason gives both version ranges', () => {
    const runner = memberOf();
    const emitted = runner.send(receivedFrom('n2', announce(2, { versions: [2, 3] })));
    expect(only(emitted, 'membership.refused')).toMatchObject([
      { peer: 'n2', reason: expect.stringContaining('(peer: 2–3, local: 1–1)') },
    ]);
    expect(viewOf(runner)).toEqual({});
  });
});

describe('a heartbeat', () => {
  const beat = { type: 'detector.beat', term: 1, store: 's2', index: 0, commit: 0 } as const;

  test('from an unknown node makes a member request announcements from all nodes', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', beat));
    expect(sent(runner.pass(50))).toMatchObject([{ to: ALL, message: { asks: true } }]);
  });

  test('from a node in the view triggers no request for announcements', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2)));
    runner.send(receivedFrom('n2', beat));
    expect(runner.pass(50)).toEqual([]);
  });
});

describe('a graceful shutdown', () => {
  test('of a follower sends the leave message twice and then completes', () => {
    const runner = memberOf();
    expect(sent(runner.send({ type: 'node.stopping' }))).toMatchObject([
      { to: ALL, message: { type: 'membership.goodbye', why: 'goodbye' } },
    ]);
    expect(typesOf(runner.pass(50))).toEqual(['membership.goodbye']);
    expect(runner.value).toBe('left');
  });

  test('of the leader delays the leave message until a new leader is elected or a timeout expires', () => {
    for (const isAnswered of [true, false]) {
      const runner = memberOf();
      runner.send({ type: 'election.elected', leader: 'n1', term: 1 });
      expect(runner.send({ type: 'node.stopping' })).toEqual([]);
      const emitted = isAnswered
        ? runner.send({ type: 'election.elected', leader: 'n2', term: 2 })
        : runner.pass(500);
      expect(typesOf(emitted)).toEqual(['membership.goodbye']);
    }
  });

  test('of a node that the district rejected sends nothing, because the node has already left the view', () => {
    const runner = memberOf();
    const emitted = runner.send({ type: 'enrolment.refused', reason: 'the description differs' });
    expect(sent(emitted)).toMatchObject([{ message: { why: 'refused' } }]);
    // The leave message is repeated exactly once, because a datagram may be lost.
    const later = runner.pass(60_000);
    expect(later).toHaveLength(1);
    expect(sent(later)).toMatchObject([{ message: { why: 'refused' } }]);
    expect(runner.send({ type: 'node.stopping' })).toEqual([]);
    expect(runner.value).toBe('left');
  });
});

test('an observer announces itself with the phase observer', () => {
  const runner = memberOf({ isObserver: true });
  expect(sent(runner.pass(5000))).toMatchObject([{ message: { phase: 'observer' } }]);
});
