/**
 * The workload of a simulation: periodic plan proposals, preemption calls and reads. The workload
 * ensures that commits and reads occur during every fault.
 */

import type { Replica } from '../../machines/district/state-machine.ts';
import { buildPlan } from '../../machines/signals/coordination/plan-builder.ts';
import { checkPlan } from '../../protocol/district/check-intersection.ts';
import { createAdoptCommand } from '../../protocol/district/log/free-plans.ts';
import { intersectionsOf } from '../../protocol/district/log/roster.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { Simulation } from '../district/simulation.ts';

/** The id prefix of the plans and preemption calls that the workload generates. */
export const WORKLOAD_PREFIX = 'load.';

/**
 * Proposes a plan through a random running node every `intervalMs`. The proposal repeats the
 * district file's default plan if there is one, so that the signals show the configured timing.
 */
export const proposePlans = (simulation: Simulation, intervalMs: number): void => {
  const rng = simulation.random('load');
  let count = 0;
  const propose = () => {
    simulation.at(simulation.now() + intervalMs, propose);
    const running = simulation.running();
    if (running.length === 0) return;
    const proposer = rng.pick(running);
    // Build the plan from the leader's replicated state, so that the plan is accepted regardless of
    // which node proposes it.
    const state = replicaOf(simulation, leaderOf(simulation) ?? proposer)?.state;
    if (!state || state.members.length === 0) return;
    count += 1;
    const id = `${WORKLOAD_PREFIX}${count}`;
    const configured = simulation.district.plans.find(
      (one) => !one.hours && checkPlan(one, intersectionsOf(state)).length === 0,
    );
    const plan = configured ? { ...configured, id } : buildPlan(state, id);
    simulation.node(proposer).propose(createAdoptCommand(plan));
  };
  simulation.at(simulation.now() + intervalMs, propose);
};

/** The duration of the green that a preemption call requests, in seconds. */
const PREEMPTION_DURATION_S = 12;

/**
 * Proposes a preemption call for a random signal group of a shared intersection every `intervalMs`.
 */
export const proposePreemptions = (simulation: Simulation, intervalMs: number): void => {
  const rng = simulation.random('callers');
  const shared = simulation.district.intersections.filter(isShared);
  if (shared.length === 0) return;
  let count = 0;
  const call = () => {
    simulation.at(simulation.now() + intervalMs, call);
    const running = simulation.running();
    if (running.length === 0) return;
    const proposer = simulation.node(rng.pick(running));
    const { id: intersection, groups } = rng.pick(shared);
    const group = rng.pick(groups).id;
    count += 1;
    proposer.propose({
      kind: 'preempt.call',
      id: `${WORKLOAD_PREFIX}${count}`,
      intersection,
      group,
      forS: PREEMPTION_DURATION_S,
    });
  };
  simulation.at(simulation.now() + intervalMs, call);
};

/** The number of random nodes that receive each read request, in addition to the leader. */
const READER_COUNT = 3;

/**
 * Every `intervalMs`, sends a read request to the leader and to several random nodes, so that
 * former leaders are tested too.
 */
export const requestReads = (simulation: Simulation, intervalMs: number): void => {
  const rng = simulation.random('readers');
  const read = () => {
    simulation.at(simulation.now() + intervalMs, read);
    const running = simulation.running();
    const readers = rng.shuffle(running).slice(0, READER_COUNT);
    for (const id of new Set([leaderOf(simulation), ...readers]))
      if (id) simulation.node(id).read();
  };
  simulation.at(simulation.now() + intervalMs, read);
};

/** Returns the running node that considers itself leader in the highest term. */
export const leaderOf = (simulation: Simulation): string | undefined => {
  let [latest, leader]: [number, string | undefined] = [-1, undefined];
  for (const id of simulation.running()) {
    const election = simulation.node(id).getSnapshot('election');
    if (election?.value !== 'leader') continue;
    const { term } = election.context;
    if (term > latest) [latest, leader] = [term, id];
  }
  return leader;
};

const replicaOf = (simulation: Simulation, id: string): Replica | undefined =>
  simulation.node(id).getSnapshot('replica')?.context;
