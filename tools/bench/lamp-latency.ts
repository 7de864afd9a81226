/**
 * Measures the time from an operator's command to the lamp change, with real processes and sockets
 * on 127.0.0.1. Single-node and shared intersections run side by side, and each command is issued
 * at a different point in the signal cycle. `greenwave plan` and `greenwave preempt` print the same
 * times.
 */

import { setTimeout as wait } from 'node:timers/promises';
import type { Stop } from '../../protocol/district/log/route.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { resolveLegs } from '../../runtime/district/operator/command-targets.ts';
import { runWithClient } from '../../runtime/district/operator/district-session.ts';
import { type Observer, withObserver } from '../../runtime/district/operator/observer.ts';
import { adoptPlan } from '../../runtime/district/operator/plan-adoption.ts';
import { trackCalls } from '../../runtime/district/operator/preemption-tracking.ts';
import { createLampDistrict } from './lamp-district.ts';
import { LampProcesses } from './lamp-processes.ts';
import { callSamples, chooseVictim, type LatencySample, planSamples } from './lamp-samples.ts';

/**
 * Number of intersections of each kind (single-node and shared). Every command applies to all
 * intersections.
 */
const INTERSECTIONS_PER_KIND = 3;
const START_TIMEOUT_MS = 180_000;
const RESTART_TIMEOUT_MS = 120_000;
const PREEMPTION_DURATION_S = 60;
/**
 * The pause between operator commands grows by this amount each time, so that each command arrives
 * at a different point in the signal cycle.
 */
const PAUSE_INCREMENT_MS = 370;
const PAUSE_MS = 1_000;

export interface LatencyOptions {
  readonly port: number;
  /** Minimum number of samples for each kind of latency. */
  readonly count: number;
  readonly log: (text: string) => void;
}

export const measureLampLatency = async ({
  port,
  count,
  log,
}: LatencyOptions): Promise<LatencySample[]> => {
  const size = {
    name: `lamps-${port}`,
    port,
    shared: INTERSECTIONS_PER_KIND,
    singleNode: INTERSECTIONS_PER_KIND,
  };
  const processes = new LampProcesses(createLampDistrict(size));
  try {
    const district = readDistrict(processes.file);
    // Wait for the lamp drivers before starting the nodes, because a node that finds no driver
    // starts its own.
    const areDriversReady = () =>
      district.intersections.every(({ id }) => processes.hasLampState(id));
    await processes.waitUntil(() => 'the lamp drivers', areDriversReady, START_TIMEOUT_MS);
    for (const node of processes.nodes) processes.start(node);
    log(
      `${processes.nodes.length} nodes at ${2 * INTERSECTIONS_PER_KIND} intersections: waiting for the first greens …`,
    );
    const isGreen = ({ id: intersection }: { id: string }) =>
      ['a', 'b'].every((group) => processes.wasGreen({ intersection, group }, 0));
    const haveAllBeenGreen = () => district.intersections.every(isGreen);
    await processes.waitUntil(
      () => 'green at every intersection',
      haveAllBeenGreen,
      START_TIMEOUT_MS,
    );
    return await withObserver(district, { interface: '127.0.0.1' }, (observer) =>
      new LatencyRounds({ processes, district, observer, log }).run(
        Math.ceil(count / INTERSECTIONS_PER_KIND),
      ),
    );
  } finally {
    processes.close();
  }
};

interface Environment {
  readonly processes: LampProcesses;
  readonly district: District;
  readonly observer: Observer;
  readonly log: (text: string) => void;
}

class LatencyRounds {
  readonly #environment: Environment;
  readonly #shared: ReadonlySet<string>;
  #commands = 0;

  constructor(environment: Environment) {
    this.#environment = environment;
    const shared = environment.district.intersections.filter(isShared);
    this.#shared = new Set(shared.map(({ id }) => id));
  }

  async run(rounds: number): Promise<LatencySample[]> {
    const { log } = this.#environment;
    const samples: LatencySample[] = [];
    for (const part of ['plan', 'call', 'callWithKilledLeaseholder'] as const) {
      for (let round = 1; round <= rounds; round += 1) {
        log(`${TITLES[part]}, round ${round} of ${rounds} …`);
        samples.push(...(await this[part]()));
        this.#commands += 1;
        await wait(PAUSE_MS + ((this.#commands * PAUSE_INCREMENT_MS) % (2 * PAUSE_MS)));
      }
    }
    return samples;
  }

  /**
   * Applies a plan to all intersections and measures when each intersection starts to follow it.
   */
  private async plan(): Promise<LatencySample[]> {
    const { observer, district } = this.#environment;
    const plan = createPlan(district, this.#commands);
    const createRejection = () => new Error(`plan ${plan.id} was rejected`);
    const { nodes } = await runWithClient(observer, district, (session) =>
      adoptPlan(session, { plan }, createRejection),
    );
    return planSamples(nodes, this.#isShared);
  }

  /** Requests a preemption at every intersection for a signal group that is not green. */
  private async call(): Promise<LatencySample[]> {
    const { district } = this.#environment;
    const stops = district.intersections.map(({ id }) => ({
      intersection: id,
      group: this.#environment.processes.shown(id)['b'] === 'green' ? 'a' : 'b',
    }));
    return callSamples(await this.#followCalls(stops), this.#isShared);
  }

  /**
   * At every shared intersection, kills a node that holds a right-of-way lease, then requests a
   * preemption for a conflicting signal group.
   */
  private async callWithKilledLeaseholder(): Promise<LatencySample[]> {
    const { processes } = this.#environment;
    const killed = new Map<string, Stop>();
    const stops: Stop[] = [];
    const isProtected = this.#createProtectionCheck();
    for (const intersection of this.#shared) {
      const nodeOf = (group: string) => `${intersection}${group}`;
      const group = chooseVictim(processes.shown(intersection), (one) => isProtected(nodeOf(one)));
      if (!group) continue;
      killed.set(nodeOf(group), { intersection, group });
      stops.push({ intersection, group: group === 'a' ? 'b' : 'a' });
    }
    for (const node of killed.keys()) processes.kill(node);
    const calls = await this.#followCalls(stops);
    const sinceMs = performance.now();
    for (const node of killed.keys()) processes.start(node);
    const pendingNodes = () =>
      [...killed.keys()].filter((node) => {
        const stop = killed.get(node);
        return stop && !processes.wasGreen(stop, sinceMs);
      });
    await processes.waitUntil(
      () => `a green from the restarted nodes ${pendingNodes().join(', ')}`,
      () => pendingNodes().length === 0,
      RESTART_TIMEOUT_MS,
    );
    return callSamples(calls, this.#isShared, new Set(killed.keys()));
  }

  /**
   * Returns a predicate that identifies the nodes that must not be killed: the leader, and any
   * voter that is needed for a quorum. Killing them would affect the whole cluster.
   */
  #createProtectionCheck() {
    const { observer } = this.#environment;
    const { voters } = observer.state();
    const leader = observer.leader();
    let spareVoters = Math.floor((voters.length - 1) / 2);
    const isVoter = (node: string) => voters.some((voter) => voter.node === node);
    return (node: string): boolean => {
      if (node === leader) return true;
      if (!isVoter(node)) return false;
      spareVoters -= 1;
      return spareVoters < 0;
    };
  }

  async #followCalls(stops: readonly Stop[]) {
    const { observer, district } = this.#environment;
    // Submits a separate preemption call for each intersection instead of a route, so that all
    // intersections are preempted at the same time.
    const legs = stops.flatMap((stop) =>
      resolveLegs(observer.state(), [stop], PREEMPTION_DURATION_S),
    );
    const calls = await runWithClient(observer, district, (session) => trackCalls(session, legs));
    const activeCalls = calls.filter(({ isCleared }) => !isCleared);
    await Promise.all(activeCalls.map(({ id }) => observer.commit({ kind: 'preempt.clear', id })));
    return calls;
  }

  readonly #isShared = (intersection: string) => this.#shared.has(intersection);
}

const TITLES = {
  plan: 'plans',
  call: 'preemptions',
  callWithKilledLeaseholder: 'preemptions with a conflicting node killed',
} as const;

const createPlan = ({ intersections }: District, index: number): Plan => ({
  id: `bench-${index + 1}`,
  cycleS: 11,
  intersections: intersections.map(({ id }) => ({
    id,
    offsetS: 0,
    splits: [
      { stage: 'across', splitS: 5 + (index % 2) },
      { stage: 'along', splitS: 6 - (index % 2) },
    ],
  })),
});
