/**
 * Counts the risks of a run at all traffic lights of the network. It reads only the link states,
 * road users and collisions that SUMO reports after each step, and nothing of a node or its district,
 * so the existing program and Greenwave's control are measured alike.
 */
import type { SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { PedestrianWaits } from '../../../simulation/traffic/pedestrian-waits.ts';
import type { ScenarioStep } from '../simulator/running-scenario.ts';
import { STOPPED_MPS } from '../simulator/sightings.ts';
import { createRiskCounts, type RiskCounts } from '../summary/risk-counts.ts';
import { ApproachMeter } from './approach-meter.ts';
import { SignalHistory } from './signal-history.ts';
import { findSignalLayout, type SignalLayout } from './signal-layout.ts';
import { TurnMeter } from './turn-meter.ts';

export class RiskMeter {
  readonly counts = createRiskCounts();
  readonly #layout: SignalLayout;
  readonly #history: SignalHistory;
  readonly #meters: readonly (ApproachMeter | TurnMeter)[];
  readonly #measuredFromS: number;
  readonly #pedestrianWaits = new PedestrianWaits();
  /** SUMO repeats a collision in every step for which it lasts. */
  readonly #collidedPairs = new Set<string>();

  /** @param measuredFromS - The end of the warm-up. Earlier events are not counted. */
  constructor(roads: SumoNetwork, measuredFromS = Number.NEGATIVE_INFINITY) {
    const layout = findSignalLayout(roads);
    this.#layout = layout;
    this.#history = new SignalHistory(layout);
    this.#meters = [new ApproachMeter(layout, this.#history), new TurnMeter(layout, this.#history)];
    this.#measuredFromS = measuredFromS;
  }

  /** Call this after every step of a scenario that was started with `sights`. */
  observe(step: ScenarioStep, stepS: number): void {
    const { mainSignals } = this.#layout;
    const counts = step.timeS > this.#measuredFromS ? this.counts : createRiskCounts();
    const changes = this.#history.advance(Math.round((step.timeS - stepS) * 1000), step.states);
    for (const { signal, from, to } of changes)
      if (from === 'green' && to === 'amber' && mainSignals.has(signal)) counts.ambers += 1;
    counts.approachHours += (mainSignals.size * stepS) / 3600;
    for (const meter of this.#meters) meter.observe(step, changes, counts);
    this.#countCollisions(step, counts);
    if (counts === this.counts) this.#countPedestrians(step, stepS);
    else this.#pedestrianWaits.ignore(step.people);
  }

  #countPedestrians({ people, pedestrianCalls }: ScenarioStep, stepS: number): void {
    this.#pedestrianWaits.observe(people, stepS);
    this.counts.pedestrianCalls += pedestrianCalls;
    this.counts.pedestrianWaitS = this.#pedestrianWaits.totalS;
    this.counts.longestPedestrianWaitS = this.#pedestrianWaits.longestS;
  }

  #countCollisions({ collisions }: ScenarioStep, counts: RiskCounts): void {
    for (const { collider, victim, colliderSpeedMps, isVictimPerson, lane } of collisions) {
      const pair = [collider, victim].sort().join(' ');
      if (this.#collidedPairs.has(pair)) continue;
      this.#collidedPairs.add(pair);
      // SUMO's pedestrians squeeze past a vehicle that stands in their way, and overlap it.
      if (isVictimPerson && colliderSpeedMps < STOPPED_MPS) continue;
      counts[this.#layout.junctionLanes.has(lane) ? 'signalCollisions' : 'otherCollisions'] += 1;
    }
  }
}
