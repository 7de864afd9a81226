/**
 * Collects the state that a site reports about its intersection. The sources are the replicated
 * log, the messages that an observer receives, and the cabinet if it is on this host.
 */

import { createHash } from 'node:crypto';
import { isAutomaticPlan } from '../../../machines/coordination/plan-selection.ts';
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Preemption, State } from '../../../protocol/cluster/log-commands.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  type DistrictNumbers,
  type IntersectionNumbers,
  numbersOf,
} from '../../../protocol/district/numbers.ts';
import { cycleSecondsOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { ExpectedChange, GroupForecast } from '../../../protocol/signal-forecast.ts';
import { VERSION } from '../../../runtime/version.ts';
import type {
  BinarySignal,
  Controller,
  Forecast,
  PriorityRequest,
  SignalGroup,
} from '../exchange-list/controller.ts';
import { type DetectorLogic, deriveDetectorLogics } from './detectors.ts';
import { deriveInputs, type Input } from './inputs.ts';
import { PositionTracker } from './position-tracker.ts';
import { numberOfPlan, toTimePlans } from './time-plans.ts';
import { getCurrentTables } from './timetables.ts';
import { TrafficCounts } from './traffic-counts.ts';

/** Matches numeric output ids, because the SXL can only report numbered outputs. */
const NUMERIC_OUTPUT = /^\d{1,3}$/;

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

/**
 * The RSMP state that is stored in the gateway rather than in the replicated log: the priority
 * requests, and the timeout set by command M0023.
 */
export interface GatewaySiteState {
  readonly priorities: readonly PriorityRequest[];
  readonly bandTimeoutMinutes: number;
}

export class IntersectionView {
  readonly intersection: Intersection;
  readonly numbers: DistrictNumbers;
  readonly ownNumbers: IntersectionNumbers;
  readonly detectors: readonly DetectorLogic[];
  readonly inputs: readonly Input[];
  readonly #options: ViewOptions;
  readonly #position = new PositionTracker();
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
    this.ownNumbers = own;
    this.detectors = deriveDetectorLogics(intersection, own);
    this.inputs = deriveInputs(own);
    this.#counts = new TrafficCounts(this.detectors, nowMs());
    const text = canonicalJson({ intersection, plans: district.plans });
    this.#parameters = {
      base64: Buffer.from(text).toString('base64'),
      sha256: createHash('sha256').update(text).digest('hex'),
      sinceMs: nowMs(),
    };
  }

  /** Records the control mode and stage that a node of the intersection reported. */
  updateMode({ mode, stage }: { readonly mode: string; readonly stage?: string }): void {
    this.#mode = mode;
    this.#stage = stage ?? this.#stage;
  }

  updateLamps = (lamps: Record<string, Lamp> | undefined): void =>
    this.#position.update(lamps, this.#options.nowMs());

  recordReadings = ({ readings, stepS }: SensorFrame): void =>
    this.#counts.record(readings, stepS, this.#options.nowMs());

  /** Records a node's forecast of the next changes of its signal groups. */
  updateForecasts(groups: readonly GroupForecast[]): void {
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

  controller({ priorities, bandTimeoutMinutes }: GatewaySiteState): Controller {
    const nowMs = this.#options.nowMs();
    const orders = this.orders();
    const has = (kind: Order['order']) => orders.some(({ order }) => order === kind);
    const lampOverride = has('flash') ? 'flash' : has('dark') ? 'dark' : undefined;
    const position = this.#position.position(lampOverride, nowMs);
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
        order === 'output' && NUMERIC_OUTPUT.test(of)
          ? [{ number: Number(of), isOn: on, isForced: true }]
          : [],
      ),
      isManual: has('stage'),
      isFixed: has('fixed'),
      ...(this.#mode !== undefined && { isCoordinated: this.#mode === 'coordinated' }),
      ...(stage > 0 && { stage }),
      ...this.#planStatus(),
      timetable: getCurrentTables(this.#options.district, this.numbers, this.#options.state()),
      routes,
      lastRoute: this.#lastRoute,
      priorities,
      bandTimeoutMinutes,
      version: `Greenwave ${VERSION}`,
      parameters: this.#parameters,
      count: (intervalMs) => this.#counts.count(nowMs, intervalMs),
    };
  }

  #groups(nowMs: number): SignalGroup[] {
    const { lamps } = this.#position;
    const { occupied } = this.#counts;
    const groupsWithDemand = new Set(
      this.detectors.flatMap(({ number, groups }) => (occupied.has(number) ? groups : [])),
    );
    return this.intersection.groups.flatMap(({ id, minGreenS, amberS }) => {
      const number = this.ownNumbers.groups.get(id);
      if (number === undefined) return [];
      const lamp = lamps?.[id];
      const sinceS = this.#position.sinceS(id, nowMs);
      const groupState = {
        number,
        minGreenS,
        sinceS,
        hasDemand: groupsWithDemand.has(id),
        ...(lamp && { lamp }),
      };
      return [{ ...groupState, ...this.#forecastOf(id, amberS) }];
    });
  }

  #forecastOf(id: string, amberS: number): Pick<SignalGroup, 'nextGreen' | 'nextRed'> {
    const { atMs = 0, greenStart, greenEnd } = this.#forecasts.get(id) ?? {};
    const aheadMs = atMs + this.#options.nowMs() - Date.now();
    return {
      ...(greenStart && { nextGreen: toAbsoluteForecast(greenStart, aheadMs) }),
      ...(greenEnd && { nextRed: toAbsoluteForecast(greenEnd, aheadMs + amberS * 1000) }),
    };
  }

  #detectors(orders: readonly Order[]): BinarySignal[] {
    return this.detectors.map(({ number, of }) => {
      const forced = orders.find((one) => one.order === 'sensor' && one.of === of);
      const isOn = forced ? forced.on === true : this.#counts.occupied.has(number);
      const level = orders.find((one) => one.order === 'sensitivity' && one.of === of)?.value;
      const sensitivity = level !== undefined && { sensitivity: level };
      return { number, isOn, isForced: forced !== undefined, ...sensitivity };
    });
  }

  #inputs(orders: readonly Order[]): BinarySignal[] {
    const preempted = this.preemptions().map(({ group }) => group);
    return this.inputs.map(({ number, of, group, isPreemption }) => {
      const forced = orders.find((one) => one.order === 'input' && one.of === of);
      const isOn = forced ? forced.on === true : isPreemption && preempted.includes(group);
      return { number, isOn, isForced: forced !== undefined };
    });
  }

  #routes(): number[] {
    return this.preemptions().flatMap(({ group }) => this.ownNumbers.preemptions.get(group) ?? []);
  }

  #planStatus() {
    const { district, state, commonMs } = this.#options;
    const { plan } = state();
    const { id: intersection } = this.intersection;
    const plans = toTimePlans(district, this.numbers, { intersection, plan });
    if (!plan) return { plans, isPlanForced: false };
    const cycleS = cycleSecondsOf(plan, intersection);
    const offsetS = plan.intersections.find(({ id }) => id === intersection)?.offsetS ?? 0;
    const nowS = (commonMs() ?? 0) / 1000;
    return {
      plans,
      isPlanForced: !isAutomaticPlan(plan),
      cycleS,
      plan: numberOfPlan(this.numbers, plan),
      baseCycleS: mod(nowS, cycleS),
      ownCycleS: mod(nowS - offsetS, cycleS),
    };
  }
}

/**
 * Converts the times of a predicted signal change, which are relative to `fromMs`, to absolute
 * times.
 */
const toAbsoluteForecast = (
  { earliestMs, latestMs, likelyMs, confidence }: ExpectedChange,
  fromMs: number,
): Forecast => ({
  minMs: fromMs + earliestMs,
  ...(latestMs !== undefined && { maxMs: fromMs + latestMs }),
  ...(likelyMs !== undefined && { likelyMs: fromMs + likelyMs }),
  ...(confidence !== undefined && { confidence }),
});

const mod = (value: number, by: number): number => ((value % by) + by) % by;
