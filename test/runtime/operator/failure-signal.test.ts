/** Tests the signal with which an observer, such as that of a gateway, ends its waits. */
import { expect, test } from 'vitest';
import { FailureSignal } from '../../../runtime/district/operator/failure-signal.ts';
import { collectGarbage } from '../../collect-garbage.ts';

test('the first failure ends current and later waits', async () => {
  const signal = new FailureSignal();
  const current = signal.race(new Promise(() => {}));
  signal.fail(new Error('first'));
  signal.fail(new Error('second'));
  await expect(current).rejects.toThrow('first');
  await expect(signal.race(Promise.resolve())).rejects.toThrow('first');
});

test('a wait that has ended leaves nothing in memory', async () => {
  const signal = new FailureSignal();
  const result = await signal.race(Promise.resolve({})).then((value) => new WeakRef(value));
  await collectGarbage();
  expect(result.deref()).toBeUndefined();
  signal.fail(new Error('the signal was alive until now'));
});
