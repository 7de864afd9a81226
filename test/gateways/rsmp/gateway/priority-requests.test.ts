/** Tests the states of priority requests against the SXL's descriptions of M0022 and S0033. */
import { expect, test } from 'vitest';
import { PriorityRequests } from '../../../../gateways/rsmp/gateway/priority-requests.ts';
import { UncertainOutcomeError } from '../../../../gateways/rsmp/session/equipment.ts';

class Harness {
  nowMs = 0;
  green = '';
  failure: Error | undefined;
  /** The committed calls, as `group seconds`. */
  readonly calls: string[] = [];
  readonly states: Record<string, string[]> = {};
  readonly requests: PriorityRequests = new PriorityRequests({
    now: () => this.nowMs,
    nowMs: () => this.nowMs,
    areConflicting: (group, other) => group !== other,
    isGreen: (group) => group === this.green,
    onChange: () => {
      for (const { id, state } of this.requests.all) {
        const states = this.states[id] ?? [];
        this.states[id] = states.at(-1) === state ? states : [...states, state];
      }
    },
  });

  add(id: string, group: string, { level = 7, etaS = 0 } = {}): Promise<void> {
    const call = async (forS: number) => {
      if (this.failure) throw this.failure;
      this.calls.push(`${group} ${forS}`);
    };
    return this.requests.add({ id, group, level, etaS, call });
  }

  async advance(seconds: number): Promise<void> {
    for (let k = 0; k < seconds; k += 1) {
      this.nowMs += 1000;
      this.requests.poll();
      await Promise.resolve();
    }
  }
}

test('a request stays activated during its green, until it is cancelled', async () => {
  const harness = new Harness();
  harness.green = 'NS';
  await harness.add('bus', 'NS');
  await harness.advance(60);
  harness.requests.update('bus', { level: 8 });
  expect(harness.states).toEqual({ bus: ['received', 'activated'] });
  harness.requests.cancel('bus');
  harness.requests.cancel('bus');
  expect(harness.states).toEqual({ bus: ['received', 'activated', 'completed'] });
  expect(harness.calls).toEqual(['NS 120']);
});

test('a request that is not cancelled becomes stale two minutes after the latest arrival time', async () => {
  const harness = new Harness();
  await harness.add('bus', 'NS', { etaS: 10 });
  harness.requests.update('bus', { etaS: 20 });
  await harness.advance(139);
  expect(harness.states).toEqual({ bus: ['received', 'activated'] });
  await harness.advance(1);
  expect(harness.states).toEqual({ bus: ['received', 'activated', 'stale'] });
  expect(() => harness.requests.cancel('bus')).toThrow(/has ended with the state stale/);
});

test('the call is repeated at the arrival and after each green, and withdrawn by a cancellation', async () => {
  const harness = new Harness();
  harness.green = 'NS';
  await harness.add('bus', 'NS', { etaS: 10 });
  await harness.advance(19);
  harness.green = 'EW';
  await harness.advance(5);
  harness.requests.cancel('bus');
  expect(harness.calls).toEqual(['NS 130', 'NS 120', 'NS 110', 'NS 0.001']);
});

test('conflicting requests are queued, and activated by level and then in order of arrival', async () => {
  const harness = new Harness();
  await harness.add('first', 'NS');
  await harness.add('same group', 'NS');
  await harness.add('low', 'EW', { level: 1 });
  await harness.add('equal', 'turn');
  harness.requests.cancel('first');
  harness.requests.cancel('same group');
  await harness.advance(1);
  await harness.add('high', 'NS', { level: 14, etaS: 60 });
  await harness.advance(120);
  expect(harness.states).toEqual({
    first: ['received', 'activated', 'completed'],
    'same group': ['received', 'activated', 'completed'],
    low: ['received', 'queued', 'timeout'],
    equal: ['received', 'queued', 'activated', 'stale'],
    high: ['received', 'activated'],
  });
});

test.each([
  [new Error('refused'), ['received', 'rejected']],
  [new UncertainOutcomeError('no answer'), ['received', 'queued', 'activated']],
])('a request whose call fails with %s passes through %j', async (failure, states) => {
  const harness = new Harness();
  harness.failure = failure;
  await expect(harness.add('bus', 'NS')).rejects.toBe(failure);
  harness.failure = undefined;
  await harness.advance(3);
  expect(harness.states).toEqual({ bus: states });
});

test('the number of open requests is limited, and a full list still accepts updates', async () => {
  const harness = new Harness();
  for (let k = 0; k < 50; k += 1) await harness.add(`bus ${k}`, 'NS');
  await expect(harness.add('one more', 'NS')).rejects.toThrow('Too many priority requests');
  await expect(harness.add('bus 0', 'NS')).rejects.toThrow('already exists');
  harness.requests.update('bus 0', { etaS: 5 });
  harness.requests.cancel('bus 0');
  await expect(harness.add('one more', 'NS')).resolves.toBeUndefined();
});
