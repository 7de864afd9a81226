/**
 * Tests which lamp sequences a lamp driver rejects. Each rejection message names the signal group,
 * the lamp states and the times.
 */
import { describe, expect, test } from 'vitest';
import { type CompactTimeline, setUpDriver, timelines } from './crossing.ts';

/** A green from 6 s to 16 s, followed by amber and red clearance. */
const green: CompactTimeline = ['red', 6, 'green', 16, 'amber', 19, 'red', 21];

describe('sequence validation', () => {
  const late = 'the command arrived too late: deadline 5000 ms, now 7000 ms';
  const sequence = (shorts: Record<string, CompactTimeline>, rest: object = {}) => ({
    incarnation: 1,
    counter: 9,
    notAfterMs: 100_000,
    timelines: timelines(shorts),
    ...rest,
  });
  test.each([
    [
      'the lamp driver rejects a sequence with a lower counter',
      { north: green },
      { counter: 0 },
      'stale command from n1: 1.0 is not newer than 1.1',
    ],
    [
      'the lamp driver rejects a sequence with a repeated counter',
      { north: green },
      { counter: 1 },
      'stale command from n1: 1.1 is not newer than 1.1',
    ],
    [
      'the lamp driver rejects a sequence from an older incarnation',
      { north: green },
      { incarnation: 0 },
      'stale command from n1: 0.9 is not newer than 1.1',
    ],
    [
      'the lamp driver rejects a sequence that arrives after its deadline',
      { north: green },
      { notAfterMs: 5_000 },
      late,
    ],
    [
      'the lamp driver rejects a sequence that is entirely in the past',
      { north: ['red', 6] },
      {},
      'the whole sequence is in the past (now 7000 ms)',
    ],
    [
      'the lamp driver rejects a sequence that does not end in red',
      { north: ['green', 20] },
      {},
      'north: the timeline does not end in red',
    ],
    [
      'the lamp driver rejects a sequence that ends too far in the future',
      { north: ['red', 400] },
      {},
      'north: ends at 400000 ms, more than 300000 ms after the current time (7000 ms)',
    ],
    [
      'the lamp driver rejects a sequence with an invalid end time',
      { north: ['red', Number.NaN] },
      {},
      'north: red has an invalid end time: NaN',
    ],
    [
      'the lamp driver rejects a sequence whose end times decrease',
      { north: ['red', 20, 'red', 15] },
      {},
      'north: red ends at 15000 ms, before the previous step ends at 20000 ms',
    ],
    [
      'the lamp driver rejects a sequence that contains flashing',
      { north: ['flashingAmber', 20, 'red', 30] },
      {},
      'north: flashingAmber is not allowed in a sequence',
    ],
    [
      'the lamp driver rejects a green without amber',
      { north: ['green', 16, 'red', 30] },
      {},
      'north: red from 16000 ms to 30000 ms cannot follow green from 7000 ms to 16000 ms',
    ],
    [
      'the lamp driver rejects a short amber',
      { north: ['green', 16, 'amber', 18, 'red', 30] },
      {},
      'north: amber from 16000 ms to 18000 ms is shorter than the required 3000 ms',
    ],
    [
      'the lamp driver rejects a future green that is shorter than its minimum',
      { north: ['red', 10, 'green', 14, 'amber', 17, 'red', 30] },
      {},
      'north: green from 10000 ms to 14000 ms is shorter than the minimum of 5000 ms',
    ],
    [
      'the lamp driver rejects a pair of conflicting greens',
      {
        north: ['red', 10, 'green', 20, 'amber', 23, 'red', 30],
        east: ['red', 19, 'green', 29, 'amber', 32, 'red', 33],
      },
      {},
      'east: green from 19000 ms to 29000 ms conflicts with north: green from 10000 ms to 20000 ms',
    ],
    [
      'the lamp driver rejects a conflicting green during the red clearance',
      {
        north: ['red', 10, 'green', 20, 'amber', 23, 'red', 30],
        east: ['red', 24, 'green', 30, 'amber', 33, 'red', 33],
      },
      {},
      'east: green from 24000 ms to 30000 ms overlaps the red clearance of north, which ends at 25000 ms',
    ],
    [
      'the lamp driver rejects a protected turn against oncoming traffic',
      {
        south: ['red', 10, 'green', 20, 'amber', 23, 'red', 30],
        left: ['red', 10, 'green', 20, 'amber', 23, 'red', 30],
      },
      {},
      'left: green from 10000 ms to 20000 ms conflicts with south: green from 10000 ms to 20000 ms',
    ],
    [
      'the lamp driver rejects a sequence for an unknown group',
      {},
      { timelines: { west: [] } },
      'unknown signal group west',
    ],
    [
      'the lamp driver rejects a sequence that omits a signal group',
      {},
      { timelines: { north: [] } },
      'south: timeline is missing, although n1 commands this signal group',
    ],
  ] as const)('%s', (_, shorts, rest, reason) => {
    const { clock, driver, send, history } = setUpDriver();
    expect(send({ east: ['red', 50] })).toBeUndefined();
    clock.run(7_000);
    expect(driver.accept(sequence(shorts, rest)).refused).toBe(reason);
    clock.run(40_000);
    expect(history('north')).toBe('red 0');
  });

  test('a sequence that cuts the current green short is rejected, and the green continues', () => {
    const { clock, send, history } = setUpDriver();
    send({ north: green });
    clock.run(15_000);
    expect(send({ north: ['red', 30] })).toBe(
      'north: red from 15000 ms to 30000 ms cannot follow green from 6000 ms to 15000 ms',
    );
    clock.run(18_000);
    expect(history('north')).toBe('red 0, green 6, amber 16');
  });

  test('after a node has left, the lamp driver rejects its new sequences and completes the last accepted one', () => {
    const { clock, driver, send, history } = setUpDriver();
    send({ north: green });
    clock.run(10_000);
    driver.leave('n1', 1);
    expect(send({ north: green })).toBe(
      'stale command from n1: 1.2 is not newer than the leave message of incarnation 1',
    );
    clock.run(30_000);
    expect(history('north')).toBe('red 0, green 6, amber 16, red 19, flashingAmber 21');
    expect(
      driver.accept(sequence({ north: ['red', 60] }, { incarnation: 2, counter: 0 })).refused,
    ).toBeUndefined();
  });
});
