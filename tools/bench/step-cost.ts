/**
 * Measures the speed-up of compiled machines over XState's interpreter by replaying transitions
 * recorded in a simulation. Both implementations are timed alternately within one run.
 */
import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { simulate } from '../../simulation/scenarios/run-seed.ts';
import { compiledNodeMachines } from '../../simulation/stepper/compiled-copies.ts';

/**
 * Maximum number of recorded transitions per machine, and the number of rounds that replay them.
 */
const STEPS_MAX = 2_000;
const TURNS = 20;
/** Number of initial rounds that warm up the JIT compiler and are not recorded. */
const WARM = 5;

type Transit = (snapshot: object, event: EventObject, scope: AnyActorScope) => object;
type Recorded = readonly [snapshot: object, event: EventObject, scope: AnyActorScope];

export interface StepCost {
  readonly machine: string;
  /**
   * XState's time divided by the compiled machine's time for the same transitions, in each round.
   */
  readonly ratios: readonly number[];
}

/** Records the transitions of each machine in a five-node simulation with heavy faults. */
const recordSteps = async (machines: readonly AnyStateMachine[]): Promise<Recorded[][]> => {
  const steps = machines.map((): Recorded[] => []);
  machines.forEach((machine, k) => {
    const ours = machine.transition as unknown as Transit;
    const transition: Transit = (snapshot, event, scope) => {
      const known = steps[k] ?? [];
      if (known.length < STEPS_MAX) {
        // Replays must not execute actions, because the original transition has already executed
        // them.
        const idle = { ...scope, actionExecutor: () => {} } as unknown as AnyActorScope;
        known.push([snapshot, event, idle]);
      }
      return ours(snapshot, event, scope);
    };
    Object.assign(machine, { transition });
  });
  await simulate({ seed: 1, nodes: 5, durationMs: 120_000, faults: 'heavy', shared: true });
  return steps;
};

const timeOf = (transit: Transit, steps: readonly Recorded[]): number => {
  const startMs = performance.now();
  for (const [snapshot, event, scope] of steps) transit(snapshot, event, scope);
  return performance.now() - startMs;
};

export const stepCosts = async (): Promise<StepCost[]> => {
  const machines: AnyStateMachine[] = Object.values(compiledNodeMachines());
  const ours = machines.map((machine) => machine.transition as unknown as Transit);
  const steps = await recordSteps(machines);
  return machines.map((machine, k) => {
    const byXState = (Object.getPrototypeOf(machine) as { transition: Transit }).transition;
    const ratios: number[] = [];
    for (let turn = 0; turn < WARM + TURNS; turn += 1) {
      const slowMs = timeOf(byXState.bind(machine), steps[k] ?? []);
      const fastMs = timeOf(ours[k] as Transit, steps[k] ?? []);
      if (turn >= WARM) ratios.push(slowMs / fastMs);
    }
    return { machine: machine.id, ratios };
  });
};
