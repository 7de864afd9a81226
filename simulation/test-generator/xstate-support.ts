/**
 * Rejects machines of XState versions that do not report actions to the actor scope. Their tests
 * would record no effects and no timers. A machine does not know its version, so this runs a probe.
 */
import type { AnyStateMachine } from 'xstate';
import { InstrumentedMachine } from './instrumented-machine.ts';

export const SUPPORTED_XSTATE = 'XState 5.19.0 or a later 5.x';

const reportsActions = (machine: AnyStateMachine): boolean => {
  try {
    const probe = Reflect.construct(machine.constructor, [{ entry: 'probe' }]);
    const { actions } = new InstrumentedMachine(probe, { isInstrumented: false }).start(undefined);
    return actions.length > 0;
  } catch {
    return false;
  }
};

export const assertSupportedXState = (machine: AnyStateMachine, name: string): void => {
  if (!reportsActions(machine))
    throw new Error(`machine ${name} must be created with ${SUPPORTED_XSTATE}`);
};
