/**
 * Setup of the `reference` project: turns `compiled` into a no-op, so that simulations and the model
 * checker run on XState's own interpreter. `interpreter-choice.test.ts` verifies the effect.
 */
import { vi } from 'vitest';

vi.mock(import('../simulation/stepper/compiled-machine.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  compiled: <Machine>(machine: Machine): Machine => machine,
}));
