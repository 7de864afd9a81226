/**
 * Measures the time from an operator's command to the lamp change, with real processes and sockets
 * on 127.0.0.1. Single-node and shared intersections run side by side, and each command is issued
 * at a different point in the cycle. The measured times are the same that `greenwave plan` and
 * `greenwave preempt` print.
 */

import { setTimeout as wait } from 'node:timers/promises';
import type { Stop } from '../../protocol/cluster/route.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { agreedLegs } from '../../runtime/operator/command-targets.ts';
import { followCalls } from '../../runtime/operator/follow-preemption.ts';
import { type Observer, withObserver } from '../../runtime/operator/observer.ts';
import { adopt } from '../../runtime/operator/plan-adoption.ts';
import { lampDistrict } from './lamp-district.ts';
import { LampProcesses } from './lamp-processes.ts';
import { callSamples, planSamples, type Sample, victimOf } from './lamp-samples.ts';

/**
 * Number of single-node intersections, and also of shared intersections. Every command applies to
 * all of them.
 */
const EACH = 3;
const START_MS_MAX = 180_000;
const BACK_MS_MAX = 120_000;
const FOR_S = 60;
/**
 * Increment of the pause between commands, so that each command arrives at a different point in the
 * cycle.
 */
const STEP_MS = 370;
const REST_MS = 1_000;

export interface LatencyOptions {
  readonly port: number;
  /** Minimum number of samples of each kind. */
  readonly count: number;
  readonly note: (text: string) => void;
}

export const measureLampLatency = async ({
  port,
  count,
  note,
}: LatencyOptions): Promise<Sample[]> => {
  const size = { name: `lamps-${port}`, port, shared: EACH, whole: EACH };
  const processes = new LampProcesses(lampDistrict(size));
  try {
    const district = readDistrict(processes.file);
    // Waits for the lamp drivers first, because a node that finds no driver starts its own.
    const isThere = () => district.intersections.every(({ id }) => processes.isShown(id));
    await processes.until(() => 'the lamp drivers', isThere, START_MS_MAX);
    for (const node of processes.nodes) processes.start(node);
    note(
      `${processes.nodes.length} nodes at ${2 * EACH} intersections: waiting for the first greens …`,
    );
    const isGreen = ({ id: intersection }: { id: string }) =>
      ['a', 'b'].every((group) => processes.wasGreen({ intersection, group }, 0));
    const isLit = () => district.intersections.every(isGreen);
    await processes.until(() => 'green at every intersection', isLit, START_MS_MAX);
    return await withObserver(district, { interface: '127.0.0.1' }, (observer) =>
      new Rounds({ processes, district, observer, note }).all(Math.ceil(count / EACH)),
    );
  } finally {
    processes.close();
  }
};

interface Environment {
  readonly processes: LampProcesses;
  readonly district: District;
  readonly observer: Observer;
  readonly note: (text: string) => void;
}

/** No-op stop handler: the benchmark does not cancel commands on Ctrl-C. */
const onStop = () => {};

class Rounds {
  readonly #environment: Environment;
  readonly #shared: ReadonlySet<string>;
  #commands = 0;

  constructor(place: Environment) {
    this.#environment = place;
    const shared = place.district.intersections.filter(isShared);
    this.#shared = new Set(shared.map(({ id }) => id));
  }

  async all(rounds: number): Promise<Sample[]> {
    const { note } = this.#environment;
    const samples: Sample[] = [];
    for (const part of ['plan', 'call', 'callWithKilledHolder'] as const) {
      for (let round = 1; round <= rounds; round += 1) {
        note(`${TITLES[part]}, round ${round} of ${rounds} …`);
        samples.push(...(await this[part]()));
        this.#commands += 1;
        await wait(REST_MS + ((this.#commands * STEP_MS) % (2 * REST_MS)));
      }
    }
    return samples;
  }

  /**
   * Adopts a plan for all intersections and measures when each intersection starts to follow it.
   */
  private async plan(): Promise<Sample[]> {
    const { observer, district } = this.#environment;
    const plan = planFor(district, this.#commands);
    const refusal = () => new Error(`plan ${plan.id} was rejected`);
    const { nodes } = await adopt(observer, plan, refusal, onStop);
    return planSamples(nodes, this.#isShared);
  }

  /** Requests a preemption at every intersection for a signal group that is not green. */
  private async call(): Promise<Sample[]> {
    const { district } = this.#environment;
    const stops = district.intersections.map(({ id }) => ({
      intersection: id,
      group: this.#environment.processes.shown(id)['b'] === 'green' ? 'a' : 'b',
    }));
    return callSamples(await this.#followCalls(stops), this.#isShared);
  }

  /**
   * Kills a right-of-way holder at every shared intersection, then requests a preemption for a
   * conflicting signal group.
   */
  private async callWithKilledHolder(): Promise<Sample[]> {
    const { processes } = this.#environment;
    const killed = new Map<string, Stop>();
    const stops: Stop[] = [];
    const isSpared = this.#spared();
    for (const intersection of this.#shared) {
      const nodeOf = (group: string) => `${intersection}${group}`;
      const group = victimOf(processes.shown(intersection), (one) => isSpared(nodeOf(one)));
      if (!group) continue;
      killed.set(nodeOf(group), { intersection, group });
      stops.push({ intersection, group: group === 'a' ? 'b' : 'a' });
    }
    for (const node of killed.keys()) processes.kill(node);
    const calls = await this.#followCalls(stops);
    const sinceMs = performance.now();
    for (const node of killed.keys()) processes.start(node);
    const gone = () =>
      [...killed.keys()].filter((node) => {
        const stop = killed.get(node);
        return stop && !processes.wasGreen(stop, sinceMs);
      });
    await processes.until(
      () => `a green from the restarted nodes ${gone().join(', ')}`,
      () => gone().length === 0,
      BACK_MS_MAX,
    );
    return callSamples(calls, this.#isShared, new Set(killed.keys()));
  }

  /**
   * Returns a predicate that is true for nodes that must not be killed because the whole cluster
   * would be affected: the leader, and any voter whose loss would break the quorum.
   */
  #spared() {
    const { observer } = this.#environment;
    const { voters } = observer.state();
    const leader = observer.leader();
    let left = Math.floor((voters.length - 1) / 2);
    const isVoter = (node: string) => voters.some((voter) => voter.node === node);
    return (node: string): boolean => {
      if (node === leader) return true;
      if (!isVoter(node)) return false;
      left -= 1;
      return left < 0;
    };
  }

  async #followCalls(stops: readonly Stop[]) {
    const { observer } = this.#environment;
    // Submits each stop as a separate call instead of as a route, so that all intersections are
    // preempted at the same time.
    const legs = stops.flatMap((stop) => agreedLegs(observer.state(), [stop], FOR_S));
    const calls = await followCalls(observer, legs, onStop);
    const standing = calls.filter(({ isCleared }) => !isCleared);
    await Promise.all(standing.map(({ id }) => observer.commit({ kind: 'preempt.clear', id })));
    return calls;
  }

  readonly #isShared = (intersection: string) => this.#shared.has(intersection);
}

const TITLES = {
  plan: 'plans',
  call: 'preemptions',
  callWithKilledHolder: 'preemptions with a killed holder',
} as const;

const planFor = ({ intersections }: District, place: number): Plan => ({
  id: `bench-${place + 1}`,
  cycleS: 11,
  intersections: intersections.map(({ id }) => ({
    id,
    offsetS: 0,
    splits: [
      { stage: 'across', splitS: 5 + (place % 2) },
      { stage: 'along', splitS: 6 - (place % 2) },
    ],
  })),
});
