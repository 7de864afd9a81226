/**
 * One run of the bounded timing check. It applies disturbances to a test bench, waits until each has
 * had its effect, ends them in order, and waits for normal operation. Every red has a waiting vehicle.
 */
import { isGreen, isOutOfService } from '../../protocol/cabinet/lamp.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { findBrokenRules, formatTime, listAllReds } from './rules-oracle.ts';
import type { Setup } from './setup.ts';
import { TestBench } from './test-bench.ts';

const ORDERS = ['flash', 'dark', 'stage', 'fixed'] as const;
export const OUTAGES = ['node death', 'node hang'] as const;
/** The disturbances that last until they are ended. A dead or hung node ends by returning. */
export const LASTING_KINDS = ['preemption', ...ORDERS, ...OUTAGES] as const;
export const KINDS = ['call', 'plan change', ...LASTING_KINDS] as const;
export type Kind = (typeof KINDS)[number];

export const isOutage = (kind: Kind): boolean => OUTAGES.some((one) => one === kind);

/** The disturbances that withdraw the fallback cycle, strongest first. */
const OVERRIDES: readonly Kind[] = ['flash', 'dark', 'preemption', 'stage'];
/** The longest time until a disturbance, or its end, must have had its effect. */
export const RESPONSE_MS_MAX = 60_000;
/**
 * The longest time by which an all-red may exceed the timing rules while a fallback cycle is armed.
 * The promise is 5 s, but at sites with such short times a whole start-up all-red would pass for that.
 */
export const ALL_RED_EXCESS_MS_MAX = 2_500;
const POLL_MS = 500;
const ROUNDING_MS = 3;

export interface Disturbance {
  readonly kind: Kind;
  readonly isEnd?: boolean;
  readonly atMs: number;
}

export class DisturbedRun {
  readonly bench: TestBench;
  readonly applied: Disturbance[] = [];
  /** The control modes and driver modes that the run has waited for successfully. */
  readonly effects = new Set<string>();
  readonly #setup: Setup;
  readonly #active = new Set<Kind>();
  #plan: Plan;
  #isArmed = false;

  constructor(setup: Setup, disturbances: readonly Disturbance[]) {
    this.#setup = setup;
    this.#plan = setup.plan;
    this.bench = new TestBench(setup.intersection, () => 0);
    this.#startNode();
    this.#pressButton();
    if (setup.intersection.control !== 'fixed') this.#sense();
    for (const disturbance of disturbances) this.#apply(disturbance);
  }

  /** Advances time until `isDone`, or for the longest response. Returns false in the second case. */
  runUntil(isDone: () => boolean): boolean {
    const { clock } = this.bench;
    for (let ms = 0; ms < RESPONSE_MS_MAX; ms += POLL_MS) {
      clock.run(clock.now() + POLL_MS);
      if (isDone()) return true;
    }
    return false;
  }

  /** Advances time until the strongest active disturbance, or normal operation, shows at the lamps. */
  settle(): void {
    const [effect, isShown] = this.#expectEffect();
    if (this.runUntil(isShown)) this.effects.add(effect);
    else this.bench.faults.push(`no ${effect} within ${RESPONSE_MS_MAX / 1000} s`);
  }

  /** Completes the run, and returns a description of every broken rule. */
  finish(): string[] {
    const { clock, faults, checker, changes } = this.bench;
    const { intersection, opposing } = this.#setup;
    this.settle();
    for (const kind of [...this.#active]) {
      this.#apply({ kind, isEnd: true, atMs: clock.now() });
      this.settle();
    }
    const options = { toleranceMs: ROUNDING_MS, allowsAcceptedTraps: false };
    return [
      ...findBrokenRules({ ...intersection, opposing }, changes, options),
      ...checker.verdict().unsafe.map(({ message }) => `unsafe: ${message}`),
      ...faults,
      ...this.#findNeedlessFlash(),
      ...this.#findLongAllReds(),
    ];
  }

  #expectEffect(): [string, () => boolean] {
    const { driver, stages, clock } = this.bench;
    const { intersection, preempted, heldStage } = this.#setup;
    const hasGreen = () => Object.values(driver.lamps()).some(isGreen);
    if (this.#isNodeGone) {
      return this.#isArmed
        ? ['fallback cycle', () => driver.status().fallback === 'playing' && hasGreen()]
        : ['flash without a node', () => driver.status().mode === 'flashing'];
    }
    const override = OVERRIDES.find((kind) => this.#active.has(kind));
    if (override === 'flash') return ['ordered flash', () => driver.status().ordered === 'amber'];
    if (override === 'dark') return ['ordered dark', () => driver.status().ordered === 'dark'];
    if (override === 'preemption')
      return ['preemption', () => driver.lamps()[preempted] === 'green'];
    if (override === 'stage') {
      const { green = [], permissive = [] } =
        intersection.stages.find(({ id }) => id === heldStage) ?? {};
      const lampOf = (id: string) =>
        green.includes(id) ? 'green' : permissive.includes(id) ? 'greenPermissive' : 'red';
      return [
        'held stage',
        () => Object.entries(driver.lamps()).every(([id, lamp]) => lamp === lampOf(id)),
      ];
    }
    const fromMs = clock.now();
    const hasNewStage = () => {
      // Without a call, a crossing would rest in green.
      if (!isGreen(driver.lamps()[this.#setup.called])) this.#pressButton();
      return (stages.at(-1)?.atMs ?? 0) > fromMs && hasGreen();
    };
    const isPlaying = driver.status().fallback === 'playing';
    return [isPlaying ? 'return from the fallback cycle' : 'normal operation', hasNewStage];
  }

  get #isNodeGone(): boolean {
    return OUTAGES.some((kind) => this.#active.has(kind));
  }

  #has = (kind: Kind): boolean => this.applied.some((one) => one.kind === kind);

  #findLongAllReds(): string[] {
    if (!this.#setup.hasFallback || this.#has('flash') || this.#has('dark')) return [];
    return listAllReds(this.#setup.intersection, this.bench.changes)
      .filter(({ excessMs }) => excessMs > ALL_RED_EXCESS_MS_MAX)
      .map(
        ({ fromMs, excessMs }) =>
          `long all-red: from ${formatTime(fromMs)}, ${formatTime(excessMs)} more than required`,
      );
  }

  #findNeedlessFlash(): string[] {
    const has = this.#has;
    const isCovered = this.#setup.hasFallback && !OVERRIDES.some(has);
    if (has('flash') || has('dark') || (OUTAGES.some(has) && !isCovered)) return [];
    const hasFlashed = this.bench.changes.some(
      ({ atMs, lamps }) =>
        atMs > (this.applied[0]?.atMs ?? Number.POSITIVE_INFINITY) &&
        Object.values(lamps).some(isOutOfService),
    );
    return hasFlashed ? ['the signals flashed or went dark without cause'] : [];
  }

  #apply(disturbance: Disturbance): void {
    const { kind, isEnd = false, atMs } = disturbance;
    this.bench.clock.run(atMs);
    this.applied.push(disturbance);
    if (kind === 'call') this.#call();
    else if (kind === 'plan change')
      this.#adopt(this.#plan === this.#setup.plan ? this.#setup.nextPlan : this.#setup.plan);
    else if (isEnd) this.#active.delete(kind);
    else this.#activate(kind);
    if (kind === 'preemption') this.#sendPreemption();
    else if (ORDERS.some((order) => order === kind)) this.#sendOrders();
    else if (kind === 'node death' && isEnd) this.#startNode();
    else if (kind === 'node hang' && isEnd) this.bench.resumeNode();
  }

  #activate(kind: Kind): void {
    const exclusive: readonly Kind[] = ['flash', 'dark', 'stage'];
    if (exclusive.includes(kind)) for (const other of exclusive) this.#active.delete(other);
    this.#active.add(kind);
    if (!isOutage(kind)) return;
    const isFlashing = this.bench.driver.status().mode === 'flashing';
    this.#isArmed =
      this.#setup.hasFallback && !isFlashing && !OVERRIDES.some((one) => this.#active.has(one));
    if (kind === 'node hang') this.bench.stallNode();
    else this.bench.crashNode();
  }

  #startNode(): void {
    const { bench } = this;
    bench.startNode({ plan: this.#plan, hasFallback: this.#setup.hasFallback });
    bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 1, term: 1, isOwn: false });
    this.#sendOrders();
    if (this.#active.has('preemption')) this.#sendPreemption();
    bench.connect();
  }

  #commit(command: Command): void {
    this.bench.send({ type: 'replica.committed', index: 1, term: 1, command });
  }

  #adopt(plan: Plan): void {
    this.#plan = plan;
    this.#commit({ kind: 'plan.adopt', plan });
  }

  get #hasButton(): boolean {
    return this.#setup.intersection.groups.some(({ onCall }) => onCall);
  }

  #pressButton(): void {
    if (!this.#hasButton) return;
    this.bench.send({
      type: 'lamps.input',
      input: 'call',
      group: this.#setup.called,
      active: true,
    });
  }

  /** A pedestrian calls where there is a push button, and a bus elsewhere. */
  #call(): void {
    const {
      called: group,
      intersection: { id: intersection },
    } = this.#setup;
    if (this.#hasButton) this.#pressButton();
    else
      this.#commit({
        kind: 'priority.call',
        id: `bus-${this.applied.length}`,
        intersection,
        group,
        forS: 30,
      });
  }

  #sendPreemption(): void {
    const active = this.#active.has('preemption');
    this.bench.send({
      type: 'lamps.input',
      input: 'preempt',
      group: this.#setup.preempted,
      active,
    });
  }

  #sendOrders(): void {
    const { intersection, heldStage } = this.#setup;
    const orders = ORDERS.filter((order) => this.#active.has(order)).map(
      (order): Order => ({
        intersection: intersection.id,
        order,
        ...(order === 'stage' && { of: heldStage }),
      }),
    );
    this.bench.send({ type: 'orders.changed', orders });
  }

  #sense(): void {
    const lamps = this.bench.driver.lamps();
    const readings = this.#setup.intersection.groups
      .filter(({ kind }) => kind !== 'pedestrian')
      .map(({ id, movements }) => {
        const queue = isGreen(lamps[id]) ? 0 : 1;
        const lanes = [movements?.[0]?.from ?? `${id}_0`];
        return {
          kind: 'lane' as const,
          nearM: 0,
          farM: 60,
          lanes,
          groups: [id],
          vehicles: queue,
          queue,
        };
      });
    this.bench.send({ type: 'sensors.read', sensing: 'lanes', stepS: 1, readings });
    this.bench.clock.setTimeout(() => this.#sense(), 1000);
  }
}
