/**
 * The workload of a simulation: periodic plan proposals, preemption calls and reads. The workload
 * ensures that commits and reads occur during every fault.
 */

import type { Replica } from '../../machines/consensus/replica-state.ts';
import { buildPlan } from '../../machines/coordination/plan-builder.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { City } from '../district/city.ts';

/** The id prefix of the plans and preemption calls that the workload generates. */
export const WORKLOAD_PREFIX = 'load.';

/** Proposes a plan through a random running node every `intervalMs`. */
export const proposePlans = (city: City, everyMs: number): void => {
  const draw = city.random('load');
  let count = 0;
  const propose = () => {
    city.at(city.now() + everyMs, propose);
    const running = city.running();
    if (running.length === 0) return;
    const asked = draw.pick(running);
    // Build the plan from the leader's state, so that it is adopted regardless of which node
    // proposes it.
    const state = replicaOf(city, leaderOf(city) ?? asked)?.state;
    if (!state || state.members.length === 0) return;
    count += 1;
    const plan = buildPlan(state, `${WORKLOAD_PREFIX}${count}`);
    city.place(asked).propose({ kind: 'plan.adopt', plan });
  };
  city.at(city.now() + everyMs, propose);
};

const ORDER_MS = 60_000;

/** The duration of the green that a preemption call requests, in seconds. */
const CALL_S = 12;

/**
 * Proposes a preemption call for a random signal group of a shared intersection every `intervalMs`.
 */
export const callForGreens = (city: City, everyMs: number): void => {
  const draw = city.random('callers');
  const shared = city.district.intersections.filter(isShared);
  if (shared.length === 0) return;
  let count = 0;
  const call = () => {
    city.at(city.now() + everyMs, call);
    const running = city.running();
    if (running.length === 0) return;
    const asked = city.place(draw.pick(running));
    const { id: intersection, groups } = draw.pick(shared);
    const group = draw.pick(groups).id;
    count += 1;
    asked.propose({
      kind: 'preempt.call',
      id: `${WORKLOAD_PREFIX}${count}`,
      intersection,
      group,
      forS: CALL_S,
    });
  };
  city.at(city.now() + everyMs, call);
};

/**
 * Issues or cancels an operator override at a random intersection every `intervalMs`. An override
 * selects flashing amber, dark lamps or a stage, and lasts for a minute or until it is cancelled.
 */
export const giveOrders = (city: City, everyMs: number): void => {
  const draw = city.random('orders');
  const give = () => {
    city.at(city.now() + everyMs, give);
    const running = city.running();
    const { id: intersection, stages } = draw.pick(city.district.intersections);
    const order = draw.pick(['flash', 'dark', 'stage', 'end'] as const);
    const of = order === 'stage' && { of: draw.pick(stages).id };
    const untilMs = draw.chance(0.5) && { untilMs: city.now() + ORDER_MS };
    if (running.length === 0) return;
    const asked = city.place(draw.pick(running));
    if (order === 'end') asked.propose({ kind: 'order.end', intersection });
    else asked.propose({ kind: 'order.give', intersection, order, ...of, ...untilMs });
  };
  city.at(city.now() + everyMs, give);
};

/** The number of random nodes that receive each read request, in addition to the leader. */
const READERS = 3;

/**
 * Requests a read from the leader and from several random nodes every `intervalMs`, so that former
 * leaders are tested too.
 */
export const requestReads = (city: City, everyMs: number): void => {
  const draw = city.random('readers');
  const read = () => {
    city.at(city.now() + everyMs, read);
    const running = city.running();
    const asked = draw.shuffle(running).slice(0, READERS);
    for (const id of new Set([leaderOf(city), ...asked])) if (id) city.place(id).read();
  };
  city.at(city.now() + everyMs, read);
};

/** Returns the running node that considers itself leader in the highest term. */
export const leaderOf = (city: City): string | undefined => {
  let [latest, leader]: [number, string | undefined] = [-1, undefined];
  for (const id of city.running()) {
    const election = city.place(id).stateOf('election');
    if (election?.value !== 'leader') continue;
    const { term } = election.context as { term: number };
    if (term > latest) [latest, leader] = [term, id];
  }
  return leader;
};

const replicaOf = (city: City, id: string): Replica | undefined =>
  city.place(id).stateOf('replica')?.context as Replica | undefined;
