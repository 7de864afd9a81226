/** Tests that the probe accepts the installed XState, and rejects one with other internals. */
import { expect, test } from 'vitest';
import * as xstate from 'xstate';
import {
  assertSupportedLibrary,
  assertSupportedXState,
} from '../../../xstate-tools/test-generator/xstate-support.ts';

/** Hides a property from the generator, which copies own properties or tests them with `in`. */
const withHidden = <Create extends (...args: never[]) => object>(create: Create, key: string) =>
  new Proxy(create, {
    apply: (target, self, args) =>
      new Proxy(Reflect.apply(target, self, args), {
        has: (inner, name) => name !== key && name in inner,
        get: (inner, name) => (name === key && key !== 'collect' ? undefined : inner[name]),
      }),
  });

test('the installed XState is accepted', () => {
  expect(() => assertSupportedLibrary(xstate)).not.toThrow();
  expect(() => assertSupportedXState(xstate.createMachine({}), 'm')).not.toThrow();
});

test.each([
  ['and', 'guards'],
  ['not', 'check'],
  ['stateIn', 'stateValue'],
  ['enqueueActions', 'collect'],
] as const)('an XState whose %s has no %s is rejected', (creator, key) => {
  const library = { ...xstate };
  const changed = { ...library, [creator]: withHidden(library[creator], key) };
  expect(() => assertSupportedLibrary(changed)).toThrow(/cannot observe .* install XState 5\./);
});

test('a machine class that reports no actions is rejected', () => {
  const Silent = new Proxy(xstate.StateMachine, { construct: () => xstate.createMachine({}) });
  const machine = Object.assign(xstate.createMachine({}), { constructor: Silent });
  expect(() => assertSupportedXState(machine, 'm')).toThrow('must be created with XState 5.19.0');
});
