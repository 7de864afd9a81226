/** Tests the order in which the inspector server releases messages, and how long it holds them. */
import { expect, test } from 'vitest';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { HOLD_MS, TimeMerger } from '../../../visualizer/inspector/time-merger.ts';

const START_MS = 1000;

const createMerger = (senders = ['a', 'b', 'silent']) => {
  const clock = new VirtualClock(START_MS);
  const merger = new TimeMerger({ listSenders: () => senders, clock, wall: clock.now });
  const released: string[] = [];
  /** The first letter of `text` is the sender. */
  const add = (text: string, createdAtMs: number, { from = '', bytes = 1 } = {}) =>
    merger.add(text.charAt(0), {
      createdAtMs,
      sourceId: `${from}/election`,
      bytes,
      release: () => released.push(text),
    });
  const wait = (ms: number) => clock.run(clock.now() + ms);
  return { merger, released, add, wait };
};

test('a vote that arrives a batch late is released between the request and the victory', () => {
  const { released, add, wait } = createMerger();
  add('a asks', 910);
  add('a leads', 930);
  wait(100);
  add('b votes', 920);
  wait(HOLD_MS);
  expect(released).toEqual(['a asks', 'b votes', 'a leads']);
});

test.each([
  ['correct', 990],
  ['an hour ahead', 3_600_000],
  ['an hour behind', -3_600_000],
  ['missing', Number.NaN],
])('a message whose time is %s is held for less than 500 ms', (_, createdAtMs) => {
  const { released, add, wait } = createMerger();
  add('a', createdAtMs);
  wait(HOLD_MS - 1);
  expect(released).toEqual([]);
  wait(499 - HOLD_MS);
  expect(released).toEqual(['a']);
});

test('a sender whose clock is ahead does not force out the later messages of the others', () => {
  const { released, add, wait } = createMerger();
  add('a', 3_600_000);
  wait(HOLD_MS - 1);
  add('b', START_MS + 300);
  wait(1);
  expect(released).toEqual(['a']);
});

test('the messages of one sender keep their order when its clock is set back', () => {
  const { released, add, wait } = createMerger();
  add('a first', 990);
  add('a second', 500);
  wait(HOLD_MS);
  expect(released).toEqual(['a first', 'a second']);
});

test.each(['ab', 'ba'])(
  'within one millisecond, a request precedes its response (order of arrival: %s)',
  (order) => {
    const { released, add, wait } = createMerger();
    const batches: Record<string, () => void> = {
      a: () => {
        add('a asks', 990);
        add('a receives the vote', 990, { from: 'b' });
        add('a leads', 990);
      },
      b: () => {
        add('b receives the request', 990, { from: 'a' });
        add('b votes', 990);
      },
    };
    for (const sender of order) batches[sender]?.();
    wait(HOLD_MS);
    expect(released).toEqual([
      'a asks',
      'b receives the request',
      'b votes',
      'a receives the vote',
      'a leads',
    ]);
  },
);

test('a message is not held once every sender has one waiting', () => {
  const { released, add } = createMerger(['a', 'b']);
  add('a', 920);
  add('b', 910);
  expect(released).toEqual(['b']);
});

test('a flood is released early, so that memory stays bounded', () => {
  const { released, add } = createMerger();
  for (let k = 0; k < 100; k += 1) add('a', 990, { bytes: 2 ** 20 });
  expect(released).toHaveLength(100 - 16);
});

test('a closed merger releases nothing', () => {
  const { merger, released, add, wait } = createMerger();
  add('a', 990);
  merger.close();
  add('b', 990);
  wait(2 * HOLD_MS);
  expect(released).toEqual([]);
});
