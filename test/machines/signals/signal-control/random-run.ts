/**
 * Runs a random intersection under one kind of control. A run has an eventful part, with
 * preemptions, transit calls, overrides and faults, and a part in which the waiting limit applies
 * throughout. Sensor outages, plan changes and transit calls occur in both.
 */

import type { Control, Intersection } from '../../../../protocol/district/district.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { pick, type Random } from '../../any-intersection.ts';
import { between, randomIntersection } from './random-intersection.ts';
import { randomCycleGreens, randomPlan, safeCycleS } from './random-plans.ts';
import { RandomTraffic } from './random-traffic.ts';

const EVENTFUL_S = 300;
const LATE_MS_MAX = 200;

/** What was true during one second of a run. */
export interface Second {
  readonly atMs: number;
  /** True if the node is down or disconnected, or if the lamps are ordered to flash or be dark. */
  readonly isOutOfService: boolean;
  readonly hasManualStage: boolean;
  /** The signal groups with an active preemption of the best rank. */
  readonly preempted: readonly string[];
  /** The signal groups with a pressed button, or with a vehicle that the sensors report. */
  readonly called: readonly string[];
}

export interface RandomRun {
  readonly intersection: Intersection;
  readonly plans: readonly Plan[];
  readonly cabinet: TestBench;
  readonly seconds: readonly Second[];
  readonly hasLateTimers: boolean;
}

export const runRandomly = (seed: number, control: Control, layout?: Intersection): RandomRun => {
  const random = seeded(seed);
  const { intersection, plans } = configure(random, control, layout);
  const hasLateTimers = random() < 0.5;
  const cabinet = new TestBench(intersection, () =>
    hasLateTimers ? LATE_MS_MAX * random() ** 3 : 0,
  );
  const environment = new Environment(random, { intersection, plans, cabinet });
  const lengthS = EVENTFUL_S + 1.5 * (intersection.maxWaitS ?? 180);
  const seconds: Second[] = [];
  for (let second = 0; second < lengthS; second += 1) {
    cabinet.clock.run(1000 * (second + random()));
    environment.disturb(second < EVENTFUL_S);
    cabinet.clock.run(1000 * (second + 1));
    seconds.push(environment.sense());
  }
  return { intersection, plans, cabinet, seconds, hasLateTimers };
};

/** Adds a control mode, plans, a program, and a waiting limit that all of them can keep. */
export const configure = (random: Random, control: Control, base = randomIntersection(random)) => {
  const plans = ['p1', 'p2'].flatMap((id) => randomPlan(random, base, id) ?? []);
  const timetable = random() < 0.5 ? randomCycleGreens(random, base) : undefined;
  const steps = base.stages.map(({ id }) => ({ stage: id, greenS: between(random, 1, 15) }));
  const program = {
    id: '0',
    offsetS: between(random, 0, 60),
    steps,
    ...(timetable && { timetable }),
  };
  const hasProgram = timetable !== undefined || random() < 0.5;
  const longestCycleS = Math.max(
    safeCycleS(base) + (hasProgram ? steps.reduce((sum, { greenS }) => sum + greenS, 0) : 0),
    timetable?.cycleS ?? 0,
    ...plans.map(({ cycleS, intersections }) => intersections[0]?.cycleS ?? cycleS),
  );
  const maxWaitS = Math.ceil(longestCycleS + between(random, 20, 60));
  const intersection: Intersection = {
    ...base,
    control,
    ...(hasProgram && { programs: [program] }),
    ...((maxWaitS > 180 || random() < 0.7) && { maxWaitS }),
  };
  return { intersection, plans };
};

interface Preemption {
  readonly group: string;
  readonly isLocal: boolean;
}

/** Everything outside the node: the cluster, the operators, the traffic and the faults. */
class Environment {
  readonly #random: Random;
  readonly #intersection: Intersection;
  readonly #plans: readonly Plan[];
  readonly #cabinet: TestBench;
  readonly #traffic: RandomTraffic;
  readonly #hasSensors: boolean;
  readonly #offsetMs: number | undefined;
  /** Mean number of disturbances per second. */
  readonly #rate: number;
  #plan: Plan | undefined;
  #orders: Order[] = [];
  #preemptions: Preemption[] = [];
  #outage: { readonly of: 'node' | 'driver'; readonly untilMs: number } | undefined;
  #sensorsFromMs = 0;

  constructor(random: Random, run: Pick<RandomRun, 'intersection' | 'plans' | 'cabinet'>) {
    this.#random = random;
    this.#intersection = run.intersection;
    this.#plans = run.plans;
    this.#cabinet = run.cabinet;
    this.#traffic = new RandomTraffic(random, run.intersection);
    this.#hasSensors = random() < 0.8;
    this.#offsetMs = random() < 0.9 ? Math.round(random() * 1e6) : undefined;
    this.#rate = pick(random, [0.03, 0.1, 0.4]);
    this.#plan = random() < 0.85 ? run.plans[0] : undefined;
    this.#startNode();
    this.#connect();
  }

  disturb(isEventful: boolean): void {
    const random = this.#random;
    const nowMs = this.#cabinet.clock.now();
    if (this.#outage && nowMs >= this.#outage.untilMs) {
      if (this.#outage.of === 'node') this.#startNode();
      this.#outage = undefined;
      this.#connect();
    }
    if (!isEventful) this.#endOverrides();
    if (random() >= (isEventful ? this.#rate : this.#rate / 4)) return;
    const kind = isEventful ? random() : random() * 0.3;
    if (kind < 0.2) this.#callTransit();
    else if (kind < 0.25) this.#adopt(pick(random, this.#plans));
    else if (kind < 0.3) this.#sensorsFromMs = nowMs + 60_000 * random() ** 2;
    else if (kind < 0.85) this.#togglePreemption();
    else if (kind < 0.96) this.#toggleOrder();
    else if (!this.#outage) this.#startOutage();
  }

  sense(): Second {
    const cabinet = this.#cabinet;
    const atMs = cabinet.clock.now();
    const { frame, pressed, queued } = this.#traffic.step(cabinet.driver.lamps());
    const isSensing = this.#hasSensors && atMs >= this.#sensorsFromMs;
    if (isSensing) cabinet.send({ type: 'sensors.read', ...frame });
    for (const group of this.#outage ? [] : pressed)
      cabinet.send({ type: 'lamps.input', input: 'call', group, active: true });
    const hasOrder = (...kinds: string[]) =>
      this.#orders.some(({ order }) => kinds.includes(order));
    const bestRank = Math.min(...this.#preemptions.map((one) => this.#rankOf(one)));
    const best = this.#preemptions.filter((one) => this.#rankOf(one) === bestRank);
    return {
      atMs,
      isOutOfService: this.#outage !== undefined || hasOrder('flash', 'dark'),
      hasManualStage: hasOrder('stage'),
      preempted: best.map(({ group }) => group),
      called: [...pressed, ...(isSensing ? queued : [])],
    };
  }

  #rankOf({ group, isLocal }: Preemption): number {
    const { local = 10, remote = 20 } =
      this.#intersection.groups.find(({ id }) => id === group)?.preemptRanks ?? {};
    return isLocal ? local : remote;
  }

  /** Starts the node and replays the replicated state. */
  #startNode(): void {
    this.#cabinet.startNode();
    this.#adopt(this.#plan);
    this.#setOrders(this.#orders);
    for (const one of this.#preemptions) if (!one.isLocal) this.#sendPreemption(one, true);
    const offsetMs = this.#offsetMs;
    if (offsetMs === undefined) return;
    this.#cabinet.send({ type: 'timekeeper.synced', offsetMs, boundMs: 1, term: 1, isOwn: false });
  }

  /** Connects the driver, which reports its closed contacts again. */
  #connect(): void {
    this.#cabinet.connect();
    for (const one of this.#preemptions) if (one.isLocal) this.#sendPreemption(one, true);
  }

  #startOutage(): void {
    const of = pick(this.#random, ['node', 'driver'] as const);
    this.#outage = { of, untilMs: this.#cabinet.clock.now() + 1000 + 60_000 * this.#random() ** 3 };
    if (of === 'node') this.#cabinet.crashNode();
    else this.#cabinet.disconnect();
  }

  #commit(command: Command): void {
    this.#cabinet.send({ type: 'replica.committed', index: 1, term: 1, command });
  }

  #adopt(plan: Plan | undefined): void {
    this.#plan = plan;
    if (plan) this.#commit({ kind: 'plan.adopt', plan });
  }

  #anyGroup(): string {
    return pick(this.#random, this.#intersection.groups).id;
  }

  #callTransit(): void {
    const group = this.#anyGroup();
    this.#commit({ kind: 'priority.call', id: `t${group}`, intersection: 'x', group, forS: 60 });
  }

  #togglePreemption(): void {
    const random = this.#random;
    const drawn = { group: this.#anyGroup(), isLocal: random() < 0.5 };
    const active = this.#preemptions;
    const ending =
      random() < 0.45 * active.length
        ? pick(random, active)
        : active.find(({ group, isLocal }) => group === drawn.group && isLocal === drawn.isLocal);
    this.#preemptions = ending ? active.filter((one) => one !== ending) : [...active, drawn];
    this.#sendPreemption(ending ?? drawn, !ending);
  }

  #sendPreemption({ group, isLocal }: Preemption, active: boolean): void {
    if (isLocal) {
      if (!this.#outage)
        this.#cabinet.send({ type: 'lamps.input', input: 'preempt', group, active });
    } else if (active) {
      this.#commit({ kind: 'preempt.call', id: group, intersection: 'x', group, forS: 600 });
    } else this.#commit({ kind: 'preempt.clear', id: group });
  }

  #toggleOrder(): void {
    const random = this.#random;
    const order = pick(random, ['flash', 'dark', 'stage', 'stage', 'fixed'] as const);
    const of = pick(random, this.#intersection.stages).id;
    const isEnding = this.#orders.length > 0 && random() < 0.8;
    this.#setOrders(
      isEnding ? [] : [{ intersection: 'x', order, ...(order === 'stage' && { of }) }],
    );
  }

  #setOrders(orders: Order[]): void {
    this.#orders = orders;
    this.#cabinet.send({ type: 'orders.changed', orders });
  }

  #endOverrides(): void {
    for (const one of this.#preemptions.splice(0)) this.#sendPreemption(one, false);
    if (this.#orders.length > 0) this.#setOrders([]);
  }
}
