/**
 * Measures how much faster compiled machines step than XState does, with the events that the
 * machines of a simulated city hear. Both take turns within one run.
 */
import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { simulate } from '../../simulation/scenarios/run-seed.ts';
import { compiledNodeMachines } from '../../simulation/stepper/compiled-copies.ts';

/** Steps of each machine that are repeated, and how often. */
const STEPS_MAX = 2_000;
const TURNS = 20;
/** Turns at the beginning that only warm up the compiler. */
const WARM = 5;

type Transit = (snapshot: object, event: EventObject, scope: AnyActorScope) => object;
type Recorded = readonly [snapshot: object, event: EventObject, scope: AnyActorScope];

export interface StepCost {
  readonly machine: string;
  /** XState's time for the same steps as a multiple of ours, in each turn. */
  readonly ratios: readonly number[];
}

/** Steps that the machine takes in a city of five nodes with many faults. */
const recordSteps = async (machines: readonly AnyStateMachine[]): Promise<Recorded[][]> => {
  const steps = machines.map((): Recorded[] => []);
  machines.forEach((machine, k) => {
    const ours = machine.transition as unknown as Transit;
    const transition: Transit = (snapshot, event, scope) => {
      const known = steps[k] ?? [];
      if (known.length < STEPS_MAX) {
        // What a step asks for has been done already.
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
