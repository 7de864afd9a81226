/**
 * The workload of a simulated city: plans, preemption calls and reads at regular intervals.
 * Something is therefore committed and read whatever else happens.
 */

import type { Replica } from '../../machines/consensus/replica-state.ts';
import { buildPlan } from '../../machines/coordination/plan-builder.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { City } from '../district/city.ts';

/** The ids of these plans and calls start with this. */
export const WORKLOAD_PREFIX = 'load.';

/** Proposes a plan every `everyMs` to a running node. */
export const proposePlans = (city: City, everyMs: number): void => {
  const draw = city.random('load');
  let count = 0;
  const propose = () => {
    city.at(city.now() + everyMs, propose);
    const running = city.running();
    if (running.length === 0) return;
    const asked = draw.pick(running);
    // The plan fits the state of the leader, so that it is adopted whichever node proposes it.
    const state = replicaOf(city, leaderOf(city) ?? asked)?.state;
    if (!state || state.members.length === 0) return;
    count += 1;
    const plan = buildPlan(state, `${WORKLOAD_PREFIX}${count}`);
    city.place(asked).propose({ kind: 'plan.adopt', plan });
  };
  city.at(city.now() + everyMs, propose);
};

const ORDER_MS = 60_000;

/** How long a caller needs the green. In seconds. */
const CALL_S = 12;

/** Requests a green for a random group of a shared intersection every `everyMs`. */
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
 * Every `everyMs` people order yellow flash, dark lamps or a stage somewhere, for a minute or until
 * they order signals again.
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

/** How many nodes are asked to read at once, besides the leader. */
const READERS = 3;

/**
 * Asks the leader and some other nodes to read every `everyMs`, so that former leaders are asked
 * too.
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

/** The node that leads in the latest term, according to the nodes' own states. */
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
