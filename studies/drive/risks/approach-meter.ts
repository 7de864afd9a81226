/**
 * Follows vehicles up to their stop line, and counts arrivals on green, drivers in the dilemma zone
 * and split failures.
 */
import { SENSOR_RANGE_M } from '../../../protocol/cabinet/sensor-readings.ts';
import { DILEMMA_ZONE } from '../../../protocol/district/signal-rules.ts';
import { SETBACK_M } from '../../../simulation/traffic/arrivals-on-green.ts';
import type { ScenarioStep } from '../simulator/running-scenario.ts';
import { STOPPED_MPS } from '../simulator/sightings.ts';
import type { RiskCounts } from '../summary/risk-counts.ts';
import type { SignalChange, SignalHistory } from './signal-history.ts';
import type { Signal, SignalLayout } from './signal-layout.ts';

/** One vehicle on one approach, as of the end of the last step. */
interface Driver {
  signal: Signal;
  distanceM: number;
  speedMps: number;
  seenS: number;
  isDetected: boolean;
  /** `served` once a green has begun while it stood in the queue. */
  queue: 'none' | 'served' | 'failed';
}

export class ApproachMeter {
  readonly #lights: SignalLayout['lights'];
  readonly #history: SignalHistory;
  readonly #drivers = new Map<string, Driver>();
  /** The times at which the detected vehicles would reach their stop line at the speed limit. */
  #arrivals: { readonly signal: Signal; readonly atS: number }[] = [];

  constructor({ lights }: SignalLayout, history: SignalHistory) {
    this.#lights = lights;
    this.#history = history;
  }

  observe(step: ScenarioStep, changes: readonly SignalChange[], counts: RiskCounts): void {
    // A change happens at the start of the step, so it meets the drivers where they were before it.
    if (changes.length > 0) this.#applyChanges(step, changes, counts);
    this.#countArrivals(step.timeS, counts);
    this.#moveDrivers(step, counts);
  }

  #applyChanges(step: ScenarioStep, changes: readonly SignalChange[], counts: RiskCounts): void {
    const bySignal = new Map(changes.map((change) => [change.signal, change]));
    for (const [id, driver] of this.#drivers) {
      const change = bySignal.get(driver.signal);
      if (change?.from === 'green' && isInDilemmaZone(driver)) counts.dilemmaDrivers += 1;
      if (change?.to !== 'green' || driver.queue !== 'none') continue;
      const isQueued = driver.speedMps < STOPPED_MPS && driver.distanceM <= SENSOR_RANGE_M;
      if (isQueued && !step.atPlannedStop.has(id)) driver.queue = 'served';
    }
  }

  #countArrivals(timeS: number, counts: RiskCounts): void {
    for (const { signal, atS } of this.#arrivals) {
      if (atS >= timeS) continue;
      counts.arrivals += 1;
      if (this.#history.colourOf(signal) === 'green') counts.arrivalsOnGreen += 1;
    }
    this.#arrivals = this.#arrivals.filter(({ atS }) => atS >= timeS);
  }

  #moveDrivers({ vehicles, timeS, teleported }: ScenarioStep, counts: RiskCounts): void {
    for (const id of teleported) this.#drivers.delete(id);
    for (const [id, { signalsAhead, speedMps }] of vehicles) {
      const [next] = signalsAhead;
      const signal = next && this.#lights.get(next.light)?.get(next.link);
      if (!next || !signal || speedMps < 0) continue;
      const distanceM = Math.max(0, next.distanceM);
      let driver = this.#drivers.get(id);
      if (driver?.signal.approach !== signal.approach) {
        if (driver) countCrossing(driver, counts);
        driver = { signal, distanceM, speedMps, seenS: timeS, isDetected: false, queue: 'none' };
        this.#drivers.set(id, driver);
      }
      driver.signal = signal;
      driver.distanceM = distanceM;
      driver.speedMps = speedMps;
      driver.seenS = timeS;
      if (!driver.isDetected && distanceM <= SETBACK_M) {
        driver.isDetected = true;
        this.#arrivals.push({ signal, atS: timeS + distanceM / signal.speedMps });
      }
      if (driver.queue === 'served' && this.#history.isRedSettled(signal)) {
        driver.queue = 'failed';
        counts.splitFailures += 1;
      }
    }
    for (const [id, driver] of this.#drivers) {
      if (driver.seenS === timeS) continue;
      countCrossing(driver, counts);
      this.#drivers.delete(id);
    }
  }
}

/** A vehicle that left its approach further upstream has changed its route. */
const countCrossing = ({ signal, isDetected }: Driver, counts: RiskCounts): void => {
  if (!isDetected) return;
  counts.crossings += 1;
  if (signal.isFastThrough) counts.fastCrossings += 1;
};

/** A slow vehicle, as in a moving queue, can stop without effort. */
const isInDilemmaZone = ({ signal, distanceM, speedMps }: Driver): boolean =>
  signal.isFastThrough &&
  speedMps >= signal.speedMps / 2 &&
  distanceM >= DILEMMA_ZONE.fromS * speedMps &&
  distanceM <= DILEMMA_ZONE.untilS * speedMps;
