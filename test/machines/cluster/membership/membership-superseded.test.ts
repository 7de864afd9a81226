/**
 * Tests how a node reacts when its peers have seen a newer incarnation of it. The node checks that
 * no other node has its id, and then restarts with a higher incarnation. This happens when a node
 * loses its disk and its host's clock is set back.
 */
import { describe, expect, test } from 'vitest';
import { membershipMachine } from '../../../../machines/cluster/membership/membership.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import {
  INCARNATION_BUMPS_MAX,
  INCARNATION_STABLE_MS,
  INCARNATION_STEP_MAX,
} from '../../../../protocol/cluster/incarnation.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';
import { address, announce, inputOf, memberOf } from './membership-fixtures.ts';

/**
 * Creates a peer's response to incarnation 1 of n1, which reports that the peer has already seen
 * incarnation `known`.
 */
const incarnationReport = (known: number, rest: Partial<Only<Message, 'membership.life'>> = {}) =>
  receivedFrom('n2', {
    type: 'membership.life',
    district: 'town',
    peer: 'n1',
    announced: 1,
    known,
    ...rest,
  });
const WAIT_MS = 500;

const joining = (rest: Parameters<typeof inputOf>[0] = {}) => {
  const runner = new MachineRunner(membershipMachine, inputOf(rest));
  runner.send({ type: 'wire.opened', ...address(1) });
  return runner;
};

const sources = [
  ['a peer', incarnationReport(7)],
  ['the lamp driver', { type: 'lamps.outlived', by: 7 } as const],
  ['the log', { type: 'holder.outlived', by: 7 } as const],
] as const;

describe.each(sources)('when %s knows a newer incarnation,', (_, report) => {
  test('a joining node waits for a response from another node with its id, and then restarts', () => {
    const runner = joining();
    expect(runner.send(report)).toEqual([]);
    const emitted = runner.pass(WAIT_MS - 1);
    expect(typesOf(emitted)).toEqual(['membership.announce']);
    expect(runner.pass(1)).toEqual([{ type: 'membership.outlived', by: 7, outbids: 1 }]);
    expect(runner.pass(60_000)).toEqual([]);
  });

  test('a member checks by multicast whether another node has its id, and then restarts', () => {
    const runner = memberOf();
    const asked = sent(runner.send(report));
    expect(asked).toMatchObject([
      { to: ALL, message: { type: 'membership.announce', asks: true } },
    ]);
    expect(runner.pass(WAIT_MS - 1)).toEqual([]);
    expect(runner.pass(1)).toEqual([{ type: 'membership.outlived', by: 7, outbids: 1 }]);
  });

  test('the node still adds peers to its view while it waits', () => {
    const runner = memberOf();
    runner.send(report);
    expect(typesOf(runner.send(receivedFrom('n3', announce(3))))).toContain('membership.joined');
  });
});

describe('when a copy of the node is running,', () => {
  test('a joining node becomes a duplicate if the copy responds', () => {
    const runner = joining();
    runner.send(incarnationReport(7));
    runner.send(receivedFrom('n1', announce(9), 7));
    const emitted = runner.send(receivedFrom('n1', { type: 'membership.present', store: 's9' }));
    expect(only(emitted, 'membership.duplicate')).toHaveLength(1);
    expect(runner.pass(60_000)).toEqual([]);
  });

  test('a member reports itself as a duplicate if another instance of the node responds with a newer incarnation', () => {
    const runner = memberOf();
    runner.send(incarnationReport(7));
    const emitted = runner.send(receivedFrom('n1', announce(9), 7));
    expect(sent(emitted)).toMatchObject([{ message: { type: 'membership.challenge' } }]);
    const answer = receivedFrom('n1', { type: 'membership.present', store: 's9' }, 7);
    expect(only(runner.send(answer), 'membership.duplicate')).toHaveLength(1);
    expect(only(runner.pass(60_000), 'membership.outlived')).toEqual([]);
  });

  test('a member responds to a copy with an older incarnation, and can still be superseded itself', () => {
    const runner = memberOf({ incarnation: 5 });
    runner.send(incarnationReport(7, { announced: 5 }));
    const emitted = runner.send(receivedFrom('n1', announce(9), 4));
    expect(sent(emitted)).toMatchObject([
      { message: { type: 'membership.announce', store: 's1' } },
    ]);
    expect(only(runner.pass(WAIT_MS), 'membership.outlived')).toHaveLength(1);
  });

  test('only the member with the greater store id challenges if both have the same incarnation', () => {
    const [greater, lesser] = [memberOf({ store: 's8' }), memberOf({ store: 's2' })];
    const challenges = (runner: typeof greater, k: number) =>
      sent(runner.send(receivedFrom('n1', announce(k)))).length;
    expect([challenges(greater, 2), challenges(lesser, 8)]).toEqual([1, 0]);
  });

  test(`a node that has restarted ${INCARNATION_BUMPS_MAX} times declares itself a duplicate and stops`, () => {
    const runner = joining({ outbids: INCARNATION_BUMPS_MAX });
    runner.send(incarnationReport(7));
    expect(runner.pass(WAIT_MS).filter(({ type }) => type !== 'wire.send')).toEqual([
      {
        type: 'membership.duplicate',
        reason: expect.stringContaining('keeps raising the incarnation (now 7)'),
      },
    ]);
    expect(runner.value).toBe('duplicate');
  });

  test.each([
    [INCARNATION_STABLE_MS / 2, { type: 'membership.duplicate' }],
    [INCARNATION_STABLE_MS, { type: 'membership.outlived', outbids: 1 }],
  ])(
    'restarts count against a node until it has been a member for a minute: %i ms',
    (memberMs, outcome) => {
      const runner = memberOf({ outbids: INCARNATION_BUMPS_MAX });
      runner.pass(memberMs);
      runner.send({ type: 'lamps.outlived', by: 7 });
      expect(runner.pass(WAIT_MS).filter(({ type }) => type !== 'wire.send')).toMatchObject([
        outcome,
      ]);
    },
  );
});

describe('reports of a newer incarnation are validated:', () => {
  const isAccepted = (report: Parameters<ReturnType<typeof joining>['send']>[0], rest = {}) => {
    const runner = joining(rest);
    runner.send(report);
    return only(runner.pass(WAIT_MS), 'membership.outlived').length > 0;
  };

  test.each([
    ['that supersedes the current incarnation is accepted', incarnationReport(7), true],
    [
      'in response to a different incarnation is ignored',
      incarnationReport(7, { announced: 3 }),
      false,
    ],
    ['about another node is ignored', incarnationReport(7, { peer: 'n5' }), false],
    ['from another district is ignored', incarnationReport(7, { district: 'village' }), false],
    ['of an older incarnation is ignored', incarnationReport(0), false],
    [
      'within the maximum plausible clock error is accepted',
      incarnationReport(1 + INCARNATION_STEP_MAX),
      true,
    ],
    [
      'beyond the maximum plausible clock error is ignored',
      incarnationReport(2 + INCARNATION_STEP_MAX),
      false,
    ],
    ['with the largest safe integer is ignored', incarnationReport(Number.MAX_SAFE_INTEGER), false],
  ])('a report %s: %s', (_, report, expected) => {
    expect(isAccepted(report)).toBe(expected);
  });

  test('an observer ignores all reports', () => {
    expect(isAccepted(incarnationReport(7), { isObserver: true })).toBe(false);
  });

  test('an implausible report is logged once, with its sender and both incarnations', () => {
    const runner = memberOf();
    const emitted = runner.send(incarnationReport(Number.MAX_SAFE_INTEGER));
    expect(only(emitted, 'membership.refused')).toEqual([
      {
        type: 'membership.refused',
        peer: 'n2',
        reason:
          'n2 reports incarnation 9007199254740991 of n1, which is implausibly far ahead of the current incarnation 1; ignored',
      },
    ]);
    expect(runner.send(incarnationReport(Number.MAX_SAFE_INTEGER))).toEqual([]);
    expect(runner.value).toEqual({ member: 'settled' });
  });

  test('the node restarts above the highest of several reported incarnations', () => {
    const runner = joining();
    for (const known of [4, 9, 6]) runner.send(incarnationReport(known));
    expect(only(runner.pass(WAIT_MS), 'membership.outlived')).toMatchObject([{ by: 9 }]);
  });
});

describe('a node that announces an outdated incarnation', () => {
  const goodbye = { type: 'membership.goodbye', district: 'town', why: 'goodbye' } as const;
  const answer = (announced: number) => ({
    to: address(3),
    message: { type: 'membership.life', district: 'town', peer: 'n2', announced, known: 7 },
  });

  test('is notified at its address while the newer incarnation is in the view', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2), 7));
    expect(sent(runner.send(receivedFrom('n2', announce(3), 6)))).toEqual([answer(6)]);
    expect(sent(runner.send(receivedFrom('n2', announce(3, { phase: 'joining' }), 2)))).toEqual([
      answer(2),
    ]);
  });

  test('is still notified after the newer incarnation has left gracefully', () => {
    const runner = memberOf();
    runner.send(receivedFrom('n2', announce(2), 7));
    runner.send(receivedFrom('n2', goodbye, 7));
    expect(sent(runner.send(receivedFrom('n2', announce(3), 6)))).toEqual([answer(6)]);
    // An announcement that arrives after the same incarnation's leave message is ignored.
    expect(sent(runner.send(receivedFrom('n2', announce(2), 7)))).toEqual([]);
  });

  test('is notified only by the leader in a large view', () => {
    const countNotifications = (leader: string) => {
      const runner = memberOf();
      for (let k = 3; k < 30; k += 1) runner.send(receivedFrom(`n${k}`, announce(k)));
      runner.send(receivedFrom('n2', announce(2), 7));
      runner.send({ type: 'election.elected', leader, term: 1 });
      return sent(runner.send(receivedFrom('n2', announce(3), 6))).length;
    };
    expect([countNotifications('n1'), countNotifications('n4')]).toEqual([1, 0]);
  });
});
