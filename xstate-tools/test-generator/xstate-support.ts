/**
 * Probes a copy of XState for the internals that the generator needs, because XState has no public
 * API to observe guards, to record actions without running them, or to name spawned children. With
 * other internals, the tests would silently miss effects or report a false coverage.
 */
import type * as XState from 'xstate';
import { MachineRun } from './machine-run.ts';

export const SUPPORTED_XSTATE = 'XState 5.19.0 or a later 5.x';
const TESTED_XSTATE = '5.33';

type Library = Pick<typeof XState, 'createMachine' | 'and' | 'not' | 'stateIn' | 'enqueueActions'>;

/** Returns what the generator observes in the step after `go`, or the error of the probe. */
const observe = (create: () => XState.AnyStateMachine): string => {
  try {
    const run = new MachineRun(create(), { format: 3 });
    const { visited, entered, statements, timers } = run.apply(run.start(undefined), {
      type: 'receive',
      event: { type: 'go' },
    });
    const delays = timers.map(({ atMs }) => `${atMs} ms`);
    return [visited, entered, statements, delays, run.machine.guards].flat(Infinity).join('; ');
  } catch (error) {
    return String(error);
  }
};

const guards = { yes: () => true, no: () => false };

/** Throws unless the class of a machine reports its guards, states, actions and timers. */
export const assertSupportedXState = (machine: XState.AnyStateMachine, name: string): void => {
  const states = {
    a: { on: { go: { guard: 'yes', target: 'b' } } },
    b: { entry: 'probe', after: { 5: 'a' } },
  };
  const create = () =>
    Reflect.construct(machine.constructor, [{ initial: 'a', states }, { guards }]);
  if (observe(create) !== 'a: go [yes] is true; a: go; b; calls; probe; 5 ms; a: go [yes]')
    throw new Error(
      `machine ${name} must be created with ${SUPPORTED_XSTATE}; if it is, install XState ${TESTED_XSTATE}`,
    );
};

/** Throws unless composite guards, `enqueueActions` and spawned children can be observed too. */
export const assertSupportedLibrary = (xstate: Library): void => {
  const create = () => {
    const { createMachine, and, not, stateIn, enqueueActions } = xstate;
    const actions = enqueueActions(({ check, enqueue }) => {
      if (check('yes') || check('no'))
        enqueue.assign(({ spawn }) => ({ child: spawn(createMachine({})) }));
    });
    const go = { guard: and([stateIn('a'), not('no')]), actions };
    return createMachine({ initial: 'a', states: { a: { on: { go } } } }, { guards });
  };
  const observed = observe(create);
  const expected = [
    'a: go [in "a"] is true',
    'a: go [no] is false',
    'a: go [in "a" and not no] is true',
    'a: go [check yes] is true',
    'a: go [check no]',
    'spawns; child-1',
  ];
  const missing = expected.find((text) => !observed.includes(text));
  if (missing !== undefined)
    throw new Error(
      `the generator cannot observe the machines of this version of XState (its probe lacks '${missing}'); ` +
        `install XState ${TESTED_XSTATE}`,
    );
};
