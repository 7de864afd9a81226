/**
 * Compares signal forecasts with the actual lamp changes, in a simulated district with traffic from
 * the queue model.
 *
 * Forecast bounds hold only until a disturbance: a command, a fault, or a change of plan or control
 * mode. The run therefore records the disturbances at each intersection. A forecast is marked as
 * disturbed if one occurred between the forecast and the lamp change, because the node could not
 * have predicted it.
 */

import { followsPhases } from '../../../actors/observability/node-forecast.ts';
import type { ForecastCheck } from '../../../machines/signal-control/forecast-check.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { LampsSeen } from '../../../protocol/cabinet/lamp-safety-judge.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { ExpectedChange } from '../../../protocol/signal-forecast.ts';
import { type City, createCity } from '../../../simulation/district/city.ts';
import { random } from '../../../simulation/district/random.ts';
import { DistrictTraffic } from '../../../simulation/traffic/district-traffic.ts';

export interface JudgedCity {
  readonly district: District;
  readonly seed: number;
  readonly minutes: number;
  readonly isSensing: boolean;
  /** True to inject preemptions, transit priority requests and node failures. */
  readonly isTroubled: boolean;
}

/**
 * A forecast and the actual lamp change. Expected and actual times are in milliseconds after the
 * forecast.
 */
export interface JudgedForecast {
  readonly intersection: string;
  readonly group: string;
  readonly change: 'start' | 'end';
  readonly atMs: number;
  readonly expected: ExpectedChange;
  readonly cameMs: number;
  /** True if a disturbance occurred between the forecast and the lamp change. */
  readonly isOvertaken: boolean;
}

/** Start times of the traffic and of forecast recording, which excludes the cluster bootstrap. */
const TRAFFIC_MS = 5_000;
const JUDGED_MS = 60_000;
const STEP_MS = 1_000;
/**
 * Number of steps between recorded forecasts. Forecasts are read shortly after the sensor readings
 * of a step.
 */
const EVERY = 3;
const MOMENT_MS = 137;
/**
 * Margin for the time that a command takes to reach its intersection, and for the delay until this
 * run detects a disturbance.
 */
const COMMAND_MS = 1_200;

/** True if the lamp change occurred within the forecast's bounds. */
export const isWithin = ({ expected, cameMs }: JudgedForecast): boolean =>
  expected.earliestMs <= cameMs && cameMs <= (expected.latestMs ?? Number.POSITIVE_INFINITY);

export const judgeCity = async (options: JudgedCity): Promise<JudgedForecast[]> => {
  const run = new JudgedRun(options);
  await run.play();
  return run.judged();
};

type Said = Pick<JudgedForecast, 'intersection' | 'group' | 'change' | 'atMs' | 'expected'>;

class JudgedRun {
  readonly #options: JudgedCity;
  readonly #city: City;
  readonly #life: DistrictTraffic;
  readonly #lamps = new Map<string, Lamps>();
  /** Starts and ends of green, by intersection and signal group. */
  readonly #changes = new Map<string, { atMs: number; isOn: boolean }[]>();
  /** Times of the disturbances at each intersection. */
  readonly #news = new Map<string, number[]>();
  readonly #known = new Map<string, string>();
  readonly #said: Said[] = [];

  constructor(options: JudgedCity) {
    const { district, seed, isSensing } = options;
    this.#options = options;
    this.#city = createCity({
      seed,
      district,
      clocks: { offsetMsMax: 200, driftPpmMax: 30 },
      shown: (seen) => this.#noteLamps(seen),
    });
    this.#life = new DistrictTraffic({
      district,
      chance: (name) => random(seed, `traffic ${name}`).next,
      startMs: TRAFFIC_MS,
      waitedS: 40,
      sensing: 'vehicles',
      tell: () => {},
      sense: (intersection, read) => {
        if (isSensing) this.#city.sense(intersection, read);
      },
    });
  }

  async play(): Promise<void> {
    const { minutes, isTroubled } = this.#options;
    const city = this.#city;
    city.start();
    await city.run(TRAFFIC_MS);
    for (let step = 1; city.now() < minutes * 60_000; step += 1) {
      const stepMs = TRAFFIC_MS + step * STEP_MS;
      await city.run(stepMs);
      if (isTroubled && stepMs > JUDGED_MS / 2) this.#makeTrouble(step);
      this.#life.passTo(stepMs);
      await city.run(stepMs + MOMENT_MS);
      this.#noteNews();
      if (stepMs >= JUDGED_MS && step % EVERY === 0) this.#noteForecasts();
    }
  }

  judged(): JudgedForecast[] {
    return this.#said.flatMap((said) => {
      const { intersection, group, change, atMs } = said;
      const came = this.#changes
        .get(`${intersection} ${group}`)
        ?.find((one) => one.atMs > atMs && one.isOn === (change === 'start'));
      if (!came) return [];
      const isOvertaken = (this.#news.get(intersection) ?? []).some(
        (newsMs) => newsMs > atMs - COMMAND_MS && newsMs < came.atMs + COMMAND_MS,
      );
      return [{ ...said, cameMs: came.atMs - atMs, isOvertaken }];
    });
  }

  #noteLamps({ t: atMs, intersection, lamps }: LampsSeen): void {
    const before = this.#lamps.get(intersection);
    for (const [group, lamp] of Object.entries(lamps)) {
      const isOn = isGreen(lamp);
      if (isOn === isGreen(before?.[group])) continue;
      const key = `${intersection} ${group}`;
      this.#changes.set(key, [...(this.#changes.get(key) ?? []), { atMs, isOn }]);
    }
    this.#lamps.set(intersection, { ...before, ...lamps });
    if (atMs >= TRAFFIC_MS) this.#life.show(intersection, lamps, atMs);
  }

  #noteForecasts(): void {
    const atMs = this.#city.now();
    for (const { id: intersection, ...served } of this.#city.district.intersections) {
      const nodes = nodesOf({ id: intersection, ...served });
      for (const told of nodes.flatMap((node) => this.#city.place(node).forecast() ?? [])) {
        const { group, greenStart, greenEnd } = told;
        const one = { intersection, group, atMs };
        if (greenStart) this.#said.push({ ...one, change: 'start', expected: greenStart });
        if (greenEnd) this.#said.push({ ...one, change: 'end', expected: greenEnd });
      }
    }
  }

  /**
   * Detects disturbances that this run did not cause directly: changes of plan or control mode, and
   * lamps that no longer follow the controller.
   */
  #noteNews(): void {
    for (const intersection of this.#city.district.intersections) {
      const known = nodesOf(intersection).map((node) => {
        const place = this.#city.place(node);
        const phases = place.stateOf('phases');
        const context = phases?.context as
          | { plan: unknown; expected: unknown; offsetMs: unknown; forecasts: ForecastCheck }
          | undefined;
        const isKnown = [context?.expected, context?.offsetMs].map((one) => one === null);
        const fallbackUntilMs = context?.forecasts.doubtUntilMs ?? null;
        const isRunning = phases !== undefined && followsPhases(phases);
        return [isRunning, place.observed.incarnation, context?.plan, isKnown, fallbackUntilMs];
      });
      this.#noteKnown(intersection.id, JSON.stringify(known));
    }
  }

  #noteKnown(intersection: string, known: string): void {
    if (this.#known.get(intersection) !== known) this.#noteNew(intersection);
    this.#known.set(intersection, known);
  }

  #noteNew(intersection: string): void {
    const news = this.#news.get(intersection) ?? [];
    this.#news.set(intersection, [...news, this.#city.now()]);
  }

  /**
   * Injects a preemption every 45 s, a transit priority request every 70 s and a node failure every
   * 100 s.
   */
  #makeTrouble(step: number): void {
    const draw = random(this.#options.seed, `trouble ${step}`);
    const city = this.#city;
    const running = city.running();
    if (step % 100 === 45) for (const id of city.ids) city.restart(id);
    if (running.length === 0) return;
    const { id: intersection, groups } = draw.pick(city.district.intersections);
    const of = { id: `call${step}`, intersection, group: draw.pick(groups).id };
    const asker = city.place(draw.pick(running));
    if (step % 45 === 0) asker.propose({ kind: 'preempt.call', ...of, forS: 20 });
    if (step % 70 === 10) {
      asker.propose({ kind: 'priority.call', ...of, id: `bus${step}`, forS: 30 });
    }
    if (step % 45 === 0 || step % 70 === 10) this.#noteNew(intersection);
    if (step % 100 === 30) city.kill(draw.pick(running));
  }
}
