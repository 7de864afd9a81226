/** The search finds what the rule on progression allows, and gives spare time to the main street. */
import { expect, test } from 'vitest';
import { listLosses } from './progression-losses.ts';
import { protectTurns, readStreet, retime, retimeWith, street } from './street-fixture.ts';

test('if the cycles with the least delay break the rule, the best of the others is found', () => {
  const text = readStreet('light-traffic');
  const cycles = { minS: 70, maxS: 120 };
  const [shortest, allowed] = [retime(text, { minS: 70 }), retime(text, { minS: 110 })];
  expect(listLosses(shortest)).not.toEqual([]);
  expect(listLosses(allowed)).toEqual([]);
  const result = retimeWith(text, { cycles });
  expect(listLosses(result)).toEqual([]);
  expect(result.delayS?.after).toBeLessThan(1.02 * (allowed.delayS?.after ?? 0));
});

test('signals that share a band across a signal that was not chosen change their cycle together', () => {
  const text = protectTurns(
    street(
      3,
      'Control Type,2,2',
      'Offset,3,50',
      'Start,3,30,50,100,115,30,50,100,115',
      'End,3,50,100,115,30,50,100,115,30',
    ),
  );
  const signals = ['1', '3'];
  const allowed = retime(text, { signals, minS: 100 });
  expect(listLosses(allowed)).toEqual([]);
  const result = retimeWith(text, { signals });
  expect(listLosses(result)).toEqual([]);
  expect(result.delayS?.after).toBeLessThan(1.02 * (allowed.delayS?.after ?? 0));
});

test('a light left turn gets what it needs, and the coordinated phase the spare time', () => {
  const [signal] = retime(readStreet('light-left-turn'), { minS: 140 }).signals;
  const splitOf = (phase: number) =>
    signal?.phases.find(({ number }) => number === phase)?.splitS.after;
  const neededS = (140 * (90 / 0.92)) / 1770 / 0.8 + 5;
  expect(splitOf(5)).toBeGreaterThan(neededS);
  expect(splitOf(5)).toBeLessThanOrEqual(25);
  expect(splitOf(6)).toBeGreaterThan(70);
});
