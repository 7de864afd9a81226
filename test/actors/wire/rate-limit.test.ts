/**
 * Tests that a message flood is rate-limited, low-priority messages first, without affecting other
 * senders.
 */
import { describe, expect, test } from 'vitest';
import { CounterBound, TERM_STEP_MAX } from '../../../actors/wire/counter-bound.ts';
import { RateLimit } from '../../../actors/wire/rate-limit.ts';
import { RejectionLog } from '../../../actors/wire/rejection-log.ts';
import { SeenMacs } from '../../../actors/wire/seen-macs.ts';
import { encode } from '../../../protocol/cluster/codec.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { keyring } from '../../transport/keys.ts';
import { announce, beat, createWireInCluster, injectMessage, sender } from './wire-fixture.ts';

const clock = () => {
  let nowMs = 0;
  return {
    now: () => nowMs,
    pass: (ms: number) => {
      nowMs += ms;
    },
  };
};

/** Returns how many of `count` simultaneous messages are accepted. */
const countAccepted = (
  limiter: RateLimit,
  count: number,
  messageAt: (k: number) => [string, string],
) =>
  Array.from({ length: count }, (_, k) => limiter.allows(...messageAt(k))).filter(Boolean).length;

const withPeer = () => {
  const time = clock();
  const limiter = new RateLimit(time.now);
  limiter.onPeerJoined('n2');
  return { limiter, ...time };
};

describe('the rate limit for a known peer', () => {
  test('drops excess low-priority messages, but not votes or acknowledgements', () => {
    const { limiter } = withPeer();
    expect(countAccepted(limiter, 20_000, () => ['n2', 'detector.beat'])).toBe(1_000);
    for (const type of ['election.vote', 'election.claim', 'replica.ack', 'lease.grant']) {
      expect(countAccepted(limiter, 5_000, () => ['n2', type])).toBe(5_000);
    }
  });

  test('accepts more messages as time passes', () => {
    const { limiter, pass } = withPeer();
    countAccepted(limiter, 20_000, () => ['n2', 'detector.beat']);
    pass(1_000);
    expect(countAccepted(limiter, 20_000, () => ['n2', 'detector.beat'])).toBe(500);
  });

  test('is not affected by a flood from unknown senders, whatever ids they use', () => {
    const { limiter } = withPeer();
    expect(countAccepted(limiter, 50_000, (k) => [`s${k}`, 'election.vote'])).toBe(2_000);
    expect(countAccepted(limiter, 900, () => ['n2', 'detector.beat'])).toBe(900);
  });

  test('no longer applies after the peer has left: the peer counts as an unknown sender', () => {
    const { limiter } = withPeer();
    limiter.onPeerLeft('n2');
    expect(countAccepted(limiter, 5_000, () => ['n2', 'election.vote'])).toBe(2_000);
  });
});

describe('the term bound', () => {
  test('rejects terms that are far ahead, so that forged terms cannot exhaust the range', () => {
    const { now, pass } = clock();
    const terms = new CounterBound(now, TERM_STEP_MAX);
    expect(terms.allows(TERM_STEP_MAX)).toBe(true);
    expect(terms.allows(2 ** 40)).toBe(false);
    for (let second = 0; second < 3_600; second += 1) {
      for (let k = 0; k < 10; k += 1) terms.allows(Number.MAX_SAFE_INTEGER);
      pass(1_000);
    }
    // After one hour of messages with forged terms, the highest accepted term is still below
    // 1/30,000,000 of `Number.MAX_SAFE_INTEGER`.
    expect(terms.allows(3_602 * TERM_STEP_MAX)).toBe(false);
    expect(3_602 * TERM_STEP_MAX).toBeLessThan(Number.MAX_SAFE_INTEGER / 30_000_000);
  });

  test('lets a node that was offline accept the term reached after years of elections within seconds', () => {
    const { now, pass } = clock();
    const terms = new CounterBound(now, TERM_STEP_MAX);
    const term = 1_000_000;
    let seconds = 0;
    while (!terms.allows(term)) {
      pass(1_000);
      seconds += 1;
    }
    expect(seconds).toBeLessThan(20);
    terms.advanceTo(term);
    expect(terms.allows(term + TERM_STEP_MAX)).toBe(true);
  });

  test('rises by only one step per second, even if every accepted term is entered immediately', () => {
    const { now, pass } = clock();
    const terms = new CounterBound(now, TERM_STEP_MAX);
    let term = 0;
    for (let k = 0; k < 600; k += 1) {
      while (terms.allows(term + TERM_STEP_MAX - 1)) {
        term += TERM_STEP_MAX - 1;
        terms.advanceTo(term);
      }
      pass(100);
    }
    expect(term).toBeGreaterThan(50 * TERM_STEP_MAX);
    expect(term).toBeLessThan(63 * TERM_STEP_MAX);
  });

  test('starts from the stored term after a restart, and gains at most one step', () => {
    const { now, pass } = clock();
    for (let restart = 0, term = 1_000_000; restart < 10; restart += 1) {
      const terms = new CounterBound(now, TERM_STEP_MAX);
      terms.advanceTo(term);
      expect(terms.allows(term)).toBe(true);
      expect(terms.allows(term + 2 * TERM_STEP_MAX)).toBe(false);
      pass(500);
      term += TERM_STEP_MAX;
      expect(terms.allows(term)).toBe(true);
    }
  });

  test('never rejects terms that result from normal elections', () => {
    const { now, pass } = clock();
    const terms = new CounterBound(now, TERM_STEP_MAX);
    const rejected: number[] = [];
    for (let term = 1; term < 3 * TERM_STEP_MAX; term += 1) {
      if (!terms.allows(term)) rejected.push(term);
      terms.advanceTo(term);
      pass(100);
    }
    expect(rejected).toEqual([]);
  });

  test('keeps a term that is far ahead from all machines and logs it once', async () => {
    const world = await createWireInCluster();
    const ahead = { ...beat, term: 2 ** 40 };
    expect(injectMessage(world, encode(ahead, sender()))).toMatchObject([
      {
        type: 'wire.refused',
        reason: expect.stringMatching(/term 1099511627776, more than 65536/),
      },
    ]);
    expect(injectMessage(world, encode(ahead, sender()))).toEqual([]);
    world.send({ type: 'election.advanced', term: 2 ** 40 - 5 });
    expect(injectMessage(world, encode(ahead, sender()))).toHaveLength(1);
  });
});

describe('the log position in a message', () => {
  const entry = { term: 7, command: { kind: 'term.open' as const, leader: 'n2' } };
  const end = { prevIndex: 3, prevTerm: 1, commit: 0 };
  const prepare = { type: 'replica.prepare' as const, term: 5, ...end };
  const chunk = {
    type: 'replica.chunk' as const,
    term: 5,
    index: 9,
    offset: 0,
    total: 1,
    data: 'x',
  };
  test.each<[string, Message]>([
    ['entries', { ...prepare, entries: [entry] }],
    ['the preceding entry', { ...prepare, prevTerm: 6, entries: [] }],
    ['a snapshot', { ...chunk, indexTerm: 6 }],
    ['the last log entry', { type: 'election.poll', term: 5, lastTerm: 6, lastIndex: 1 }],
  ])('must not have a later term than the message: %s', async (_, message) => {
    const world = await createWireInCluster();
    const reason = expect.stringMatching(/in term 5 refers to a log entry in term [67]/);
    expect(injectMessage(world, encode(message, sender()))).toMatchObject([
      { type: 'wire.refused', reason },
    ]);
  });

  test('must not be far beyond the end of the node’s own log', async () => {
    const world = await createWireInCluster();
    const far = { ...chunk, indexTerm: 5, index: 2 ** 40 };
    const reason = expect.stringMatching(/log index 1099511627776, more than 16777216 ahead/);
    expect(injectMessage(world, encode(far, sender()))).toMatchObject([
      { type: 'wire.refused', reason },
    ]);
    const near = { ...far, index: 16_777_216 };
    expect(injectMessage(world, encode(near, sender()))).toMatchObject([{ type: 'replica.chunk' }]);
  });
});

test('rejections are counted by reason and source, for a limited number of sources', () => {
  const { now } = clock();
  const reports: string[] = [];
  const rejections = new RejectionLog({ now, report: (reason) => reports.push(reason) });
  let details = 0;
  const detail = () => {
    details += 1;
    return 'it is wrong';
  };
  for (let k = 0; k < 10_000; k += 1) {
    rejections.add({ why: 'forged', source: `10.0.${k >> 8}.${k & 255}`, detail });
    rejections.add({ why: 'not JSON', source: '10.0.0.1', detail });
  }
  const counts = rejections.counts();
  expect(counts.length).toBeLessThan(110);
  const sum = (why: string) =>
    counts.filter((one) => one.why === why).reduce((all, { count }) => all + count, 0);
  expect([sum('forged'), sum('not JSON')]).toEqual([10_000, 10_000]);
  expect(counts).toContainEqual({ why: 'not JSON', source: '10.0.0.1', count: 10_000 });
  // The detail text is computed only for rejections that are logged.
  expect({ reports: reports.length, details }).toEqual({ reports: 2, details: 2 });
});

test('a verified MAC is cached until thousands of newer MACs have been verified', () => {
  const seals = new SeenMacs();
  const keys = keyring();
  const sealedAs = (counter: number) => keys.seal(encode(beat, sender({ counter })), 'node');
  const first = sealedAs(1);
  expect(seals.has(first)).toBe(false);
  seals.add(first);
  expect(seals.has(Uint8Array.from(first))).toBe(true);
  for (let counter = 2; counter <= 8_192; counter += 1) seals.add(sealedAs(counter));
  expect(seals.has(first)).toBe(true);
  seals.add(sealedAs(9_000));
  expect(seals.has(first)).toBe(false);
});

test('a __proto__ key is rejected anywhere in a message', async () => {
  const world = await createWireInCluster();
  for (const text of [
    '"__proto__":{"leader":7}',
    '"intersection":{"id":"x","digest":"0123456789abcdef","__proto__":{}}',
  ]) {
    const bytes = Buffer.from(encode(announce(), sender())).toString();
    const forged = new TextEncoder().encode(bytes.replace('"payload":{', `"payload":{${text},`));
    const [refused] = injectMessage(world, forged);
    if (refused)
      expect(refused).toMatchObject({
        reason: expect.stringContaining('contains a __proto__ key'),
      });
    expect(world.delivered.some(({ type }) => type === 'membership.announce')).toBe(false);
  }
  const named = encode(announce(), sender({ id: '__proto__' }));
  expect(injectMessage(world, named)).toMatchObject([{ type: 'wire.refused' }]);
});
