/**
 * Measures the speed-up of compiled machines over XState's interpreter by replaying transitions
 * recorded in a simulation. Both implementations are timed alternately within one run.
 */
import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { simulate } from '../../simulation/scenarios/run-seed.ts';
import { compiledNodeMachines } from '../../xstate-tools/compiler/compiled-copies.ts';

/**
 * Maximum number of transitions recorded per machine, and the number of times that they are
 * replayed.
 */
const STEPS_MAX = 2_000;
const ROUNDS = 20;
/** Number of initial rounds that warm up the JIT compiler and are not recorded. */
const WARM_UP_ROUNDS = 5;

type TransitionFunction = (snapshot: object, event: EventObject, scope: AnyActorScope) => object;
type RecordedStep = readonly [snapshot: object, event: EventObject, scope: AnyActorScope];

export interface StepCost {
  readonly machine: string;
  /**
   * Speed-up in each round: the XState interpreter's time divided by the compiled machine's time
   * for the same transitions.
   */
  readonly ratios: readonly number[];
}

/**
 * Records the transitions of each machine in a five-node simulation with a high fault injection
 * rate.
 */
const recordSteps = async (machines: readonly AnyStateMachine[]): Promise<RecordedStep[][]> => {
  const steps = machines.map((): RecordedStep[] => []);
  machines.forEach((machine, k) => {
    const compiled = machine.transition as unknown as TransitionFunction;
    const transition: TransitionFunction = (snapshot, event, scope) => {
      const recorded = steps[k] ?? [];
      if (recorded.length < STEPS_MAX) {
        // Replays must not execute actions, because the original transition has already executed
        // them.
        const inertScope = { ...scope, actionExecutor: () => {} } as unknown as AnyActorScope;
        recorded.push([snapshot, event, inertScope]);
      }
      return compiled(snapshot, event, scope);
    };
    Object.assign(machine, { transition });
  });
  await simulate({ seed: 1, nodes: 5, durationMs: 120_000, faults: 'heavy', shared: true });
  return steps;
};

const timeSteps = (
  transitionFunction: TransitionFunction,
  steps: readonly RecordedStep[],
): number => {
  const startMs = performance.now();
  for (const [snapshot, event, scope] of steps) transitionFunction(snapshot, event, scope);
  return performance.now() - startMs;
};

export const measureStepCosts = async (): Promise<StepCost[]> => {
  const machines: AnyStateMachine[] = Object.values(compiledNodeMachines());
  const compiled = machines.map((machine) => machine.transition as unknown as TransitionFunction);
  const steps = await recordSteps(machines);
  return machines.map((machine, k) => {
    const interpreted = (Object.getPrototypeOf(machine) as { transition: TransitionFunction })
      .transition;
    const ratios: number[] = [];
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1) {
      const interpretedMs = timeSteps(interpreted.bind(machine), steps[k] ?? []);
      const compiledMs = timeSteps(compiled[k] as TransitionFunction, steps[k] ?? []);
      if (round >= WARM_UP_ROUNDS) ratios.push(interpretedMs / compiledMs);
    }
    return { machine: machine.id, ratios };
  });
};
