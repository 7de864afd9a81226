/**
 * Selects the sensors that are dead or stuck in a run. A single sensor is one loop or, at the other
 * sensing levels, the camera of one approach.
 *
 * Failing a sensor that no vehicle passes would test nothing. A short preliminary run under the
 * scenario's own signal programs therefore finds the sensors with traffic. The selection depends
 * only on the scenario and the seed, so that every control mode gets the same failures.
 */

import { placeIntersections } from '../../../formats/sumo/match/place-intersections.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { sensingOf } from '../simulator/detection-levels.ts';
import { startScenario } from '../simulator/running-scenario.ts';
import {
  type Detection,
  type FailureScope,
  formatFailure,
  type SensorFailure,
} from './detection-spec.ts';

/** A sensor, or the sensors of one signal group, approach or lane, that failed in a run. */
export interface SimulatedFailure {
  readonly mode: SensorFailure['mode'];
  readonly intersection: string;
  readonly scope: FailureScope | 'loop';
  readonly name: string;
  /** The lanes that the failed sensors cover. */
  readonly lanes: readonly string[];
}
type Target = Omit<SimulatedFailure, 'mode'>;

export interface FailureSetup {
  readonly scenario: SumoScenario;
  readonly intersections: readonly Intersection[];
  readonly detection: Detection;
  readonly seed: number;
}

/** The preliminary run lasts this long. It continues only while it has found too few sensors. */
const SURVEY_S = 300;
const SURVEY_S_MAX = 3600;

/** Returns the failed sensors. Throws `OperatorError` for an unknown name or too few sensors. */
export const selectFailures = async (setup: FailureSetup): Promise<SimulatedFailure[]> => {
  const { intersections, detection } = setup;
  const named = detection.failures.flatMap((failure) => {
    if (!('scope' in failure) || failure.name === undefined) return [];
    return [
      { mode: failure.mode, ...findNamed(listTargets(intersections, failure.scope), failure) },
    ];
  });
  const unnamed = detection.failures.filter((one) => ('count' in one ? one.count > 0 : !one.name));
  if (unnamed.length === 0) return named;
  const traffic = await startScenario({
    scenario: setup.scenario,
    intersections: placeIntersections(intersections, setup.scenario.roads),
    sensing: detection.level,
    rangeM: detection.rangeM,
    environment: process.env,
    args: ['--seed', `${setup.seed}`],
  });
  try {
    const active = new Map<string, Target>();
    const beginS = traffic.timeS;
    const endS = Math.min(beginS + SURVEY_S_MAX, setup.scenario.endS ?? Number.POSITIVE_INFINITY);
    for (let checkS = beginS + SURVEY_S; ; checkS += SURVEY_S) {
      while (traffic.timeS < Math.min(checkS, endS)) {
        for (const [intersection, readings] of (await traffic.step()).readings) {
          for (const target of readings.flatMap((one) => findActive(intersection, one, detection)))
            active.set(keyOf(target), target);
        }
      }
      const drawn = drawFailures(setup, { unnamed, named, active: [...active.values()] });
      if (!('shortage' in drawn)) return drawn;
      if (checkS >= endS) throw new OperatorError(drawn.shortage);
    }
  } finally {
    await traffic.close();
  }
};

const keyOf = ({ intersection, scope, name }: Target): string => `${scope} ${intersection}/${name}`;

/** Returns the loop and the lanes on which a reading shows traffic. */
const findActive = (intersection: string, reading: Reading, detection: Detection): Target[] => {
  const toTarget = (name: string): Target => ({ intersection, scope: 'lane', name, lanes: [name] });
  if (reading.kind === 'vehicle') return [toTarget(reading.lane)];
  const { lanes } = reading;
  if (reading.kind === 'lane')
    return reading.vehicles > 0 && reading.nearM === 0 ? lanes.map(toTarget) : [];
  if (reading.passed === 0) return [];
  const loop: Target = { intersection, scope: 'loop', name: reading.loop, lanes };
  if (reading.place === 'stopLine') return [loop, ...lanes.map(toTarget)];
  return detection.isStopLineOnly ? [] : [loop];
};

const drawFailures = (
  { intersections, detection, seed }: FailureSetup,
  {
    unnamed,
    named,
    active,
  }: { unnamed: readonly SensorFailure[]; named: SimulatedFailure[]; active: readonly Target[] },
): SimulatedFailure[] | { shortage: string } => {
  const random = createRandom(seed, 'failed sensors');
  const activeKeys = new Set(active.map(keyOf));
  const hasTraffic = ({ intersection, lanes }: Target) =>
    lanes.some((name) => activeKeys.has(keyOf({ intersection, scope: 'lane', name, lanes })));
  const failures = [...named];
  for (const failure of unnamed) {
    const single = sensingOf(detection.level) === 'loops' ? 'loop' : 'approach';
    const [scope, count] =
      'count' in failure ? ([single, failure.count] as const) : ([failure.scope, 1] as const);
    const taken = new Set(failures.map(keyOf));
    const candidates = (
      scope === 'loop'
        ? active.filter((one) => one.scope === 'loop')
        : listTargets(intersections, scope).filter(hasTraffic)
    )
      .filter((one) => !taken.has(keyOf(one)))
      .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
    if (candidates.length < count) {
      return {
        shortage: `${formatFailure(failure)}: only ${candidates.length} working sensors have traffic; fail fewer sensors`,
      };
    }
    const drawn = random.shuffle(candidates).slice(0, count);
    failures.push(...drawn.map((target) => ({ mode: failure.mode, ...target })));
  }
  return failures;
};

/** Lists all signal groups, approaches or lanes that carry vehicles. */
const listTargets = (intersections: readonly Intersection[], scope: FailureScope): Target[] =>
  intersections.flatMap(({ id: intersection, groups, lanes = [] }) => {
    const approaches = new Map(lanes.map(({ id, approach }) => [id, approach]));
    const lanesByName = new Map<string, Set<string>>();
    for (const { id: group, kind, movements = [] } of groups) {
      if (kind === 'pedestrian') continue;
      for (const { from: lane } of movements) {
        const name = { group, lane, approach: approaches.get(lane) ?? lane }[scope];
        lanesByName.set(name, (lanesByName.get(name) ?? new Set()).add(lane));
      }
    }
    return [...lanesByName].map(([name, own]) => ({ intersection, scope, name, lanes: [...own] }));
  });

const findNamed = (
  targets: readonly Target[],
  failure: Extract<SensorFailure, { readonly scope: FailureScope }>,
): Target => {
  const fullName = ({ intersection, name }: Target) => `${intersection}/${name}`;
  const matches = targets.filter((one) => [one.name, fullName(one)].includes(failure.name ?? ''));
  const [match] = matches;
  if (match && matches.length === 1) return match;
  const local = targets.filter(({ intersection }) => failure.name?.startsWith(`${intersection}/`));
  const choices = (match ? matches : local.length > 0 ? local : targets).map(fullName);
  const problem = match ? 'several intersections have this' : 'there is no such';
  throw new OperatorError(
    `${formatFailure(failure)}: ${problem} ${failure.scope}; use one of ${formatList(choices)}`,
  );
};

/** Describes a failure for a summary, such as `dead: group N-sr at x1`. */
export const formatSimulatedFailure = (failure: SimulatedFailure): string =>
  `${failure.mode}: ${failure.scope} ${failure.name} at ${failure.intersection}`;
