/**
 * Tests the relation between φ and the time since the last heartbeat (Hayashibara, Défago, Yared,
 * Katayama: "The φ accrual failure detector", SRDS 2004, section IV).
 */
import { describe, expect, test } from 'vitest';
import {
  computeIntervalStats,
  phiAfter,
  timeToPhiMs,
} from '../../../../machines/cluster/membership/phi-accrual.ts';

const arrivals = { meanMs: 1000, deviationMs: 100 };

test.each([
  // For these delays, the probability that a heartbeat arrives even later is 50 %, 15.87 %, 2.275
  // %, 0.135 % and 0.0032 % respectively, assuming a normal distribution.
  [1000, 0.301],
  [1100, 0.8],
  [1200, 1.643],
  [1300, 2.87],
  [1400, 4.5],
])(
  'φ after %d ms is −log10 of the probability of a later heartbeat: about %d',
  (silenceMs, phi) => {
    const error = phiAfter(silenceMs, arrivals) / phi - 1;
    expect(Math.abs(error)).toBeLessThan(0.06);
  },
);

test('φ grows with the time since the last heartbeat, and is finite for every time and deviation', () => {
  for (const deviationMs of [1, 10, 40, 1000]) {
    let before = 0;
    for (let silenceMs = 0; silenceMs <= 20_000; silenceMs += 50) {
      const phi = phiAfter(silenceMs, { meanMs: 2000, deviationMs });
      expect(phi).toBeGreaterThanOrEqual(before);
      expect(phi).toBeLessThanOrEqual(16);
      before = phi;
    }
    expect(before).toBeGreaterThan(8);
  }
});

test('φ reaches a threshold exactly at the computed time', () => {
  for (const phi of [1, 3, 8, 12, 15.9]) {
    for (const deviationMs of [1, 40, 400]) {
      const silenceMs = timeToPhiMs(phi, { meanMs: 620, deviationMs });
      expect(phiAfter(silenceMs, { meanMs: 620, deviationMs })).toBeCloseTo(phi, 6);
      expect(phiAfter(silenceMs - 1, { meanMs: 620, deviationMs })).toBeLessThan(phi);
    }
  }
});

describe('heartbeat interval statistics', () => {
  const limits = { expectedMs: 320, floorMs: 40 };

  test('use default values while there are few samples', () => {
    expect(computeIntervalStats([], limits)).toEqual({ meanMs: 320, deviationMs: 80 });
    expect(computeIntervalStats([900, 900, 900], limits)).toEqual({ meanMs: 320, deviationMs: 80 });
  });

  test('use the measured mean and standard deviation once there are enough samples', () => {
    expect(computeIntervalStats([200, 400, 200, 400], limits)).toEqual({
      meanMs: 300,
      deviationMs: 100,
    });
  });

  test('have a minimum deviation on a network without jitter, so that φ does not jump', () => {
    expect(computeIntervalStats([320, 320, 320, 320], limits)).toEqual({
      meanMs: 320,
      deviationMs: 40,
    });
  });
});
