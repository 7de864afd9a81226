/** Tests that an operator learns of the green for each preemption call, although ids repeat. */
import { expect, test } from 'vitest';
import { sent } from '../../machine-runner.ts';
import { call, clear, committed, inGreenOf, pass } from './preemption-events.ts';

const subscribe = {
  type: 'phases.ask',
  reply: { host: '127.0.0.1', port: 1 },
  forMs: 120_000,
  from: 'o',
  group: 'g',
  incarnation: 1,
  bytes: 9,
} as const;

/** Holds stage A for a call. `reportsWithin` returns the calls whose green is reported from then. */
const hold = () => {
  const { runner } = inGreenOf('A');
  runner.send(subscribe);
  const reportsWithin = (ms: number) => {
    const mark = runner.emitted.length;
    pass(runner, ms);
    return sent(runner.emitted.slice(mark).map(({ event }) => event)).flatMap(({ message }) =>
      message.type === 'phases.tell' && message.moment === 'lit' ? (message.call ?? []) : [],
    );
  };
  runner.send(call('a'));
  expect(reportsWithin(1000)).toEqual(['ca']);
  return { runner, reportsWithin };
};

const otherCall = committed({ ...call('a').command, id: 'other' });

test.each([
  ['is repeated', [call('a')], 'ca'],
  ['is repeated with a delay', [call('a', { afterS: 20 })], 'ca'],
  ['is cleared and given again', [clear('a'), call('a')], 'ca'],
  ['takes over from another', [otherCall, clear('a')], 'other'],
])('a call that %s during a held green is reported at once, and only once', (_, events, id) => {
  const { runner, reportsWithin } = hold();
  for (const event of events) runner.send(event);
  expect(reportsWithin(100)).toEqual([id]);
  expect(reportsWithin(40_000)).toEqual([]);
});

test('a call that is given again is reported once and after its delay, wherever in the cycle that ends', () => {
  for (let afterS = 1; afterS <= 40; afterS += 1.5) {
    const { runner, reportsWithin } = hold();
    runner.send(clear('a'));
    runner.send(call('a', { afterS }));
    const [before, after] = [reportsWithin(afterS * 1000 - 50), reportsWithin(25_000)];
    expect({ afterS, before, after }).toEqual({ afterS, before: [], after: ['ca'] });
  }
});

test('a call that needs another stage is not reported during the held green', () => {
  const { runner, reportsWithin } = hold();
  runner.send(call('b'));
  runner.send(clear('a'));
  expect(reportsWithin(3000)).toEqual([]);
  expect(reportsWithin(20_000)).toEqual(['cb']);
});
