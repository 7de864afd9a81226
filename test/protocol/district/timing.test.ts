/**
 * Tests that the default timing is valid, and that differences between cluster configurations are
 * detected and described.
 */
import { describe, expect, test } from 'vitest';
import {
  checkTiming,
  contractDifferences,
  contractDigest,
  discoveryDefault,
  lan,
  loopback,
  type Timing,
} from '../../../protocol/cluster/timing.ts';

const contract = (rest: Partial<Timing> = {}) => ({
  timing: { ...lan(), ...rest },
  discovery: discoveryDefault,
});

test('the default timings satisfy all constraints', () => {
  expect(checkTiming(lan())).toEqual([]);
  expect(checkTiming(loopback())).toEqual([]);
});

test.each([
  ['a heartbeat interval longer than T_hb / 4', { beatMs: 751 }, ['beatMs', 'leaderSilenceMs']],
  ['a probe timeout longer than T_hb / 4', { probeTimeoutMs: 751 }, ['probeTimeoutMs']],
  [
    'a leader timeout shorter than three heartbeat intervals',
    { leaderSilenceMs: 900, leaseMs: 900 },
    ['leaderSilenceMs'],
  ],
  ['a leader timeout longer than T_hb', { leaderSilenceMs: 3001 }, ['leaderSilenceMs']],
  [
    'a candidate spacing that does not fit into T_elect',
    { placeSpacingMs: 600 },
    ['placeSpacingMs'],
  ],
  ['a lease longer than the leader timeout', { leaseMs: 1201 }, ['leaseMs']],
  ['a lease too short for a retry', { leaseMs: 600 }, ['retryMs']],
  ['a discovery period with only one announcement', { joinAnnounceMs: 700 }, ['joinAnnounceMs']],
] as const)('%s is reported with its path and value', (_, rest, keys) => {
  const problems = checkTiming({ ...lan(), ...rest });
  expect(problems.map(({ path }) => path)).toEqual(keys.map((key) => ['timing', key]));
  for (const { message } of problems) expect(message).toMatch(/\(is \d+\)$/);
});

describe('two cluster configurations', () => {
  test('have the same digest if they are equal, regardless of key order', () => {
    const { timing, discovery } = contract();
    const reversed = Object.fromEntries(Object.entries(timing).reverse()) as Timing;
    expect(contractDigest({ discovery, timing: reversed })).toBe(contractDigest(contract()));
  });

  test('have different digests when any value differs', () => {
    const digests = Object.keys(lan()).map((key) => contractDigest(contract({ [key]: 7 })));
    digests.push(contractDigest({ timing: lan(), discovery: { ...discoveryDefault, port: 5008 } }));
    expect(new Set([...digests, contractDigest(contract())]).size).toBe(digests.length + 1);
  });

  test('are compared key by key, with both values of each difference', () => {
    expect(contractDifferences(contract(), contract())).toEqual([]);
    expect(contractDifferences(contract(), contract({ beatMs: 321, retryMs: 1 }))).toEqual([
      'timing.beatMs: 321 instead of 320',
      'timing.retryMs: 1 instead of 600',
    ]);
    const { beatMs: _, ...less } = lan();
    expect(contractDifferences({ timing: less }, { timing: lan() })).toEqual([
      'timing.beatMs: 320 instead of no value',
    ]);
  });
});

test('a horizon that allows too much clock drift is reported with the computed drift', () => {
  expect(checkTiming({ ...lan(), rightHorizonMs: 90_000 })).toEqual([
    {
      path: ['timing', 'clockBoundMsMax'],
      message:
        'must be more than twice the 180 ms by which clocks may drift apart with rightHorizonMs 90000 (is 200)',
    },
  ]);
});
