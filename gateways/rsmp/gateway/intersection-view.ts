/**
 * Collects the state that a site reports about its intersection. The sources are the replicated
 * log, the messages that an observer receives, and the cabinet if it is on this host.
 */

import { createHash } from 'node:crypto';
import { runningPlanOf } from '../../../machines/district/commands/adjustments.ts';
import { isAutomaticPlan } from '../../../machines/district/commands/plan-ids.ts';
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import { agreedPlansOf } from '../../../protocol/district/log/agreed-plans.ts';
import type { Preemption, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import {
  type DistrictNumbers,
  type IntersectionNumbers,
  numbersOf,
} from '../../../protocol/district/numbers.ts';
import { cycleTimingOf, markFreeIntersections } from '../../../protocol/district/plan.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type {
  ExpectedChange,
  GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import { VERSION } from '../../../runtime/version.ts';
import type {
  BinarySignal,
  Controller,
  CountInterval,
  Forecast,
  PriorityRequest,
  SignalGroup,
  TrafficCount,
} from '../exchange-list/controller.ts';
import type { ActiveAlarms } from './active-alarms.ts';
import { type DetectorLogic, deriveDetectorLogics, findSensorLogic } from './detectors.ts';
import { deriveInputs, type Input } from './inputs.ts';
import { NodeReports } from './node-reports.ts';
import { PositionTracker } from './position-tracker.ts';
import { numberOfPlan, toCycleSecond, toTimePlans } from './time-plans.ts';
import { getCurrentTables } from './timetables.ts';
import { TrafficCounts } from './traffic-counts.ts';

/** Matches numeric output ids, because the SXL can only report numbered outputs. */
const NUMERIC_OUTPUT = /^\d{1,3}$/;
/** The alarms during which the lamps are not under the control of their node. */
const LAMP_FAULTS: readonly string[] = ['lampsLost', 'lampsLatched', 'lampsMismatched'];

export interface ViewOptions {
  readonly district: District;
  readonly intersection: Intersection;
  /** Returns the gateway's current copy of the replicated state. */
  readonly state: () => State;
  readonly hasLeader: () => boolean;
  readonly alarms: ActiveAlarms;
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  /** Returns the time in which the plan's offsets count, or undefined while it is unknown. */
  readonly planTimeMs: () => number | undefined;
  /** Returns the time on the site's clock, which is used for message timestamps. */
  readonly nowMs: () => number;
}

/**
 * The RSMP state that is stored in the gateway rather than in the replicated log: the priority
 * requests, the timeout set by command M0023, and the alarm inputs.
 */
export interface GatewaySiteState {
  readonly priorities: readonly PriorityRequest[];
  readonly bandTimeoutMinutes: number;
  readonly alarmInputs: readonly BinarySignal[];
}

export class IntersectionView {
  readonly intersection: Intersection;
  readonly numbers: DistrictNumbers;
  readonly ownNumbers: IntersectionNumbers;
  readonly detectors: readonly DetectorLogic[];
  readonly inputs: readonly Input[];
  readonly reports: NodeReports;
  readonly #options: ViewOptions;
  readonly #position = new PositionTracker();
  readonly #counts: TrafficCounts;
  readonly #forecasts = new Map<string, GroupForecast & { readonly atMs: number }>();
  #parameters: (Controller['parameters'] & Pick<District, 'plans'>) | undefined;
  #mode: string | undefined;
  #stage: string | undefined;
  #lastRoute = 1;
  /** The crossings at which the last sensor frame reported a waiting pedestrian. */
  #waiting: readonly string[] = [];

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
    this.reports = new NodeReports(nodesOf(intersection), options.now);
    this.#counts = new TrafficCounts(this.detectors, nowMs());
  }

  /** Records a message that the gateway has received from any node of the district. */
  recordMessage(message: InboundMessage): void {
    this.reports.record(message);
    if (message.type !== 'phases.tell' && message.type !== 'node.forecast') return;
    if (message.intersection !== this.intersection.id) return;
    if (message.type === 'phases.tell') {
      this.#mode = message.mode;
      this.#stage = message.stage ?? this.#stage;
      return;
    }
    const atMs = this.#options.now();
    for (const group of message.groups) this.#forecasts.set(group.group, { ...group, atMs });
  }

  updateLamps = (lamps: Record<string, Lamp> | undefined): void =>
    this.#position.update(lamps, this.#options.now());

  recordReadings = (frame: SensorFrame): void => {
    this.#counts.record(frame, this.#options.nowMs());
    this.#waiting = (frame.people ?? []).flatMap(({ group, waiting }) =>
      waiting > 0 ? [group] : [],
    );
  };

  /** Call this at least once a second. */
  poll(): void {
    this.#counts.advance(this.#options.nowMs());
    if (this.reports.isInContact) return;
    this.#mode = undefined;
    this.#stage = undefined;
    this.#forecasts.clear();
  }

  /** Returns the active alarms that concern this intersection. */
  alarms(): DistrictAlarm[] {
    return this.#options.alarms.at(this.intersection);
  }

  /** Returns the time on the site's clock, which is used for message timestamps. */
  nowMs(): number {
    return this.#options.nowMs();
  }

  /** False if the nodes of the intersection are unreachable, or if one of them has failed. */
  isResponding(): boolean {
    return this.reports.isInContact && !this.alarms().some(({ alarm }) => alarm === 'nodeLost');
  }

  isGreen(group: string): boolean {
    return isGreen(this.#position.lamps?.[group]);
  }

  /** Returns the active overrides at this intersection, or undefined if they are unknown. */
  orders(): readonly Order[] | undefined {
    // Without a leader, only the nodes know whether an override has expired.
    if (!this.#options.hasLeader()) return this.reports.orders;
    const { orders = [] } = this.#options.state();
    const { id } = this.intersection;
    return orders.filter(({ intersection }) => intersection === id);
  }

  preemptions(): Preemption[] {
    const { preemptions = [] } = this.#options.state();
    return preemptions.filter(({ intersection }) => intersection === this.intersection.id);
  }

  controller({ priorities, bandTimeoutMinutes, alarmInputs }: GatewaySiteState): Controller {
    const nowMs = this.#options.nowMs();
    const knownOrders = this.orders();
    const orders = knownOrders ?? [];
    const has = (kind: Order['order']) => orders.some(({ order }) => order === kind);
    // Where signals do not flash, as in the United Kingdom, a flash order switches them off.
    const isFlashDark = this.#options.intersection.groups.every(({ flash }) => flash === 'dark');
    const flashOverride = isFlashDark ? 'dark' : 'flash';
    const lampOverride = has('flash') ? flashOverride : has('dark') ? 'dark' : undefined;
    const position = this.#position.position(lampOverride, this.#options.now(), {
      lamps: this.reports.lamps,
      hasLampFault: this.alarms().some(({ alarm }) => LAMP_FAULTS.includes(alarm)),
    });
    const outage = this.#position.outage(this.reports.lamps);
    const occupied = this.#counts.occupiedAt(nowMs);
    const routes = this.#routes();
    const [route] = routes;
    if (route !== undefined) this.#lastRoute = route;
    const stage = this.intersection.stages.findIndex(({ id }) => id === this.#stage) + 1;
    return {
      nowMs,
      ...(position && { position }),
      ...(outage && { outage }),
      isInContact: this.reports.isInContact,
      hasDistrictState: this.#options.state().voters.length > 0,
      groups: this.#groups(occupied),
      detectors: this.#detectors(orders, occupied),
      inputs: [...this.#inputs(orders, occupied ? this.#waiting : []), ...alarmInputs],
      outputs: orders.flatMap(({ order, of = '', on = false }) =>
        order === 'output' && NUMERIC_OUTPUT.test(of)
          ? [{ number: Number(of), isOn: on, isForced: true }]
          : [],
      ),
      ...(knownOrders && { isManual: has('stage'), isFixed: has('fixed') }),
      ...(this.#mode !== undefined && { isCoordinated: this.#mode === 'coordinated' }),
      ...(stage > 0 && { stage }),
      ...this.#planStatus(),
      timetable: getCurrentTables(
        agreedPlansOf(this.#options.state(), this.#options.district),
        this.numbers,
      ),
      routes,
      lastRoute: this.#lastRoute,
      priorities,
      bandTimeoutMinutes,
      version: `Greenwave ${VERSION}`,
      parameters: this.#readParameters(),
      count: (interval) => this.#count(interval),
    };
  }

  /** Omits the data of detectors that have failed, as the SXL requires. */
  #count(interval?: CountInterval): TrafficCount | undefined {
    const count = this.#counts.count(this.#options.nowMs(), interval);
    const failed = this.alarms().map(({ alarm, about = '' }) =>
      alarm === 'sensorFailed' ? findSensorLogic(this.detectors, about)?.number : undefined,
    );
    const measured = [...(count?.byDetector ?? [])].filter(([number]) => !failed.includes(number));
    return count && { ...count, byDetector: new Map(measured) };
  }

  #groups(occupied: ReadonlySet<number> | undefined): SignalGroup[] {
    const { lamps } = this.#position;
    const groupsWithDemand = new Set(
      this.detectors.flatMap(({ number, groups }) => (occupied?.has(number) ? groups : [])),
    );
    return this.intersection.groups.flatMap(({ id, minGreenS, amberS }) => {
      const number = this.ownNumbers.groups.get(id);
      if (number === undefined) return [];
      const lamp = lamps?.[id];
      const sinceS = this.#position.sinceS(id, this.#options.now());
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
    const aheadMs = atMs + this.#options.nowMs() - this.#options.now();
    return {
      ...(greenStart && { nextGreen: toAbsoluteForecast(greenStart, aheadMs) }),
      ...(greenEnd && { nextRed: toAbsoluteForecast(greenEnd, aheadMs + amberS * 1000) }),
    };
  }

  #detectors(orders: readonly Order[], occupied: ReadonlySet<number> | undefined): BinarySignal[] {
    return this.detectors.map(({ number, of }) => {
      const forced = orders.find((one) => one.order === 'sensor' && one.of === of);
      const isOn = forced ? forced.on === true : occupied?.has(number);
      const level = orders.find((one) => one.order === 'sensitivity' && one.of === of)?.value;
      const sensitivity = level !== undefined && { sensitivity: level };
      return {
        number,
        ...(isOn !== undefined && { isOn }),
        isForced: forced !== undefined,
        ...sensitivity,
      };
    });
  }

  #inputs(orders: readonly Order[], waiting: readonly string[]): BinarySignal[] {
    const preempted = this.preemptions().map(({ group }) => group);
    return this.inputs.map(({ number, of, group, isPreemption }) => {
      const forced = orders.find((one) => one.order === 'input' && one.of === of);
      const isOn = forced
        ? forced.on === true
        : (isPreemption ? preempted : waiting).includes(group);
      return { number, isOn, isForced: forced !== undefined };
    });
  }

  /** Returns the intersection with the agreed plans, dated from when the gateway first read them. */
  #readParameters(): Controller['parameters'] {
    const { district, intersection, state, nowMs } = this.#options;
    const { plans } = agreedPlansOf(state(), district);
    const known = this.#parameters;
    if (known?.plans === plans) return known;
    const text = canonicalJson({ intersection, plans });
    const sha256 = createHash('sha256').update(text).digest('hex');
    const sinceMs = known?.sha256 === sha256 ? known.sinceMs : nowMs();
    this.#parameters = { plans, base64: Buffer.from(text).toString('base64'), sha256, sinceMs };
    return this.#parameters;
  }

  #routes(): number[] {
    return this.preemptions().flatMap(({ group }) => this.ownNumbers.preemptions.get(group) ?? []);
  }

  #planStatus() {
    const { district, state, planTimeMs } = this.#options;
    const plan = runningPlanOf(state());
    const { intersection } = this;
    const plans = toTimePlans(agreedPlansOf(state(), district), this.numbers, {
      intersection,
      plan,
    });
    if (!plan) return { plans, isPlanForced: false };
    const { cycleS, offsetS } = cycleTimingOf(
      markFreeIntersections(plan, [intersection]),
      intersection.id,
    );
    const timeMs = planTimeMs();
    return {
      plans,
      isPlanForced: !isAutomaticPlan(plan),
      cycleS,
      plan: numberOfPlan(this.numbers, plan),
      ...(timeMs !== undefined && {
        baseCycleS: toCycleSecond(timeMs / 1000, cycleS),
        ownCycleS: toCycleSecond(timeMs / 1000 - offsetS, cycleS),
      }),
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
