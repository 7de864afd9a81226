/**
 * The tests in `simulation/reference` import this first. It replaces `compiled` with the identity
 * function, so that simulations and the model checker run on XState's own interpreter.
 * `interpreter-choice.test.ts` verifies that the replacement takes effect.
 */
import { vi } from 'vitest';

vi.mock(import('../xstate-tools/compiler/compiled-machine.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  compiled: <Machine>(machine: Machine): Machine => machine,
}));
