/**
 * Builds the SPaT messages of one intersection. States come only from the lamp driver, and the
 * nodes' forecasts only add times. A wrong or silent node can therefore never cause a wrong state.
 * This module has no clock or socket, so that tests run it in simulation.
 */
import { isFlashing } from '../../protocol/cabinet/lamp.ts';
import type { ForecastLine } from '../../protocol/cabinet/state-forecast.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { type Format, UNKNOWN_TIME } from './formats.ts';
import type { ShownState, ShownStates } from './shown-lamps.ts';
import { type MovementState, PHASE_STATE, type Spat, type StatusName } from './spat-encoding.ts';
import { type End, findEnd, shift } from './state-end.ts';
import { removeJitter, toTimestamp, toTiming } from './time-marks.ts';

/** A hardware watchdog takes over from a stalled lamp driver after about this time. */
const LAMPS_AGE_MS_MAX = 250;
const FORECAST_AGE_MS_MAX = 2000;
const REVISIONS = 128;

export interface Identity {
  readonly intersection: Intersection;
  readonly region: number | undefined;
  readonly id: number;
  /** The revision of the MAP. */
  readonly revision: number;
  readonly signalGroups: ReadonlyMap<string, number>;
}

export interface DriverReport {
  readonly states: ShownStates;
  readonly isOrdered: boolean;
  /** The last time at which the states are known to have been current. */
  readonly confirmedMs: number;
}

export interface Observation {
  /** The host's monotonic clock. */
  readonly nowMs: number;
  /** Unix time. Undefined if the clock is not synchronised. */
  readonly utcMs: number | undefined;
  readonly driver: DriverReport | undefined;
  readonly lines: readonly ForecastLine[];
  /** False for a signal group whose lamps are in another host's cabinet. */
  readonly isLocal: (group: string) => boolean;
}

/** What limits the content of the messages. */
export type Condition = 'normal' | 'noLamps' | 'noClock' | 'noForecast';

export class SpatBuilder {
  readonly #identity: Identity;
  readonly #format: Format;
  /** The last end that was announced for each state, in Unix time. */
  readonly #announced = new WeakMap<ShownState, End>();
  #content = '';
  #changes = 0;

  constructor(identity: Identity, format: Format) {
    this.#identity = identity;
    this.#format = format;
  }

  build(observation: Observation): { spat: Spat; condition: Condition } {
    const { nowMs, utcMs } = observation;
    const isFresh = nowMs - (observation.driver?.confirmedMs ?? -Infinity) <= LAMPS_AGE_MS_MAX;
    const driver = isFresh ? observation.driver : undefined;
    const lines = observation.lines.filter(
      ({ forecast, hostMs }) => forecast && Math.abs(nowMs - hostMs) <= FORECAST_AGE_MS_MAX,
    );
    const current = { ...observation, driver, lines };
    const { intersection, region, id } = this.#identity;
    const states = intersection.groups.map((group) => this.#buildMovement(group, current));
    const status = findStatus(intersection, current);
    const { minute, millisecond: timeStamp } = toTimestamp(utcMs);
    const regional =
      this.#format === 'etsi'
        ? { moy: minute, revision: this.#identity.revision }
        : { minute, revision: this.#countChanges(JSON.stringify([status, states])) };
    return {
      spat: { region, id, status, timeStamp, states, ...regional },
      condition: findCondition(current),
    };
  }

  /** In the United States, the revision changes whenever more than the timestamp does. */
  #countChanges(content: string): number {
    if (content !== this.#content) this.#changes = (this.#changes + 1) % REVISIONS;
    this.#content = content;
    return this.#changes;
  }

  #buildMovement(group: Group, observation: Observation): MovementState {
    const { driver, isLocal, lines, nowMs, utcMs } = observation;
    const { intersection, signalGroups } = this.#identity;
    const unknown = UNKNOWN_TIME[this.#format];
    const shown = isLocal(group.id) ? driver?.states.get(group.id) : undefined;
    const end = shown && findEnd({ intersection, lines, nowMs }, group, shown);
    let timing: MovementState['timing'] = { minEndTime: unknown, maxEndTime: unknown };
    if (shown && end && utcMs !== undefined) {
      const steady = removeJitter(shift(end, utcMs - nowMs), this.#announced.get(shown));
      this.#announced.set(shown, steady);
      timing = toTiming(steady, utcMs, this.#format);
    }
    return {
      signalGroup: signalGroups.get(group.id) ?? 0,
      eventState: shown?.eventState ?? PHASE_STATE.unavailable,
      // Receivers in the United States require these two fields.
      timing:
        this.#format === 'etsi' ? timing : { ...timing, startTime: unknown, nextTime: unknown },
    };
  }
}

const findCondition = ({ driver, utcMs, lines }: Observation): Condition => {
  if (!driver) return 'noLamps';
  if (utcMs === undefined) return 'noClock';
  return lines.length === 0 ? 'noForecast' : 'normal';
};

const CALL_STATUS = {
  preemption: 'preemptIsActive',
  priority: 'signalPriorityIsActive',
  manual: 'manualControlIsEnabled',
} as const;

/** Sets exactly one of the bits 5 to 9, as European receivers require. */
const findStatus = ({ control }: Intersection, { driver, lines }: Observation): StatusName[] => {
  if (!driver) return ['failureMode', 'noValidSPATisAvailableAtThisTime'];
  const lamps = [...driver.states.values()].map(({ lamp }) => lamp);
  if (lamps.every((lamp) => lamp === 'dark')) return driver.isOrdered ? ['off'] : ['failureMode'];
  if (lamps.some(isFlashing)) {
    return driver.isOrdered ? ['standbyOperation'] : ['failureFlash', 'failureMode'];
  }
  const { isFixedTime = control === 'fixed', call } = lines[0]?.forecast ?? {};
  const operation = isFixedTime ? 'fixedTimeOperation' : 'trafficDependentOperation';
  return call ? [operation, CALL_STATUS[call]] : [operation];
};
