/**
 * Tests that an operator override replaces a cabinet input for as long as the override is active.
 */
import { expect, test } from 'vitest';
import { CabinetInputs } from '../../actors/district/io/cabinet-inputs.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';

const createInputs = () => {
  const changes: string[] = [];
  const inputs = new CabinetInputs(({ input, group, active }) => {
    changes.push(`${input} ${group} ${active ? 'on' : 'off'}`);
  });
  const set = (input: 'preempt' | 'call', active = true) =>
    inputs.set({ input, group: 'p', active });
  const order = (...forced: readonly (readonly [string, boolean])[]) =>
    inputs.setOverrides(
      forced.map(([of, on]): Order => ({ intersection: 'x', order: 'input', of, on })),
    );
  /** Returns and clears the input changes emitted since the previous call. */
  const takeChanges = () => changes.splice(0);
  return { inputs, set, order, takeChanges };
};

test('an input without an override is passed through unchanged', () => {
  const { set, order, takeChanges } = createInputs();
  order(['preempt:q', true]);
  expect(takeChanges()).toEqual(['preempt q on']);
  set('preempt');
  set('preempt', false);
  set('call');
  expect(takeChanges()).toEqual(['preempt p on', 'preempt p off', 'call p on']);
});

test('a preemption that is forced off ends, and resumes after the override if the input is still active', () => {
  const { set, order, takeChanges } = createInputs();
  set('preempt');
  takeChanges();
  order(['preempt:p', false]);
  expect(takeChanges()).toEqual(['preempt p off']);
  set('preempt', false);
  set('preempt');
  expect(takeChanges()).toEqual([]);
  order();
  expect(takeChanges()).toEqual(['preempt p on']);
});

test('a preemption that is forced on ends with the override, unless the physical input has become active', () => {
  const { set, order, takeChanges } = createInputs();
  order(['preempt:p', true]);
  order();
  expect(takeChanges()).toEqual(['preempt p on', 'preempt p off']);
  order(['preempt:p', true]);
  set('preempt');
  order();
  expect(takeChanges()).toEqual(['preempt p on']);
});

test('a push button that is forced on places a call after each green, and one that is forced off places none', () => {
  const { inputs, set, order, takeChanges } = createInputs();
  order(['call:p', true]);
  expect(takeChanges()).toEqual(['call p on']);
  for (const lamp of ['red', 'green', 'green'] as const) inputs.onLampsShown({ p: lamp });
  expect(takeChanges()).toEqual([]);
  inputs.onLampsShown({ p: 'amber' });
  inputs.onLampsShown({ p: 'red' });
  expect(takeChanges()).toEqual(['call p on']);
  order(['call:p', false]);
  set('call');
  inputs.onLampsShown({ p: 'green' });
  inputs.onLampsShown({ p: 'red' });
  expect(takeChanges()).toEqual([]);
  order();
  set('call');
  expect(takeChanges()).toEqual(['call p on']);
});

test('after a reconnect, the physical inputs are unknown and the forced inputs remain active', () => {
  const { inputs, set, order, takeChanges } = createInputs();
  set('preempt');
  order(['preempt:q', true], ['preempt:r', false]);
  takeChanges();
  inputs.clearPhysicalInputs();
  inputs.resendForced();
  expect(takeChanges()).toEqual(['preempt q on']);
  // The state of the physical input is unknown after the reconnection, so forcing the input off
  // emits no change event.
  order(['preempt:q', true], ['preempt:p', false]);
  expect(takeChanges()).toEqual([]);
});
