/**
 * Tests that each message of an incarnation is accepted exactly once, even if the network reorders
 * or duplicates it.
 */
import { expect, test } from 'vitest';
import { ReplayWindows } from '../../../actors/wire/replay-window.ts';
import { seeded } from '../../transport/seeded-random.ts';

test('each counter is accepted exactly once, in any order within the window', () => {
  for (let seed = 0; seed < 20; seed += 1) {
    const random = seeded(seed);
    const freshness = new ReplayWindows(() => 0);
    const sent = Array.from({ length: 5000 }, (_, counter) => counter);
    const order = sent
      .flatMap((counter) => (random() < 0.3 ? [counter, counter] : [counter]))
      .map((counter) => ({ counter, at: counter + random() * 800 }))
      .sort((a, b) => a.at - b.at);
    const accepted = order.filter(({ counter }) => freshness.isNew('n2 1', counter));
    expect(accepted.map(({ counter }) => counter).sort((a, b) => a - b)).toEqual(sent);
  }
});

test('a counter older than the window is rejected, although it is not stored', () => {
  const freshness = new ReplayWindows(() => 0);
  expect(freshness.isNew('n2 1', 10_000)).toBe(true);
  expect(freshness.isNew('n2 1', 10_000 - 1024)).toBe(false);
  expect(freshness.isNew('n2 1', 10_000 - 1023)).toBe(true);
  expect(freshness.isNew('n2 1', 0)).toBe(false);
});

test('each incarnation has its own window', () => {
  const freshness = new ReplayWindows(() => 0);
  for (const senderKey of ['n2 1', 'n2 2', 'n3 1']) {
    expect(freshness.isNew(senderKey, 7)).toBe(true);
    expect(freshness.isNew(senderKey, 7)).toBe(false);
  }
});

test('the least recently active incarnation is evicted first', () => {
  const freshness = new ReplayWindows(() => 0);
  for (let k = 0; k < 2000; k += 1) freshness.isNew(`n${k}`, 1);
  freshness.isNew('n0', 2);
  freshness.isNew('one more', 1);
  expect(freshness.isNew('n0', 1)).toBe(false);
  expect(freshness.isNew('n1', 1)).toBe(true);
});
