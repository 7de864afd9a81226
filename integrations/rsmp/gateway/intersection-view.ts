/**
 * Collects the state that a site reports about its intersection. The sources are the replicated
 * log, the messages that an observer receives, and the cabinet if it is on this host.
 */
import { createHash } from 'node:crypto';
import { isOwnChoice } from '../../../machines/coordination/plan-selection.ts';
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Read } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Preemption, State } from '../../../protocol/cluster/log-commands.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  type DistrictNumbers,
  type IntersectionNumbers,
  numbersOf,
} from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { ExpectedChange, GroupForecast } from '../../../protocol/signal-forecast.ts';
import { VERSION } from '../../../runtime/version.ts';
import type {
  Contact,
  Controller,
  Forecast,
  PriorityRequest,
  SignalGroup,
} from '../exchange-list/controller.ts';
import { type DetectorLogic, detectorLogics } from './detectors.ts';
import { type Input, inputsOf } from './inputs.ts';
import { LampPosition } from './lamp-position.ts';
import { numberOfPlan, timePlans } from './time-plans.ts';
import { presentTables } from './timetables.ts';
import { TrafficCounts } from './traffic-counts.ts';

/** Matches numeric output ids, because the SXL can only report numbered outputs. */
const OUTPUT = /^\d{1,3}$/;

export interface ViewOptions {
  readonly district: District;
  readonly intersection: Intersection;
  /** Returns the gateway's current copy of the replicated state. */
  readonly state: () => State;
  /** Returns the cluster time in milliseconds, or undefined while it is unknown. */
  readonly commonMs: () => number | undefined;
  /** Returns the time on the site's clock, which is used for message timestamps. */
  readonly nowMs: () => number;
}

/** Site state that the gateway holds outside the intersection view. */
export interface SiteMemory {
  readonly priorities: readonly PriorityRequest[];
  readonly bandTimeoutM: number;
}

export class IntersectionView {
  readonly intersection: Intersection;
  readonly numbers: DistrictNumbers;
  readonly own: IntersectionNumbers;
  readonly detectors: readonly DetectorLogic[];
  readonly inputs: readonly Input[];
  readonly #options: ViewOptions;
  readonly #position = new LampPosition();
  readonly #counts: TrafficCounts;
  readonly #parameters: Controller['parameters'];
  readonly #forecasts = new Map<string, GroupForecast & { readonly atMs: number }>();
  #mode: string | undefined;
  #stage: string | undefined;
  #lastRoute = 1;

  constructor(options: ViewOptions) {
    this.#options = options;
    const { district, intersection, nowMs } = options;
    this.intersection = intersection;
    this.numbers = numbersOf(district);
    const own = this.numbers.intersections.get(intersection.id);
    if (!own) throw new Error(`${intersection.id} is not an intersection of ${district.name}`);
    this.own = own;
    this.detectors = detectorLogics(intersection, own);
    this.inputs = inputsOf(own);
    this.#counts = new TrafficCounts(this.detectors, nowMs());
    const text = canonicalJson({ intersection, plans: district.plans });
    this.#parameters = {
      base64: Buffer.from(text).toString('base64'),
      sha256: createHash('sha256').update(text).digest('hex'),
      sinceMs: nowMs(),
    };
  }

  /** Records the control mode and stage that a node of the intersection reported. */
  follow({ mode, stage }: { readonly mode: string; readonly stage?: string }): void {
    this.#mode = mode;
    this.#stage = stage ?? this.#stage;
  }

  showLamps = (lamps: Record<string, Lamp> | undefined): void =>
    this.#position.show(lamps, this.#options.nowMs());

  readSensors = ({ readings, stepS }: Read): void =>
    this.#counts.read(readings, stepS, this.#options.nowMs());

  /** Records a node's forecast of the next changes of its signal groups. */
  foresee(groups: readonly GroupForecast[]): void {
    const atMs = Date.now();
    for (const group of groups) this.#forecasts.set(group.group, { ...group, atMs });
  }

  /** Returns the time on the site's clock, which is used for message timestamps. */
  nowMs(): number {
    return this.#options.nowMs();
  }

  isGreen(group: string): boolean {
    return isGreen(this.#position.lamps?.[group]);
  }

  /** Returns the active overrides at this intersection. */
  orders(): Order[] {
    const { orders = [] } = this.#options.state();
    const { id } = this.intersection;
    return orders.filter(
      ({ intersection, untilMs = Number.POSITIVE_INFINITY }) =>
        intersection === id && untilMs > Date.now(),
    );
  }

  preemptions(): Preemption[] {
    const { preemptions = [] } = this.#options.state();
    return preemptions.filter(({ intersection }) => intersection === this.intersection.id);
  }

  controller({ priorities, bandTimeoutM }: SiteMemory): Controller {
    const nowMs = this.#options.nowMs();
    const orders = this.orders();
    const has = (kind: Order['order']) => orders.some(({ order }) => order === kind);
    const ordered = has('flash') ? 'flash' : has('dark') ? 'dark' : undefined;
    const position = this.#position.position(ordered, nowMs);
    const routes = this.#routes();
    const [route] = routes;
    if (route !== undefined) this.#lastRoute = route;
    const stage = this.intersection.stages.findIndex(({ id }) => id === this.#stage) + 1;
    return {
      nowMs,
      ...(position && { position }),
      groups: this.#groups(nowMs),
      detectors: this.#detectors(orders),
      inputs: this.#inputs(orders),
      outputs: orders.flatMap(({ order, of = '', on = false }) =>
        order === 'output' && OUTPUT.test(of)
          ? [{ number: Number(of), isOn: on, isForced: true }]
          : [],
      ),
      isManual: has('stage'),
      isFixed: has('fixed'),
      ...(this.#mode !== undefined && { isCoordinated: this.#mode === 'coordinated' }),
      ...(stage > 0 && { stage }),
      ...this.#planning(),
      timetable: presentTables(this.#options.district, this.numbers, this.#options.state()),
      routes,
      lastRoute: this.#lastRoute,
      priorities,
      bandTimeoutM,
      version: `Greenwave ${VERSION}`,
      parameters: this.#parameters,
      count: (intervalMs) => this.#counts.count(nowMs, intervalMs),
    };
  }

  #groups(nowMs: number): SignalGroup[] {
    const { lamps } = this.#position;
    const { occupied } = this.#counts;
    const wanted = new Set(
      this.detectors.flatMap(({ number, groups }) => (occupied.has(number) ? groups : [])),
    );
    return this.intersection.groups.flatMap(({ id, minGreenS, amberS }) => {
      const number = this.own.groups.get(id);
      if (number === undefined) return [];
      const lamp = lamps?.[id];
      const sinceS = this.#position.sinceS(id, nowMs);
      const shown = { number, minGreenS, sinceS, isWanted: wanted.has(id), ...(lamp && { lamp }) };
      return [{ ...shown, ...this.#forecastOf(id, amberS) }];
    });
  }

  #forecastOf(id: string, amberS: number): Pick<SignalGroup, 'nextGreen' | 'nextRed'> {
    const { atMs = 0, greenStart, greenEnd } = this.#forecasts.get(id) ?? {};
    const aheadMs = atMs + this.#options.nowMs() - Date.now();
    return {
      ...(greenStart && { nextGreen: forecastOf(greenStart, aheadMs) }),
      ...(greenEnd && { nextRed: forecastOf(greenEnd, aheadMs + amberS * 1000) }),
    };
  }

  #detectors(orders: readonly Order[]): Contact[] {
    return this.detectors.map(({ number, of }) => {
      const forced = orders.find((one) => one.order === 'sensor' && one.of === of);
      const isOn = forced ? forced.on === true : this.#counts.occupied.has(number);
      const level = orders.find((one) => one.order === 'sensitivity' && one.of === of)?.value;
      const sensitivity = level !== undefined && { sensitivity: level };
      return { number, isOn, isForced: forced !== undefined, ...sensitivity };
    });
  }

  #inputs(orders: readonly Order[]): Contact[] {
    const preempted = this.preemptions().map(({ group }) => group);
    return this.inputs.map(({ number, of, group, isPreemption }) => {
      const forced = orders.find((one) => one.order === 'input' && one.of === of);
      const isOn = forced ? forced.on === true : isPreemption && preempted.includes(group);
      return { number, isOn, isForced: forced !== undefined };
    });
  }

  #routes(): number[] {
    return this.preemptions().flatMap(({ group }) => this.own.preemptions.get(group) ?? []);
  }

  #planning() {
    const { district, state, commonMs } = this.#options;
    const { plan } = state();
    const { id: intersection } = this.intersection;
    const plans = timePlans(district, this.numbers, { intersection, plan });
    if (!plan) return { plans, isPlanOrdered: false };
    const { cycleS } = plan;
    const offsetS = plan.intersections.find(({ id }) => id === intersection)?.offsetS ?? 0;
    const nowS = (commonMs() ?? 0) / 1000;
    return {
      plans,
      isPlanOrdered: !isOwnChoice(plan),
      cycleS,
      plan: numberOfPlan(this.numbers, plan),
      baseCycleS: mod(nowS, cycleS),
      ownCycleS: mod(nowS - offsetS, cycleS),
    };
  }
}

/** Converts an expected change, whose times are relative to `fromMs`, to absolute times. */
const forecastOf = (
  { earliestMs, latestMs, likelyMs, confidence }: ExpectedChange,
  fromMs: number,
): Forecast => ({
  minMs: fromMs + earliestMs,
  ...(latestMs !== undefined && { maxMs: fromMs + latestMs }),
  ...(likelyMs !== undefined && { likelyMs: fromMs + likelyMs }),
  ...(confidence !== undefined && { confidence }),
});

const mod = (value: number, by: number): number => ((value % by) + by) % by;
