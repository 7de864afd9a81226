/**
 * Compares signal forecasts with the actual lamp changes, in a simulated district with traffic from
 * the queue model.
 *
 * A node cannot predict disturbances: commands, faults, and changes of plan or control mode. The
 * earliest and latest times in a forecast are valid only if no disturbance occurs. The run
 * therefore records the disturbances at each intersection, and flags each forecast that was
 * followed by one before the lamp change.
 */

import { followsPhases } from '../../../actors/district/observability/node-forecast.ts';
import type { ForecastCheck } from '../../../machines/signals/signal-control/adaptive/forecast-check.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { LampObservation } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { ExpectedChange } from '../../../protocol/district/status/signal-forecast.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { DistrictTraffic } from '../../../simulation/traffic/district-traffic.ts';

export interface EvaluationOptions {
  readonly district: District;
  readonly seed: number;
  readonly minutes: number;
  readonly isSensing: boolean;
  /** True to inject preemptions, transit priority requests and node failures. */
  readonly hasDisturbances: boolean;
}

/**
 * A forecast of a lamp change, and the actual outcome. All predicted and actual times are in
 * milliseconds after the forecast was made.
 */
export interface ForecastOutcome {
  readonly intersection: string;
  readonly group: string;
  readonly change: 'start' | 'end';
  readonly atMs: number;
  readonly expected: ExpectedChange;
  readonly actualMs: number;
  /**
   * True if an unpredictable event, such as a preemption or a fault, occurred between the forecast
   * and the lamp change.
   */
  readonly isDisturbed: boolean;
}

/**
 * Virtual times at which the traffic model starts and at which forecast recording starts. Recording
 * starts after the cluster has bootstrapped.
 */
const TRAFFIC_START_MS = 5_000;
const RECORDING_START_MS = 60_000;
const STEP_MS = 1_000;
/**
 * Interval between recorded forecasts, in simulation steps of one second. Each forecast is recorded
 * shortly after the sensors are read.
 */
const STEPS_PER_FORECAST = 3;
const FORECAST_OFFSET_MS = 137;
/** Interval between push button calls at each intersection. They are not disturbances. */
const STEPS_PER_BUTTON_PRESS = 37;
/**
 * Time margin around a disturbance, such as a preemption or a fault. The margin allows for the time
 * that a command takes to reach its intersection, and for the time that the benchmark takes to
 * detect the disturbance.
 */
const DISTURBANCE_MARGIN_MS = 1_200;

/** True if the lamp change occurred between the earliest and the latest predicted time. */
export const isWithinBounds = ({ expected, actualMs }: ForecastOutcome): boolean =>
  expected.earliestMs <= actualMs && actualMs <= (expected.latestMs ?? Number.POSITIVE_INFINITY);

export const evaluateForecasts = async (options: EvaluationOptions): Promise<ForecastOutcome[]> => {
  const run = new EvaluationRun(options);
  await run.simulate();
  return run.outcomes();
};

type RecordedForecast = Pick<
  ForecastOutcome,
  'intersection' | 'group' | 'change' | 'atMs' | 'expected'
>;

class EvaluationRun {
  readonly #options: EvaluationOptions;
  readonly #simulation: Simulation;
  readonly #traffic: DistrictTraffic;
  readonly #lamps = new Map<string, Lamps>();
  /** The start and end times of all greens, by intersection and signal group. */
  readonly #changes = new Map<string, { atMs: number; isOn: boolean }[]>();
  /**
   * Times of the unpredictable events (commands, faults, and changes of plan or control mode) at
   * each intersection.
   */
  readonly #disturbances = new Map<string, number[]>();
  readonly #fingerprints = new Map<string, string>();
  readonly #forecasts: RecordedForecast[] = [];

  constructor(options: EvaluationOptions) {
    const { district, seed, isSensing } = options;
    this.#options = options;
    this.#simulation = createSimulation({
      seed,
      district,
      clocks: { offsetMsMax: 200, driftPpmMax: 30 },
      shown: (observation) => this.#recordLamps(observation),
    });
    this.#traffic = new DistrictTraffic({
      district,
      random: (name) => createRandom(seed, `traffic ${name}`).next,
      startMs: TRAFFIC_START_MS,
      warmUpS: 40,
      sensing: 'vehicles',
      onJournalLine: () => {},
      onSensorFrame: (intersection, frame) => {
        if (isSensing) this.#simulation.sense(intersection, frame);
      },
    });
  }

  async simulate(): Promise<void> {
    const { minutes, hasDisturbances } = this.#options;
    const simulation = this.#simulation;
    simulation.start();
    await simulation.run(TRAFFIC_START_MS);
    for (let step = 1; simulation.now() < minutes * 60_000; step += 1) {
      const stepMs = TRAFFIC_START_MS + step * STEP_MS;
      await simulation.run(stepMs);
      if (hasDisturbances && stepMs > RECORDING_START_MS / 2) this.#injectDisturbances(step);
      if (step % STEPS_PER_BUTTON_PRESS === 0) this.#pressButtons(step);
      this.#traffic.advanceTo(stepMs);
      await simulation.run(stepMs + FORECAST_OFFSET_MS);
      this.#detectDisturbances();
      if (stepMs >= RECORDING_START_MS && step % STEPS_PER_FORECAST === 0) this.#recordForecasts();
    }
  }

  outcomes(): ForecastOutcome[] {
    return this.#forecasts.flatMap((forecast) => {
      const { intersection, group, change, atMs } = forecast;
      const actual = this.#changes
        .get(`${intersection} ${group}`)
        ?.find((one) => one.atMs > atMs && one.isOn === (change === 'start'));
      if (!actual) return [];
      const isDisturbed = (this.#disturbances.get(intersection) ?? []).some(
        (disturbanceMs) =>
          disturbanceMs > atMs - DISTURBANCE_MARGIN_MS &&
          disturbanceMs < actual.atMs + DISTURBANCE_MARGIN_MS,
      );
      return [{ ...forecast, actualMs: actual.atMs - atMs, isDisturbed }];
    });
  }

  #recordLamps({ t: atMs, intersection, lamps }: LampObservation): void {
    const before = this.#lamps.get(intersection);
    for (const [group, lamp] of Object.entries(lamps)) {
      const isOn = isGreen(lamp);
      if (isOn === isGreen(before?.[group])) continue;
      const key = `${intersection} ${group}`;
      this.#changes.getOrInsert(key, []).push({ atMs, isOn });
    }
    this.#lamps.set(intersection, { ...before, ...lamps });
    if (atMs >= TRAFFIC_START_MS) this.#traffic.setLamps(intersection, lamps, atMs);
  }

  #recordForecasts(): void {
    const atMs = this.#simulation.now();
    for (const { id: intersection, ...served } of this.#simulation.district.intersections) {
      const nodes = nodesOf({ id: intersection, ...served });
      for (const forecast of nodes.flatMap(
        (node) => this.#simulation.node(node).forecast() ?? [],
      )) {
        const { group, greenStart, greenEnd } = forecast;
        const one = { intersection, group, atMs };
        if (greenStart) this.#forecasts.push({ ...one, change: 'start', expected: greenStart });
        if (greenEnd) this.#forecasts.push({ ...one, change: 'end', expected: greenEnd });
      }
    }
  }

  /**
   * Detects disturbances that the benchmark did not inject: a change of signal plan or control
   * mode, or lamp states that differ from the commanded states.
   */
  #detectDisturbances(): void {
    for (const intersection of this.#simulation.district.intersections) {
      const fingerprint = nodesOf(intersection).map((node) => {
        const simulatedNode = this.#simulation.node(node);
        const phases = simulatedNode.getSnapshot('phases');
        const context = phases?.context as
          | { plan: unknown; expected: unknown; offsetMs: unknown; forecasts: ForecastCheck }
          | undefined;
        const nullFlags = [context?.expected, context?.offsetMs].map((one) => one === null);
        const fallbackUntilMs = context?.forecasts.fallbackUntilMs ?? null;
        const isRunning = phases !== undefined && followsPhases(phases);
        return [
          isRunning,
          simulatedNode.observed.incarnation,
          context?.plan,
          nullFlags,
          fallbackUntilMs,
        ];
      });
      this.#updateFingerprint(intersection.id, JSON.stringify(fingerprint));
    }
  }

  #updateFingerprint(intersection: string, fingerprint: string): void {
    if (this.#fingerprints.get(intersection) !== fingerprint) this.#recordDisturbance(intersection);
    this.#fingerprints.set(intersection, fingerprint);
  }

  #recordDisturbance(intersection: string): void {
    const times = this.#disturbances.get(intersection) ?? [];
    this.#disturbances.set(intersection, [...times, this.#simulation.now()]);
  }

  /** Calls one random `onCall` group at each intersection that has a single node. */
  #pressButtons(step: number): void {
    const rng = createRandom(this.#options.seed, `button ${step}`);
    for (const { node, groups } of this.#simulation.district.intersections) {
      const buttons = groups.filter(({ onCall }) => onCall);
      if (node === undefined || buttons.length === 0) continue;
      const group = rng.pick(buttons).id;
      this.#simulation.node(node).cabinet?.input({ input: 'call', group, active: true });
    }
  }

  /**
   * Injects a preemption every 45 s, a transit priority request every 70 s and a node failure every
   * 100 s.
   */
  #injectDisturbances(step: number): void {
    const rng = createRandom(this.#options.seed, `trouble ${step}`);
    const simulation = this.#simulation;
    const running = simulation.running();
    if (step % 100 === 45) for (const id of simulation.ids) simulation.restart(id);
    if (running.length === 0) return;
    const { id: intersection, groups } = rng.pick(simulation.district.intersections);
    const call = { id: `call${step}`, intersection, group: rng.pick(groups).id };
    const proposer = simulation.node(rng.pick(running));
    if (step % 45 === 0) proposer.propose({ kind: 'preempt.call', ...call, forS: 20 });
    if (step % 70 === 10) {
      proposer.propose({ kind: 'priority.call', ...call, id: `bus${step}`, forS: 30 });
    }
    if (step % 45 === 0 || step % 70 === 10) this.#recordDisturbance(intersection);
    if (step % 100 === 30) simulation.kill(rng.pick(running));
  }
}
