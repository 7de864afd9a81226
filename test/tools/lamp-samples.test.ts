/**
 * Tests how the lamp benchmark classifies its measurements into samples. No timing is measured
 * here.
 */
import { describe, expect, test } from 'vitest';
import { checkTiming } from '../../protocol/cluster/timing.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { createLampDistrict, fastTiming } from '../../tools/bench/lamp-district.ts';
import {
  callSamples,
  chooseVictim,
  LATENCY_KINDS,
  type LatencySample,
  planSamples,
  selectLatencies,
} from '../../tools/bench/lamp-samples.ts';
import { summariseSamples } from '../../tools/bench/statistics.ts';

const isShared = (intersection: string) => intersection.startsWith('s');
const [planWhole, planShared, callWhole, callReached, callKilled] = LATENCY_KINDS;

describe('a plan', () => {
  const node = (intersection: string, litMs: number | null) => ({ intersection, litMs });

  test('takes effect at an intersection when the last of its nodes has applied it', () => {
    const nodes = [node('s1', 10), node('w1', 7), node('s1', 30), node('s1', 20)];
    expect(planSamples(nodes, isShared)).toEqual([
      { kind: planShared, ms: 30 },
      { kind: planWhole, ms: 7 },
    ]);
  });

  test('has no latency at an intersection where one node never applies it', () => {
    expect(planSamples([node('s1', 10), node('s1', null)], isShared)).toEqual([
      { kind: planShared, ms: null },
    ]);
  });
});

describe('a preemption', () => {
  const call = (intersection: string, greenMs: number | null, ...waitedFor: string[]) => ({
    intersection,
    greenMs,
    waitedFor,
  });

  test('is classified by whether its intersection is shared', () => {
    const calls = [call('w1', 1), call('s1', 2), call('s2', null)];
    expect(callSamples(calls, isShared)).toEqual([
      { kind: callWhole, ms: 1 },
      { kind: callReached, ms: 2 },
      { kind: callReached, ms: null },
    ]);
  });

  test('counts as a killed-holder sample only if it waited for that holder or never turned green', () => {
    const calls = [call('s1', 9, 's1a'), call('s2', 2), call('s3', 8, 's3c'), call('s4', null)];
    expect(callSamples(calls, isShared, new Set(['s1a', 's2a', 's3a']))).toEqual([
      { kind: callKilled, ms: 9 },
      { kind: callKilled, ms: null },
    ]);
  });

  test('benchmark kills the node that shows green, or the other node if the first is protected', () => {
    expect(chooseVictim({ a: 'red', b: 'green' }, () => false)).toBe('b');
    expect(chooseVictim({ a: 'green', b: 'red' }, () => false)).toBe('a');
    expect(chooseVictim({ a: 'green', b: 'red' }, (group) => group === 'a')).toBe('b');
    expect(chooseVictim({ a: 'green', b: 'red' }, () => true)).toBeUndefined();
  });
});

test('a timeout is counted separately and excluded from the percentiles', () => {
  const samples: LatencySample[] = [1, 2, null, 3].map((ms) => ({ kind: callWhole, ms }));
  const { values, missed } = selectLatencies([...samples, { kind: planWhole, ms: 99 }], callWhole);
  expect({ values, missed }).toEqual({ values: [1, 2, 3], missed: 1 });
  expect(summariseSamples(values)).toEqual({ n: 3, median: 2, p99: 3, max: 3 });
});

test('the benchmark’s district and cluster configuration are valid', () => {
  expect(checkTiming(fastTiming)).toEqual([]);
  const checked = checkDistrict(
    createLampDistrict({ name: 'd', port: 40_000, shared: 2, singleNode: 2 }),
  );
  expect('district' in checked ? checked.district.intersections : checked.problems).toHaveLength(4);
});
