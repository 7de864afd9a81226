/**
 * Tests how a node estimates cluster time, bounds the error and discards invalid estimates. The
 * shortest round trip gives the best estimate, and half the round-trip time bounds the error
 * (Cristian, "Probabilistic clock synchronization", Distributed Computing 1989).
 */
import { describe, expect, test } from 'vitest';
import { boundAt } from '../../../../machines/cluster/consensus/clock-estimate.ts';
import { timekeeperMachine } from '../../../../machines/cluster/consensus/timekeeper.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';

const timing = lan();
const INCARNATION = 7;
const input = { id: 'n1', incarnation: INCARNATION, timing };
const startTimekeeper = (nowMs = 1000) => new MachineRunner(timekeeperMachine, input, { nowMs });

type Timekeeper = ReturnType<typeof startTimekeeper>;

/**
 * Creates the leader's response to the time request sent at `sentMs`. `groupMs` is the leader's
 * clock reading.
 */
const timeResponse = (sentMs: number, groupMs: number, term = 1, incarnation = INCARNATION) =>
  receivedFrom('n2', {
    type: 'timekeeper.tell',
    term,
    sentMs,
    groupMs,
    life: incarnation,
  } as const);

/** Triggers a time request immediately, and returns the time at which it was sent. */
const requestTime = (runner: Timekeeper): number => {
  runner.send({ type: 'clock.due', id: 'timekeeper:ask', atMs: runner.nowMs });
  return runner.nowMs;
};

/** Returns the maximum relative drift of two clocks over `ms` milliseconds. */
const drift = (ms: number) => (2 * ms * timing.clockDriftPpmMax) / 1e6;

const elected = (leader: string, term: number) =>
  ({ type: 'election.elected', leader, term }) as const;
const settled = { type: 'holder.settled' } as const;
const jumped = { type: 'clock.jumped', byMs: 5000 } as const;
const timeRequest = (sentMs: number, echo?: { term: number; groupMs: number }) =>
  receivedFrom('n3', { type: 'timekeeper.ask', sentMs, ...(echo && { heard: echo }) } as const, 4);

/**
 * Simulates one time request and its response, with network delays of `thereMs` and `backMs`
 * respectively. Cluster time is 5000 ms ahead of the local clock.
 */
const exchange = (runner: Timekeeper, thereMs: number, backMs: number) => {
  const sentMs = requestTime(runner);
  runner.pass(thereMs);
  const groupMs = runner.nowMs + 5000;
  runner.pass(backMs);
  return only(runner.send(timeResponse(sentMs, groupMs)), 'timekeeper.synced')[0];
};

describe('a follower', () => {
  const backup = (nowMs?: number) => {
    const runner = startTimekeeper(nowMs);
    runner.send(elected('n2', 1));
    return runner;
  };

  test('requests the time immediately, then a few times at short intervals, then every timeSyncMs', () => {
    const runner = startTimekeeper();
    const emitted = runner.send(elected('n2', 1));
    expect(sent(emitted)).toEqual([
      { to: 'n2', message: { type: 'timekeeper.ask', sentMs: 1000 } },
    ]);
    for (const waitMs of [200, 200, 200, 200, 2000, 2000]) {
      expect(sent(runner.pass(waitMs - 1))).toEqual([]);
      expect(typesOf(runner.pass(1))).toContain('timekeeper.ask');
      runner.send(timeResponse(requestTime(runner), runner.nowMs));
    }
  });

  test('requests the time less often while no response arrives, so that a late one is still valid', () => {
    const runner = startTimekeeper();
    runner.send(elected('n2', 1));
    for (const waitMs of [200, 200, 200, 400, 800, 1600, 2000]) {
      expect(sent(runner.pass(waitMs - 1))).toEqual([]);
      expect(typesOf(runner.pass(1))).toContain('timekeeper.ask');
    }
  });

  test.each([
    [1, 1, 5000],
    [10, 0, 5005],
    [0, 10, 4995],
    [30, 10, 5010],
  ])(
    'a follower estimates its clock offset within the error bound (request delay %d ms, response delay %d ms)',
    (there, back, offsetMs) => {
      const synced = exchange(backup(), there, back);
      // The error bound of the clock estimate is half the round-trip time, plus the maximum clock
      // drift since the request was sent.
      const boundMs = (there + back) / 2 + drift(there + back);
      expect(synced).toEqual({
        type: 'timekeeper.synced',
        offsetMs,
        boundMs,
        term: 1,
        isOwn: false,
      });
      expect(Math.abs((synced?.offsetMs ?? 0) - 5000)).toBeLessThanOrEqual(synced?.boundMs ?? 0);
    },
  );

  test('a follower accepts a time response only for a pending request, and only once', () => {
    const runner = backup();
    runner.pass(100);
    const sentMs = runner.nowMs;
    const madeUp = [timeResponse(sentMs, sentMs + 9000), timeResponse(sentMs - 1, sentMs + 9000)];
    for (const answer of madeUp) expect(runner.send(answer)).toEqual([]);
    requestTime(runner);
    expect(typesOf(runner.send(timeResponse(sentMs, sentMs + 5000)))).toEqual([
      'timekeeper.synced',
    ]);
    expect(runner.send(timeResponse(sentMs, sentMs + 9000))).toEqual([]);
  });

  test('a follower reports an error bound that grows with the age of its clock estimate', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    runner.pass(10_000);
    expect(exchange(runner, 0, 100)).toMatchObject({ offsetMs: 5000, boundMs: 1 + drift(10_102) });
  });

  test('retains the best sample, regardless of how many worse samples follow', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    expect(exchange(runner, 50, 0)).toMatchObject({ offsetMs: 5000, boundMs: 1 + drift(52) });
    for (let k = 0; k < 8; k += 1) exchange(runner, 20, 0);
    expect(exchange(runner, 20, 0)).toMatchObject({ offsetMs: 5000, boundMs: 1 + drift(232) });
  });

  test('retains its estimate when the same leader is announced again', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    runner.send(elected('n2', 1));
    expect(exchange(runner, 0, 450)).toMatchObject({ offsetMs: 5000, boundMs: 1 + drift(452) });
  });

  test('prefers a recent sample to an older one whose error bound has grown larger', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    runner.pass(100);
    expect(exchange(runner, 4, 0)).toMatchObject({ offsetMs: 5000, boundMs: 1 + drift(106) });
    runner.pass(2000);
    expect(exchange(runner, 6, 0)).toMatchObject({ offsetMs: 5003, boundMs: 3 + drift(6) });
  });

  test('accepts responses only from the leader of the current term', () => {
    const runner = backup();
    expect(runner.send(timeResponse(1000, 9000, 2))).toEqual([]);
    expect(runner.send({ ...timeResponse(1000, 9000), from: 'n3' })).toEqual([]);
  });

  test.each([
    [
      'a follower ignores a time response that is addressed to an earlier incarnation, whose clock had a different origin',
      timeResponse(990, 9000, 1, INCARNATION - 1),
    ],
    [
      'a follower ignores the response to a request with a send time in the future',
      timeResponse(900_000, 9000),
    ],
  ])('%s', (_, late) => {
    const runner = backup();
    expect(runner.send(late)).toEqual([]);
    expect(exchange(runner, 1, 1)).toMatchObject({ offsetMs: 5000, term: 1 });
  });

  test('discards the samples of the previous term when a new term begins', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    runner.send(elected('n2', 2));
    const sentMs = runner.nowMs;
    runner.pass(40);
    const [synced] = only(runner.send(timeResponse(sentMs, sentMs + 7020, 2)), 'timekeeper.synced');
    expect(synced).toEqual({
      type: 'timekeeper.synced',
      offsetMs: 7000,
      boundMs: 20 + drift(40),
      isOwn: false,
      term: 2,
    });
  });

  test('a follower retains its estimates of earlier leaders’ clocks', () => {
    const runner = backup();
    exchange(runner, 1, 1);
    runner.send(elected('n3', 2));
    runner.send({ ...timeResponse(requestTime(runner), runner.nowMs + 5100, 2), from: 'n3' });
    expect(runner.snapshot.context.estimates).toEqual([
      { term: 1, offsetMs: 5000, boundMs: 1, takenMs: 1000, isOwn: false },
      { term: 2, offsetMs: 5100, boundMs: 0, takenMs: 1002, isOwn: false },
    ]);
  });

  test('retains only the 16 most recent timescales', () => {
    const runner = startTimekeeper();
    for (let term = 1; term <= 18; term += 1) {
      runner.send(elected('n2', term));
      runner.send(timeResponse(1000, 6000, term));
    }
    const terms = runner.snapshot.context.estimates.map(({ term }) => term);
    expect(terms).toEqual(Array.from({ length: 16 }, (_, k) => k + 3));
  });

  describe('after a jump of its own or the leader’s clock', () => {
    test('a follower discards all clock estimates when a time sample contradicts the current estimate', () => {
      const runner = backup();
      exchange(runner, 1, 1);
      const emitted = runner.send(timeResponse(requestTime(runner), runner.nowMs + 5002));
      expect(typesOf(emitted)).toEqual(['timekeeper.voided', 'timekeeper.ask', 'clock.wake']);
      expect(runner.snapshot.context).toMatchObject({
        estimates: [],
        samples: [],
        lastLeaderTimeMs: null,
      });
    });

    test.each([
      [5000 + 1 + drift(2), 'timekeeper.synced'],
      [5000 - 1 - drift(2), 'timekeeper.synced'],
      [5000 + 1.1 + drift(2), 'timekeeper.voided'],
      [5000 - 1.1 - drift(2), 'timekeeper.voided'],
    ])(
      'uses both error bounds to check an offset of %d ms against the estimate of 5000 ms: %s',
      (offsetMs, expectedType) => {
        const runner = backup();
        exchange(runner, 1, 1);
        const emitted = runner.send(timeResponse(requestTime(runner), runner.nowMs + offsetMs));
        expect(typesOf(emitted)).toContain(expectedType);
      },
    );

    test('allows for the drift of both clocks since the last sample', () => {
      const runner = backup();
      exchange(runner, 1, 1);
      runner.pass(10_000);
      const mostMs = 5000 + 1 + drift(10_002) - 0.001;
      expect(
        typesOf(runner.send(timeResponse(requestTime(runner), runner.nowMs + mostMs))),
      ).toEqual(['timekeeper.synced']);
    });

    test('a follower discards all clock estimates and requests the time again when its host reports a clock jump', () => {
      const runner = backup();
      exchange(runner, 1, 1);
      runner.send(elected('n2', 2));
      runner.send(timeResponse(requestTime(runner), runner.nowMs + 5000, 2));
      const emitted = runner.send(jumped);
      expect(typesOf(emitted)).toEqual(['timekeeper.voided', 'timekeeper.ask', 'clock.wake']);
      expect(emitted[0]).toEqual({
        type: 'timekeeper.voided',
        reason: 'the local clock paused or jumped by 5000 ms',
      });
      expect(runner.snapshot.context.estimates).toEqual([]);
      runner.pass(timing.timeSyncMs / 10);
      const [resynced] = only(
        runner.send(timeResponse(requestTime(runner), runner.nowMs + 10_000, 2)),
        'timekeeper.synced',
      );
      expect(resynced).toMatchObject({ offsetMs: 10_000, boundMs: 0, term: 2 });
    });

    test.each([
      [
        'after its host reports a clock jump, a follower ignores responses to earlier time requests, which may have been queued',
        () => jumped,
      ],
      [
        'after a time sample reveals a clock jump, a follower ignores responses to earlier time requests',
        ({ nowMs }: Timekeeper) => timeResponse(nowMs, nowMs + 9000),
      ],
    ])('%s', (_, event) => {
      const runner = backup();
      exchange(runner, 1, 1);
      runner.pass(100);
      const askedMs = requestTime(runner);
      runner.send(event(runner));
      expect(runner.send(timeResponse(askedMs, askedMs + 5000))).toEqual([]);
      runner.pass(1);
      expect(runner.send(timeResponse(askedMs, askedMs + 5000))).toEqual([]);
      expect(typesOf(runner.send(timeResponse(requestTime(runner), runner.nowMs + 9000)))).toEqual([
        'timekeeper.synced',
      ]);
    });
  });

  describe('that proves its presence', () => {
    const echoes = (emitted: Parameters<typeof sent>[0]) =>
      sent(emitted).map(({ message }) =>
        message.type === 'timekeeper.ask' ? (message.heard ?? 'nothing') : message.type,
      );

    test('a follower echoes the leader’s time only after the waiting period that follows joining the cluster', () => {
      const runner = backup();
      runner.send(timeResponse(requestTime(runner), 6000));
      expect(echoes(runner.pass(200))).toEqual(['nothing']);
      runner.send(settled);
      expect(echoes(runner.pass(200))).toEqual([{ term: 1, groupMs: 6000 }]);
    });

    test('echoes the last response of the current term, and none from other terms', () => {
      const runner = backup();
      runner.send(settled);
      runner.send(timeResponse(requestTime(runner), 6000));
      runner.pass(200);
      runner.send(timeResponse(requestTime(runner), 6200));
      expect(echoes(runner.pass(200))).toEqual([{ term: 1, groupMs: 6200 }]);
      expect(echoes(runner.send(elected('n3', 2)))).toEqual(['nothing']);
      expect(echoes(runner.pass(200))).toEqual(['nothing']);
    });

    test('does not echo a response received before its clock jumped', () => {
      const runner = backup();
      runner.send(settled);
      runner.send(timeResponse(requestTime(runner), 6000));
      expect(echoes(runner.send(jumped))).toEqual(['nothing']);
    });
  });
});

describe('a leader', () => {
  const leader = () => {
    const runner = startTimekeeper();
    runner.send(elected('n1', 1));
    return runner;
  };

  test('uses its own clock as cluster time if it is the first leader', () => {
    const runner = startTimekeeper();
    const emitted = runner.send(elected('n1', 1));
    expect(emitted).toEqual([
      { type: 'timekeeper.kept', term: 1, offsetMs: 0, related: [] },
      { type: 'timekeeper.synced', offsetMs: 0, boundMs: 0, term: 1, isOwn: true },
    ]);
    runner.pass(234);
    expect(sent(runner.send(timeRequest(77)))).toEqual([
      {
        to: 'n3',
        message: { type: 'timekeeper.tell', term: 1, sentMs: 77, groupMs: 1234, life: 4 },
      },
    ]);
  });

  test('keeps its previous offset, so that cluster time does not jump on a leader change', () => {
    const runner = startTimekeeper();
    runner.send(elected('n2', 1));
    exchange(runner, 1, 1);
    const emitted = runner.send(elected('n1', 2));
    expect(only(emitted, 'timekeeper.synced')).toMatchObject([{ offsetMs: 5000, term: 2 }]);
    runner.pass(60_000);
    expect(sent(runner.send(timeRequest(0)))).toMatchObject([
      { message: { groupMs: runner.nowMs + 5000, term: 2 } },
    ]);
  });

  test('a new leader reports bounds on its offset from earlier leaders’ clocks, and older estimates give larger bounds', () => {
    const runner = startTimekeeper();
    runner.send(elected('n2', 1));
    exchange(runner, 1, 1);
    runner.send(elected('n3', 2));
    const sentMs = requestTime(runner);
    runner.pass(2);
    runner.send({ ...timeResponse(sentMs, runner.nowMs + 5099, 2), from: 'n3' });
    runner.pass(5000);
    const [timescale] = only(runner.send(elected('n1', 3)), 'timekeeper.kept');
    expect(timescale).toEqual({
      type: 'timekeeper.kept',
      term: 3,
      offsetMs: 5100,
      related: [
        { term: 2, boundMs: 1 + drift(5002) },
        { term: 1, boundMs: 100 + 1 + drift(5004) },
      ],
    });
  });

  test('has an error bound of zero for its own clock, regardless of elapsed time', () => {
    const runner = leader();
    const own = { term: 1, offsetMs: 0, boundMs: 0, takenMs: 1000, isOwn: true };
    expect(runner.snapshot.context.estimates).toEqual([own]);
    expect(boundAt(own, 1_000_000_000, timing)).toBe(0);
  });

  test.each<[string, { term: number; groupMs: number } | undefined, number | null]>([
    ['a leader does not confirm the membership of a peer that echoes no response', undefined, null],
    [
      'a leader treats an echoed time response from its own term as proof that the peer was a member at that time',
      { term: 1, groupMs: 1500 },
      1500,
    ],
    [
      'a leader confirms the membership of a peer that echoes a response with the current time',
      { term: 1, groupMs: 2000 },
      2000,
    ],
    [
      'a leader does not confirm the membership of a peer that echoes a response with a future time',
      { term: 1, groupMs: 2000.1 },
      null,
    ],
    [
      'a leader does not confirm the membership of a peer that echoes a response from a later term',
      { term: 2, groupMs: 1500 },
      null,
    ],
    [
      'a leader does not confirm the membership of a peer that echoes a response from an earlier term',
      { term: 0, groupMs: 1500 },
      null,
    ],
  ])('%s', (_, echo, sinceMs) => {
    const runner = leader();
    runner.pass(1000);
    const present = only(runner.send(timeRequest(77, echo)), 'timekeeper.present');
    const known = { type: 'timekeeper.present', peer: 'n3', term: 1, sinceMs };
    expect(present).toEqual(sinceMs === null ? [] : [known]);
  });

  test('a leader whose clock jumps answers no more time requests in its term, because that clock defines cluster time', () => {
    const runner = leader();
    expect(typesOf(runner.send(jumped))).toEqual(['timekeeper.voided']);
    expect(runner.send(timeRequest(77, { term: 1, groupMs: 1000 }))).toEqual([]);
    expect(only(runner.pass(10_000), 'timekeeper.synced')).toEqual([]);
    const emitted = runner.send(elected('n1', 2));
    expect(only(emitted, 'timekeeper.kept')).toEqual([
      { type: 'timekeeper.kept', term: 2, offsetMs: 0, related: [] },
    ]);
  });

  test('is the only node that responds to time requests', () => {
    expect(startTimekeeper().send(timeRequest(0))).toEqual([]);
  });
});
