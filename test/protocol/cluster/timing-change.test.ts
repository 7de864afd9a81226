/**
 * Tests which keys of the cluster configuration can be changed in a running district, and the
 * errors for those that cannot.
 */
import { describe, expect, test } from 'vitest';
import { lan, type Timing } from '../../../protocol/cluster/timing.ts';
import {
  checkTimingChange,
  describeEffectiveTime,
  listTimingChanges,
  RIGHT_OF_WAY_KEYS,
} from '../../../protocol/cluster/timing-change.ts';

const problemsOf = (to: Partial<Timing>, from: Partial<Timing> = {}) =>
  checkTimingChange({ ...lan(), ...from }, { ...lan(), ...to }).map(
    ({ path, message }) => `${path.join('.')}: ${message}`,
  );

describe('a configuration change', () => {
  test.each<[string, Partial<Timing>]>([
    ['the peer and leader timeouts', { heartbeatTimeoutMs: 4000, leaderSilenceMs: 1500 }],
    ['the heartbeat interval, if both timeouts are long enough', { beatMs: 400 }],
    ['the lease duration', { leaseMs: 1200 }],
    ['the spacing of candidates', { placeSpacingMs: 200, electionTimeoutMs: 6000 }],
    ['timescale parameters, if they are lowered', { rightHorizonMs: 40_000, clockBoundMsMax: 190 }],
    ['the maximum clock drift, if it is lowered', { clockDriftPpmMax: 200 }],
  ])('may change %s', (_, to) => {
    expect(problemsOf(to)).toEqual([]);
  });

  test.each(RIGHT_OF_WAY_KEYS)(
    'a configuration change may not raise a right-of-way timing limit, and the error message gives the remedy (%s)',
    (key) => {
      const [problem, ...others] = problemsOf({ [key]: lan()[key] + 1 });
      expect(others).toEqual([]);
      expect(problem).toMatch(
        new RegExp(`^timing.${key}: cannot be raised from ${lan()[key]} .* Stop all nodes`),
      );
    },
  );

  test('that changes nothing is rejected', () => {
    expect(problemsOf({})).toEqual(['timing: no value differs from the active configuration']);
  });

  test('may not make the heartbeat interval too long for either the old or the new timeout', () => {
    const slow = { beatMs: 600, heartbeatTimeoutMs: 6000, leaderSilenceMs: 2500 };
    const patterns = [
      /^timing.beatMs: 3 times the longer heartbeat interval \(600 ms\) .* shorter leaderSilenceMs \(1200 ms\)/,
    ];
    expect(problemsOf(slow)).toEqual(patterns.map((one) => expect.stringMatching(one)));
    expect(problemsOf({}, slow)).toEqual(patterns.map((one) => expect.stringMatching(one)));
    // The same change is accepted in two steps: first raise the timeouts, then the heartbeat
    // interval.
    const longerTimeouts = { heartbeatTimeoutMs: 6000, leaderSilenceMs: 2500 };
    expect(problemsOf(longerTimeouts)).toEqual([]);
    expect(problemsOf(slow, longerTimeouts)).toEqual([]);
  });

  test('must result in a valid configuration, and all problems are reported together', () => {
    const problems = problemsOf({ beatMs: 2000, leaseMs: 5000, rightHorizonMs: 90_000 });
    for (const key of ['beatMs', 'leaderSilenceMs', 'leaseMs', 'rightHorizonMs']) {
      expect(problems.some((problem) => problem.startsWith(`timing.${key}:`))).toBe(true);
    }
  });

  test('is described key by key, including when each key takes effect', () => {
    const to = { ...lan(), retryMs: 500, beatMs: 300 };
    expect(listTimingChanges(lan(), to)).toEqual(['beatMs 320 → 300', 'retryMs 600 → 500']);
    expect(describeEffectiveTime('beatMs')).toMatch(/next starts the timer/);
    expect(describeEffectiveTime('leaseMs')).toMatch(/longest lease ever configured/);
    for (const key of RIGHT_OF_WAY_KEYS)
      expect(describeEffectiveTime(key)).toMatch(/when the next leader starts its term/);
  });
});
