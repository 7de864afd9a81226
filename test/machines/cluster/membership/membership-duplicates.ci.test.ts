/** Tests that exactly one of two nodes with the same id continues to run. */
import { describe, expect, test } from 'vitest';
import { membershipMachine } from '../../../../machines/cluster/membership/membership.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';
import { address, announce, inputOf, memberOf } from './membership-fixtures.ts';

describe('with a duplicate node id,', () => {
  const duplicateAnnouncement = (store: string) =>
    receivedFrom('n1', announce(9, { store, phase: 'joining', asks: true }));
  const joining = (store = 's1') => {
    const runner = new MachineRunner(membershipMachine, inputOf({ store }));
    runner.send({ type: 'wire.opened', ...address(1) });
    return runner;
  };

  test('a joining node challenges the other node at its address, and joins if there is no response', () => {
    const runner = joining();
    expect(sent(runner.send(duplicateAnnouncement('s9')))).toMatchObject([
      { to: address(9), message: { type: 'membership.challenge', reply: address(1) } },
    ]);
    expect(typesOf(runner.pass(500))).toContain('membership.settled');
  });

  test('a joining node becomes an inactive duplicate if the other node responds', () => {
    const runner = joining();
    runner.send(duplicateAnnouncement('s9'));
    const present = { type: 'membership.present', store: 's9' } as const;
    const emitted = runner.send(receivedFrom('n1', present));
    expect(emitted).toMatchObject([
      { type: 'membership.duplicate', reason: expect.stringContaining('s9') },
    ]);
    expect(runner.pass(60_000)).toEqual([]);
    expect(runner.value).toBe('duplicate');
  });

  test('a joining node ignores challenge responses from a different id', () => {
    const runner = joining();
    runner.send(receivedFrom('n7', { type: 'membership.present', store: 's7' }));
    expect(typesOf(runner.pass(500))).toContain('membership.settled');
  });

  test('a settled member responds to a challenge at the address given in the challenge', () => {
    const runner = memberOf();
    const challenge = {
      type: 'membership.challenge',
      district: 'town',
      store: 's9',
      reply: address(9),
    } as const;
    expect(sent(runner.send(receivedFrom('n1', challenge)))).toEqual([
      { to: address(9), message: { type: 'membership.present', store: 's1' } },
    ]);
    expect(runner.send(receivedFrom('n2', challenge))).toEqual([]);
    expect(runner.send(receivedFrom('n1', { ...challenge, district: 'village' }))).toEqual([]);
  });

  test.each<{ who: string; later: number; phase: 'joining' | 'member'; isChallenged: boolean }>([
    { who: 'a newer incarnation that is a member', later: 1, phase: 'member', isChallenged: true },
    {
      who: 'a newer incarnation that is still joining',
      later: 1,
      phase: 'joining',
      isChallenged: false,
    },
    {
      who: 'an older incarnation that is unaware of the duplicate',
      later: -1,
      phase: 'member',
      isChallenged: false,
    },
  ])('a member challenges $who: $isChallenged', ({ later, phase, isChallenged }) => {
    const runner = memberOf();
    const { incarnation } = inputOf();
    const double = receivedFrom('n1', announce(9, { store: 's9', phase }));
    const emitted = sent(runner.send({ ...double, incarnation: incarnation + later }));
    expect(emitted.map(({ message }) => message.type)).toEqual(
      isChallenged ? ['membership.challenge'] : [],
    );
    if (!isChallenged) return;
    expect(runner.send(receivedFrom('n1', { type: 'membership.present', store: 's9' }))).toEqual([
      {
        type: 'membership.duplicate',
        reason:
          'another node with the id n1 is running (its store is s9); give each host its own id and its own store',
      },
    ]);
    expect(runner.value).toBe('duplicate');
  });

  const BOUND_MS = lan().heartbeatTimeoutMs;
  const HOUR_MS = 3_600_000;
  const beat = { type: 'detector.beat', term: 1, store: 's2', index: 0, commit: 0 } as const;
  /** Advances the clock while a peer sends heartbeats. */
  const passWithPeer = (runner: ReturnType<typeof memberOf>, ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += BOUND_MS / 2) {
      runner.pass(Math.min(BOUND_MS / 2, ms - passedMs));
      runner.send(receivedFrom('n2', beat));
    }
  };
  test.each([
    { theirs: 'an hour', presentMs: HOUR_MS, ledMs: 0, ends: true },
    { theirs: 'an unspecified time', presentMs: undefined, ledMs: 0, ends: false },
    { theirs: 'an hour', presentMs: HOUR_MS, ledMs: HOUR_MS, ends: false },
    { theirs: 'exactly the heartbeat timeout', presentMs: BOUND_MS, ledMs: 0, ends: false },
    { theirs: 'just over the heartbeat timeout', presentMs: BOUND_MS + 1, ledMs: 0, ends: true },
  ])(
    'a node with a leader for $ledMs ms stops if the challenger has had one for $theirs: $ends',
    ({ presentMs, ledMs, ends }) => {
      const runner = memberOf();
      runner.send(receivedFrom('n2', announce(2)));
      runner.send({ type: 'election.elected', leader: 'n2', term: 1 });
      passWithPeer(runner, ledMs);
      const challenge = {
        type: 'membership.challenge',
        district: 'town',
        store: 's1',
        reply: address(9),
        ...(presentMs !== undefined && { presentMs }),
      } as const;
      const emitted = runner.send(receivedFrom('n1', challenge, 7));
      expect(typesOf(emitted)).toEqual([ends ? 'membership.duplicate' : 'membership.present']);
      expect(runner.value === 'duplicate').toBe(ends);
    },
  );

  test('a node never yields to a challenger that it has already told to stop', () => {
    const runner = memberOf();
    const fields = { district: 'town', store: 's1', reply: address(9) };
    const challenge = (presentMs: number, incarnation: number) => {
      const message = { type: 'membership.challenge', ...fields, presentMs } as const;
      return typesOf(runner.send(receivedFrom('n1', message, incarnation)));
    };
    expect(challenge(BOUND_MS, 7)).toEqual(['membership.present']);
    expect(challenge(BOUND_MS + 1, 7)).toEqual(['membership.present']);
    expect(challenge(BOUND_MS + 1, 8)).toEqual(['membership.duplicate']);
  });

  test('exactly one of two nodes continues if their challenges cross', () => {
    const plays = [1, 2].map((incarnation) => {
      const input = inputOf({ store: `s${incarnation}`, incarnation });
      const runner = new MachineRunner(membershipMachine, input);
      runner.send({ type: 'wire.opened', ...address(incarnation) });
      runner.pass(1_000);
      return { runner, other: 3 - incarnation };
    });
    // The older one was paused, and answers only now what the newer one sent while it was joining.
    for (const { runner, other } of plays) {
      const store = `s${other}`;
      const fields = { district: 'town', store, reply: address(other), presentMs: 0 };
      const challenge = receivedFrom('n1', { type: 'membership.challenge', ...fields }, other);
      expect(typesOf(runner.send(challenge))).toEqual(['membership.present']);
      runner.send(receivedFrom('n1', { type: 'membership.present', store }, other));
    }
    expect(plays.map(({ runner }) => runner.value)).toEqual(['duplicate', { member: 'settled' }]);
  });

  test.each([
    ['losing its leader', { type: 'election.lost', term: 1, reason: '' }],
    ['a pause of its host', { type: 'clock.jumped', byMs: 9_000 }],
    ['losing its last peer', { type: 'detector.failed', peer: 'n2', reason: '' }],
  ] as const)('a node yields to an established challenger after %s', (_, silence) => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2)));
    runner.send({ type: 'election.elected', leader: 'n2', term: 1 });
    passWithPeer(runner, HOUR_MS);
    runner.send(silence);
    const challenge = {
      type: 'membership.challenge',
      district: 'town',
      store: 's1',
      reply: address(9),
      presentMs: HOUR_MS,
    } as const;
    expect(only(runner.send(receivedFrom('n1', challenge, 7)), 'membership.duplicate')).toEqual([
      {
        type: 'membership.duplicate',
        reason:
          'another node with the id n1 joined first (its store is a copy of the local store); give each host its own id and its own store',
      },
    ]);
  });

  test.each([
    ['the other node', []],
    ['a peer', [beat]],
  ])(
    'a paused member resets its presence time if the first message after the pause is from %s',
    (_, before) => {
      const runner = memberOf();
      runner.send(receivedFrom('n2', announce(2)));
      runner.send({ type: 'election.elected', leader: 'n2', term: 1 });
      passWithPeer(runner, HOUR_MS);
      const rival = { ...receivedFrom('n1', announce(9, { store: 's9' })), incarnation: 2 };
      expect(sent(runner.send(rival))).toMatchObject([{ message: { presentMs: HOUR_MS } }]);
      runner.pass(BOUND_MS + 1);
      for (const message of before) runner.send(receivedFrom('n2', message));
      expect(sent(runner.send(rival))).toMatchObject([{ message: { presentMs: 0 } }]);
    },
  );

  test.each([0, 10, 100, 249, 260, 499, 501, 700])(
    'exactly one of two nodes that start %d ms apart continues',
    (laterMs) => {
      for (const pair of [
        [{ store: 's1' }, { store: 's9' }],
        [{ store: 's9' }, { store: 's1' }],
        // A cloned disk has the same store id.
        [{ incarnation: 1 }, { incarnation: 2 }],
        [{ incarnation: 2 }, { incarnation: 1 }],
      ]) {
        const plays = pair.map((rest) => new MachineRunner(membershipMachine, inputOf(rest)));
        for (let ms = 0; ms <= 4000; ms += 1) {
          for (const [k, runner] of plays.entries()) {
            const emitted = runner.pass(ms === 0 ? 0 : 1);
            if (ms === k * laterMs) {
              emitted.push(...runner.send({ type: 'wire.opened', ...address(k) }));
            }
            deliver(plays, k, sent(emitted));
          }
        }
        expect(plays.map(({ value }) => JSON.stringify(value)).sort()).toEqual([
          '"duplicate"',
          '{"member":"settled"}',
        ]);
      }
    },
  );
});

/** Immediately delivers all messages between the two nodes. */
const deliver = (
  plays: readonly MachineRunner<typeof membershipMachine>[],
  from: number,
  emitted: ReturnType<typeof sent>,
): void => {
  for (const { to, message } of emitted) {
    const other = plays[1 - from];
    const isThere = to === ALL || (typeof to !== 'string' && to.port === 6000 + 1 - from);
    if (!other || !isThere || message.type.startsWith('membership.') === false) continue;
    const membershipMessage = message as Only<Message, 'membership.announce'>;
    const { incarnation } = (plays[from] as typeof other).snapshot.context;
    deliver(plays, 1 - from, sent(other.send(receivedFrom('n1', membershipMessage, incarnation))));
  }
};
