/**
 * A typical workload for soak tests that measure memory: plan changes, preemption calls, and
 * occasional crashes and graceful stops.
 */
import { nodeMachines } from '../../machines/node.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { createSimulation, type Simulation } from '../district/simulation.ts';
import { proposePlans } from './workload.ts';

const PREEMPTION_INTERVAL_MS = 60_000;
const CHURN_INTERVAL_MS = 150_000;
/** How long a crashed or stopped node stays down. */
const DOWNTIME_MS = 20_000;
/**
 * Maximum number of records of each kind that the invariant checker retains, so that its memory
 * does not distort the measurement.
 */
const RECORDS_MAX = 500;

/**
 * Starts a simulation with an endless workload that proposes a new plan every `planMs`
 * milliseconds.
 */
export const startSoakSimulation = (
  seed: number,
  nodes: number,
  planMs: number,
  seal?: MessageAuthenticator,
): Simulation => {
  const simulation = createSimulation({ seed, district: nodes, seal });
  const rng = simulation.random('everyday');
  simulation.start();
  proposePlans(simulation, planMs);
  let count = 0;
  const call = () => {
    simulation.at(simulation.now() + PREEMPTION_INTERVAL_MS, call);
    const { id: intersection, groups } = rng.pick(simulation.district.intersections);
    count += 1;
    const fields = { id: `call.${count}`, intersection, group: rng.pick(groups).id, forS: 15 };
    simulation.node(rng.pick(simulation.ids)).propose({ kind: 'preempt.call', ...fields });
  };
  const churn = () => {
    simulation.at(simulation.now() + CHURN_INTERVAL_MS, churn);
    const id = rng.pick(simulation.ids);
    if (rng.chance(0.5)) simulation.kill(id);
    else simulation.stop(id);
    simulation.at(simulation.now() + DOWNTIME_MS, () => simulation.restart(id));
    trimRecords(simulation);
  };
  simulation.at(PREEMPTION_INTERVAL_MS, call);
  simulation.at(CHURN_INTERVAL_MS, churn);
  return simulation;
};

const trimRecords = (simulation: Simulation): void => {
  for (const record of simulation.invariants.groups.values()) {
    const { committed, entries, states, votes, leaders, configurations } = record;
    for (const records of [committed, entries, states, votes, leaders, configurations]) {
      const keys = [...records.keys()].slice(0, -RECORDS_MAX);
      for (const key of keys) (records as Map<unknown, unknown>).delete(key);
    }
  }
};

/** The leader's decisions take hours to fill the history, whose own limits `retention.ts` sets. */
const omitHistory = (_: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && 'historyCount' in value
    ? { ...value, history: undefined, earlierHistory: undefined }
    : value;

/** Returns the length of each machine's context as JSON, keyed by machine name. */
export const measureContextSizes = (simulation: Simulation, id: string): Record<string, number> =>
  Object.fromEntries(
    (Object.keys(nodeMachines) as (keyof typeof nodeMachines)[]).map((machine) => {
      const { context } = simulation.node(id).getSnapshot(machine) ?? { context: null };
      return [machine, JSON.stringify(context ?? null, omitHistory).length];
    }),
  );
