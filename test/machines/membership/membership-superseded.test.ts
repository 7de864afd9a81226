/**
 * Tests how a node reacts when others know a newer incarnation of it: it checks that no other node
 * has its id, and then restarts with a higher incarnation. This happens when a node loses its disk
 * and its host's clock is set back.
 */
import { describe, expect, test } from 'vitest';
import { membershipMachine } from '../../../machines/membership/membership.ts';
import { ALL, type Message, type Only } from '../../../protocol/cluster/event.ts';
import {
  INCARNATION_BUMPS_MAX,
  INCARNATION_STEP_MAX,
} from '../../../protocol/cluster/incarnation.ts';
import { heard, only, Play, sent, typesOf } from '../play.ts';
import { address, announce, inputOf, memberOf } from './membership-fixtures.ts';

/**
 * Creates a peer's report that it knows incarnation `known` of n1, in response to incarnation 1.
 */
const life = (known: number, rest: Partial<Only<Message, 'membership.life'>> = {}) =>
  heard('n2', {
    type: 'membership.life',
    district: 'town',
    peer: 'n1',
    announced: 1,
    known,
    ...rest,
  });
const LISTENS_MS = 500;

const joining = (rest: Parameters<typeof inputOf>[0] = {}) => {
  const play = new Play(membershipMachine, inputOf(rest));
  play.hear({ type: 'wire.opened', ...address(1) });
  return play;
};

const witnesses = [
  ['a peer', life(7)],
  ['the lamp driver', { type: 'lamps.outlived', by: 7 } as const],
  ['the log', { type: 'holder.outlived', by: 7 } as const],
] as const;

describe.each(witnesses)('when %s knows a newer incarnation,', (_, told) => {
  test('a joining node waits for a response from another node with its id, and then restarts', () => {
    const play = joining();
    expect(play.hear(told)).toEqual([]);
    const said = play.pass(LISTENS_MS - 1);
    expect(typesOf(said)).toEqual(['membership.announce']);
    expect(play.pass(1)).toEqual([{ type: 'membership.outlived', by: 7 }]);
    expect(play.pass(60_000)).toEqual([]);
  });

  test('a member checks by multicast whether another node has its id, and then restarts', () => {
    const play = memberOf();
    const asked = sent(play.hear(told));
    expect(asked).toMatchObject([
      { to: ALL, message: { type: 'membership.announce', asks: true } },
    ]);
    expect(play.pass(LISTENS_MS - 1)).toEqual([]);
    expect(play.pass(1)).toEqual([{ type: 'membership.outlived', by: 7 }]);
  });

  test('the node still adds peers to its view while it waits', () => {
    const play = memberOf();
    play.hear(told);
    expect(typesOf(play.hear(heard('n3', announce(3))))).toContain('membership.joined');
  });
});

describe('when a copy of the node is running,', () => {
  test('a joining node becomes a duplicate if the copy responds', () => {
    const play = joining();
    play.hear(life(7));
    play.hear(heard('n1', announce(9), 7));
    const said = play.hear(heard('n1', { type: 'membership.present', store: 's9' }));
    expect(only(said, 'membership.duplicate')).toHaveLength(1);
    expect(play.pass(60_000)).toEqual([]);
  });

  test('a member becomes a duplicate if a copy with a newer incarnation responds', () => {
    const play = memberOf();
    play.hear(life(7));
    const said = play.hear(heard('n1', announce(9), 7));
    expect(sent(said)).toMatchObject([{ message: { type: 'membership.challenge' } }]);
    const answer = heard('n1', { type: 'membership.present', store: 's9' }, 7);
    expect(only(play.hear(answer), 'membership.duplicate')).toHaveLength(1);
    expect(only(play.pass(60_000), 'membership.outlived')).toEqual([]);
  });

  test('a member responds to a copy with an older incarnation, and can still be superseded itself', () => {
    const play = memberOf({ incarnation: 5 });
    play.hear(life(7, { announced: 5 }));
    const said = play.hear(heard('n1', announce(9), 4));
    expect(sent(said)).toMatchObject([{ message: { type: 'membership.announce', store: 's1' } }]);
    expect(only(play.pass(LISTENS_MS), 'membership.outlived')).toHaveLength(1);
  });

  test('only the member with the greater store id challenges if both have the same incarnation', () => {
    const [greater, lesser] = [memberOf({ store: 's8' }), memberOf({ store: 's2' })];
    const challenges = (play: typeof greater, k: number) =>
      sent(play.hear(heard('n1', announce(k)))).length;
    expect([challenges(greater, 2), challenges(lesser, 8)]).toEqual([1, 0]);
  });

  test(`a node that has restarted ${INCARNATION_BUMPS_MAX} times declares itself a duplicate and stops`, () => {
    const play = joining({ outbids: INCARNATION_BUMPS_MAX });
    play.hear(life(7));
    expect(play.pass(LISTENS_MS).filter(({ type }) => type !== 'wire.send')).toEqual([
      {
        type: 'membership.duplicate',
        reason: expect.stringContaining('keeps raising the incarnation (now 7)'),
      },
    ]);
    expect(play.value).toBe('duplicate');
  });
});

describe('reports of a newer incarnation are validated:', () => {
  const heeds = (told: Parameters<ReturnType<typeof joining>['hear']>[0], rest = {}) => {
    const play = joining(rest);
    play.hear(told);
    return only(play.pass(LISTENS_MS), 'membership.outlived').length > 0;
  };

  test.each([
    ['that supersedes the current incarnation is accepted', life(7), true],
    ['in response to a different incarnation is ignored', life(7, { announced: 3 }), false],
    ['about another node is ignored', life(7, { peer: 'n5' }), false],
    ['from another district is ignored', life(7, { district: 'village' }), false],
    ['of an older incarnation is ignored', life(0), false],
    ['within the maximum plausible clock error is accepted', life(1 + INCARNATION_STEP_MAX), true],
    ['beyond the maximum plausible clock error is ignored', life(2 + INCARNATION_STEP_MAX), false],
    ['with the largest safe integer is ignored', life(Number.MAX_SAFE_INTEGER), false],
  ])('a report %s: %s', (_, told, expected) => {
    expect(heeds(told)).toBe(expected);
  });

  test('an observer ignores all reports', () => {
    expect(heeds(life(7), { isObserver: true })).toBe(false);
  });

  test('an implausible report is logged once, with its sender and both incarnations', () => {
    const play = memberOf();
    const said = play.hear(life(Number.MAX_SAFE_INTEGER));
    expect(only(said, 'membership.refused')).toEqual([
      {
        type: 'membership.refused',
        peer: 'n2',
        reason:
          'n2 reports incarnation 9007199254740991 of n1, which is implausibly far ahead of the current incarnation 1; ignored',
      },
    ]);
    expect(play.hear(life(Number.MAX_SAFE_INTEGER))).toEqual([]);
    expect(play.value).toEqual({ member: 'settled' });
  });

  test('the node restarts above the highest of several reported incarnations', () => {
    const play = joining();
    for (const known of [4, 9, 6]) play.hear(life(known));
    expect(only(play.pass(LISTENS_MS), 'membership.outlived')).toMatchObject([{ by: 9 }]);
  });
});

describe('a node that announces an outdated incarnation', () => {
  const goodbye = { type: 'membership.goodbye', district: 'town', why: 'goodbye' } as const;
  const answer = (announced: number) => ({
    to: address(3),
    message: { type: 'membership.life', district: 'town', peer: 'n2', announced, known: 7 },
  });

  test('is notified at its address while the newer incarnation is in the view', () => {
    const play = memberOf();
    play.hear(heard('n2', announce(2), 7));
    expect(sent(play.hear(heard('n2', announce(3), 6)))).toEqual([answer(6)]);
    expect(sent(play.hear(heard('n2', announce(3, { phase: 'joining' }), 2)))).toEqual([answer(2)]);
  });

  test('is still notified after the newer incarnation has left gracefully', () => {
    const play = memberOf();
    play.hear(heard('n2', announce(2), 7));
    play.hear(heard('n2', goodbye, 7));
    expect(sent(play.hear(heard('n2', announce(3), 6)))).toEqual([answer(6)]);
    // An announcement that arrives after the same incarnation's leave message is ignored.
    expect(sent(play.hear(heard('n2', announce(2), 7)))).toEqual([]);
  });

  test('is notified only by the leader in a large view', () => {
    const tells = (leader: string) => {
      const play = memberOf();
      for (let k = 3; k < 30; k += 1) play.hear(heard(`n${k}`, announce(k)));
      play.hear(heard('n2', announce(2), 7));
      play.hear({ type: 'election.elected', leader, term: 1 });
      return sent(play.hear(heard('n2', announce(3), 6))).length;
    };
    expect([tells('n1'), tells('n4')]).toEqual([1, 0]);
  });
});
