/**
 * Measures preemption response times in a simulated district. The simulation runs the real nodes and
 * lamp drivers in virtual time, so the results depend on the seed and not on the host.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { preemptionBoundMs } from './bound.ts';

/**
 * Time allowed for the cluster to bootstrap and for the all-red start-up interval to end at every
 * signal.
 */
const START_UP_MS = 30_000;
/**
 * Maximum length of the random pause before each preemption call. It equals one signal cycle of the
 * bundled example district. The pause is uniformly distributed.
 */
const PAUSE_MS_MAX = 70_000;
/**
 * Extra time for which a preemption call stays active beyond the maximum allowed response time, so
 * that late responses are also measured.
 */
const OVERRUN_MS = 5000;

export interface PreemptionSample {
  readonly intersection: string;
  readonly group: string;
  readonly boundMs: number;
  /**
   * Time from the operator's command until the intersection's node has received the committed
   * preemption call.
   */
  readonly latencyMs: number;
  /**
   * Time from the operator's command until the requested signal group turns green. The value is 0
   * if the signal group was green throughout, and infinite if the signal group was not green when
   * the call ended.
   */
  readonly responseMs: number;
}

/**
 * Requests preemption once for every vehicle signal group, in random order and at random times.
 * Calls at one intersection do not overlap. Each call is submitted at a random node.
 *
 * @throws If the simulation violates an invariant, such as lamp safety.
 */
export const simulatePreemptions = async (
  district: District,
  seed: number,
): Promise<PreemptionSample[]> => {
  /**
   * Start time of the current green, by call id (`intersection/group`). Signal groups that are not
   * green have no entry.
   */
  const greenSinceMs = new Map<string, number>();
  /** Time at which each node committed each preemption call, keyed by node id and call id. */
  const committedMs = new Map<string, number>();
  const simulation = createSimulation({
    seed,
    district,
    shown: ({ intersection, lamps }) => {
      for (const [group, lamp] of Object.entries(lamps)) {
        const id = `${intersection}/${group}`;
        if (lamp !== 'green') greenSinceMs.delete(id);
        else if (!greenSinceMs.has(id)) greenSinceMs.set(id, simulation.now());
      }
    },
    journal: (line) => {
      if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return;
      const { command } = line.event;
      if (command.kind !== 'preempt.call') return;
      committedMs.set(`${line.node}/${command.id}`, simulation.now());
    },
  });
  const random = simulation.random('preemptions');
  const samples: PreemptionSample[] = [];

  /**
   * Schedules a preemption call and the measurement of its response time. Returns the time at which
   * the call ends.
   */
  const scheduleCall = (target: Intersection, group: string, atMs: number): number => {
    const { id: intersection, node } = target;
    const id = `${intersection}/${group}`;
    const boundMs = preemptionBoundMs(target);
    const durationMs = boundMs + OVERRUN_MS;
    const call = { id, intersection, group, forS: durationMs / 1000 };
    const caller = simulation.node(random.pick(simulation.ids));
    simulation.at(atMs, () => caller.propose({ kind: 'preempt.call', ...call }));
    simulation.at(atMs + durationMs, () => {
      const latencyMs = (committedMs.get(`${node}/${id}`) ?? Number.POSITIVE_INFINITY) - atMs;
      const responseMs = Math.max(0, (greenSinceMs.get(id) ?? Number.POSITIVE_INFINITY) - atMs);
      samples.push({ intersection, group, boundMs, latencyMs, responseMs });
    });
    return atMs + durationMs;
  };

  let endMs = START_UP_MS;
  for (const intersection of district.intersections) {
    const vehicleGroups = intersection.groups.filter(({ kind }) => kind === 'vehicle');
    let atMs = START_UP_MS;
    for (const { id } of random.shuffle(vehicleGroups)) {
      atMs = scheduleCall(intersection, id, atMs + random.between(1000, PAUSE_MS_MAX));
    }
    endMs = Math.max(endMs, atMs);
  }
  simulation.start();
  await simulation.run(endMs + 1);
  if (simulation.violations.length > 0) {
    throw new Error(`seed ${seed} violated an invariant: ${JSON.stringify(simulation.violations)}`);
  }
  return samples;
};

/**
 * True if the green never started, or if the response time exceeded the theoretical maximum plus
 * the time to deliver the command.
 */
export const exceedsBound = ({ responseMs, latencyMs, boundMs }: PreemptionSample): boolean =>
  !Number.isFinite(responseMs + latencyMs) || responseMs > latencyMs + boundMs;
