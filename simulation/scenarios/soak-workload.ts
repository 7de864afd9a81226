/**
 * A typical workload for soak tests that measure memory: plan changes, preemption calls, and
 * occasional crashes and graceful stops.
 */
import { concerns } from '../../machines/node.ts';
import type { Seal } from '../../protocol/cluster/message-authentication.ts';
import { type City, createCity } from '../district/city.ts';
import { proposePlans } from './workload.ts';

const CALL_MS = 60_000;
const CHURN_MS = 150_000;
/** How long a crashed or stopped node stays down. */
const AWAY_MS = 20_000;
/**
 * Maximum number of records of each kind that the invariant checker retains, so that its memory
 * does not distort the measurement.
 */
const RECORDS_MAX = 500;

/**
 * Starts a simulation with an endless workload that proposes a new plan every `planMs`
 * milliseconds.
 */
export const startSoakCity = (seed: number, nodes: number, planMs: number, seal?: Seal): City => {
  const city = createCity({ seed, district: nodes, seal });
  const draw = city.random('everyday');
  city.start();
  proposePlans(city, planMs);
  let count = 0;
  const call = () => {
    city.at(city.now() + CALL_MS, call);
    const { id: intersection, groups } = draw.pick(city.district.intersections);
    count += 1;
    const what = { id: `call.${count}`, intersection, group: draw.pick(groups).id, forS: 15 };
    city.place(draw.pick(city.ids)).propose({ kind: 'preempt.call', ...what });
  };
  const churn = () => {
    city.at(city.now() + CHURN_MS, churn);
    const id = draw.pick(city.ids);
    if (draw.chance(0.5)) city.kill(id);
    else city.stop(id);
    city.at(city.now() + AWAY_MS, () => city.restart(id));
    trimRecords(city);
  };
  city.at(CALL_MS, call);
  city.at(CHURN_MS, churn);
  return city;
};

const trimRecords = (city: City): void => {
  for (const record of city.invariants.groups.values()) {
    const { committed, entries, states, votes, leaders, configurations } = record;
    for (const known of [committed, entries, states, votes, leaders, configurations]) {
      const keys = [...known.keys()].slice(0, -RECORDS_MAX);
      for (const key of keys) (known as Map<unknown, unknown>).delete(key);
    }
  }
};

/** Returns the length of each machine's context as JSON, keyed by machine name. */
export const contextSizes = (city: City, id: string): Record<string, number> =>
  Object.fromEntries(
    (Object.keys(concerns) as (keyof typeof concerns)[]).map((concern) => {
      const { context } = city.place(id).stateOf(concern) ?? { context: null };
      return [concern, JSON.stringify(context ?? null).length];
    }),
  );
