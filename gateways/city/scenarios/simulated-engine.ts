/**
 * Simulates a district's NATS server and the control centre that replicates its streams. Depending
 * on the seed, the server is at times down, full or slow, loses responses, or is disconnected from
 * the control centre.
 */

import type { Random } from '../../../simulation/district/random.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import { findUnendedAlarms } from '../alarm-reporter.ts';
import type { StorageEngine } from '../gateway.ts';
import type { CityEvent, DistrictMap, Summary } from '../messages.ts';

const STATES = ['well', 'well', 'away', 'full', 'slow', 'cut'] as const;
type State = (typeof STATES)[number];
/**
 * Maximum duration of each simulated server condition (such as down or slow), and the server's
 * maximum response times.
 */
const STATE_MS_MAX = 90_000;
const RESPONSE_MS_MAX = 300;
const SLOW_RESPONSE_MS_MAX = 20_000;
const TIMEOUT_MS = 5_000;
const RESPONSE_LOSS_RATE = 0.1;

export class SimulatedEngine implements StorageEngine {
  /** The events that the control centre has received, in arrival order. */
  readonly atCentre: CityEvent[] = [];
  outages = 0;
  /**
   * Time at which the district published its first status summary. Until then, the control centre
   * did not know of the district.
   */
  sinceMs = Number.POSITIVE_INFINITY;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #stored: CityEvent[] = [];
  readonly #ids = new Set<string>();
  #summary: Summary | null = null;
  #state: State = 'well';
  #isHealed = false;

  constructor(simulation: Simulation, { hasFaults }: { hasFaults: boolean }) {
    this.#simulation = simulation;
    this.#random = simulation.random('engine');
    if (hasFaults) this.#changeState();
  }

  keep: StorageEngine['keep'] = (event, done) => {
    const isDown = this.#state === 'away';
    const canStore = !isDown && this.#state !== 'full';
    if (canStore && !this.#ids.has(event.id)) {
      this.#ids.add(event.id);
      this.#stored.push(event);
      this.#copyToCentre();
    }
    const isLost = isDown || (!this.#isHealed && this.#random.chance(RESPONSE_LOSS_RATE));
    this.#respond(isLost, () => done(canStore && !isLost));
  };

  replace = (message: Summary | DistrictMap): void => {
    if ((this.#state === 'well' || this.#state === 'cut') && 'term' in message) {
      this.#summary = message;
      this.sinceMs = Math.min(this.sinceMs, message.atMs);
    }
  };

  lastSummary: StorageEngine['lastSummary'] = (done) => {
    const found = this.#state === 'away' ? undefined : this.#summary;
    this.#respond(found === undefined, () => done(found));
  };

  unendedAlarms: StorageEngine['unendedAlarms'] = (done) =>
    done(this.#state === 'away' ? undefined : findUnendedAlarms(this.#stored));

  /** Ends fault injection permanently. */
  heal(): void {
    this.#isHealed = true;
    this.#state = 'well';
    this.#copyToCentre();
  }

  /** Copies new events to the control centre, unless the link is down. */
  #copyToCentre(): void {
    if (this.#state === 'cut') return;
    this.atCentre.push(...this.#stored.slice(this.atCentre.length));
  }

  #respond(isLost: boolean, callback: () => void): void {
    const slowMs = this.#state === 'slow' ? SLOW_RESPONSE_MS_MAX : RESPONSE_MS_MAX;
    const ms = Math.min(TIMEOUT_MS, this.#random.between(1, slowMs));
    this.#simulation.at(this.#simulation.now() + (isLost ? TIMEOUT_MS : ms), callback);
  }

  #changeState(): void {
    if (this.#isHealed) return;
    this.#state = this.#random.pick(STATES);
    if (this.#state !== 'well') this.outages += 1;
    this.#copyToCentre();
    const endMs = this.#simulation.now() + this.#random.between(1_000, STATE_MS_MAX);
    this.#simulation.at(endMs, () => this.#changeState());
  }
}
