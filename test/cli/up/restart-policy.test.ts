/**
 * Tests that crashed nodes are restarted indefinitely with exponential backoff, and that
 * deliberately stopped nodes are not restarted.
 */
import { describe, expect, test } from 'vitest';
import { type RestartAfter, RestartPolicy } from '../../../cli/up/restart-policy.ts';

/** Creates a restart policy that runs in virtual time, and records each restart. */
const supervisor = (after: RestartAfter, random = () => 0) => {
  const starts: { node: string; waitMs: number }[] = [];
  let nowMs = 0;
  const policy = new RestartPolicy({
    after,
    random,
    now: () => nowMs,
    start: (node) => {
      starts.push({ node, waitMs: Number.NaN });
      policy.onNodeStarted(node);
    },
    later: (act, ms) => {
      nowMs += ms;
      act();
      Object.assign(starts.at(-1) ?? {}, { waitMs: ms });
    },
  });
  const end = (code: number | null, signal: NodeJS.Signals | null = null, ranMs = 100) => {
    nowMs += ranMs;
    return policy.onNodeExited({ name: 'n1', code, signal, stderrLines: [] });
  };
  policy.onNodeStarted('n1');
  return { policy, starts, end };
};

const waits = ({ starts }: ReturnType<typeof supervisor>) => starts.map(({ waitMs }) => waitMs);

describe('by default, the supervisor', () => {
  test('doubles the delay after each crash, up to 30 s, and never stops retrying', () => {
    const run = supervisor(undefined);
    for (let crash = 0; crash < 100; crash += 1) run.end(4);
    expect(waits(run).slice(0, 8)).toEqual([500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]);
    expect(waits(run)).toHaveLength(100);
    expect(Math.max(...waits(run))).toBe(30_000);
  });

  test('applies jitter of up to half the delay, so that nodes do not restart simultaneously', () => {
    let randomValue = 0;
    const run = supervisor(undefined, () => {
      randomValue += 0.25;
      return randomValue;
    });
    for (let crash = 0; crash < 3; crash += 1) run.end(4);
    expect(waits(run)).toEqual([500 * 0.875, 1000 * 0.75, 2000 * 0.625]);
  });

  test('resets the delay after a node has run for a minute', () => {
    const run = supervisor(undefined);
    for (let crash = 0; crash < 5; crash += 1) run.end(1);
    run.end(4, null, 60_000);
    run.end(4);
    expect(waits(run).slice(5)).toEqual([500, 1000]);
  });

  test.each<[string, number | null, NodeJS.Signals | null]>([
    ['was killed', null, 'SIGKILL'],
    ['was terminated', null, 'SIGTERM'],
    ['exited successfully', 0, null],
    ['exited because of invalid input', 2, null],
    ['found a duplicate of its id', 3, null],
  ])('does not restart a node that %s', (_, code, signal) => {
    const run = supervisor(undefined);
    expect(run.end(code, signal)).toBeUndefined();
    expect(run.starts).toEqual([]);
  });

  test.each<NodeJS.Signals>(['SIGSEGV', 'SIGABRT', 'SIGBUS'])('treats %s as a crash', (signal) => {
    const run = supervisor(undefined);
    expect(run.end(null, signal)).toBe('restarting in 0.5 s');
  });
});

test('with --restart, a node is always restarted after the given delay, except after an operator error', () => {
  const run = supervisor(5);
  for (const end of [() => run.end(null, 'SIGKILL'), () => run.end(0), () => run.end(4)]) end();
  for (const code of [2, 3]) expect(run.end(code)).toBeUndefined();
  expect(waits(run)).toEqual([5000, 5000, 5000]);
});

test('with --no-restart, no node is restarted', () => {
  expect(supervisor(false).end(4)).toBeUndefined();
});

test('no node is restarted while the district is shutting down', () => {
  const run = supervisor(undefined);
  run.policy.stop();
  expect(run.end(4)).toBeUndefined();
});
