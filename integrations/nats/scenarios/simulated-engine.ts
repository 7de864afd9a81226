/**
 * Simulates a district's NATS server and the control centre that sources from it. Depending on the
 * seed, the server is at times down, full or slow, loses responses, or is disconnected from the
 * control centre.
 */

import type { City } from '../../../simulation/district/city.ts';
import type { Random } from '../../../simulation/district/random.ts';
import type { Engine } from '../gateway.ts';
import type { CityEvent, DistrictMap, Summary } from '../messages.ts';

const STATES = ['well', 'well', 'away', 'full', 'slow', 'cut'] as const;
type State = (typeof STATES)[number];
/** Maximum duration of a server state, and maximum response times. */
const STATE_MS_MAX = 90_000;
const ANSWER_MS_MAX = 300;
const SLOW_MS_MAX = 20_000;
const TIMEOUT_MS = 5_000;
const LOST_ANSWERS = 0.1;

export class SimulatedEngine implements Engine {
  /** The events that the control centre has received, in arrival order. */
  readonly atCentre: CityEvent[] = [];
  outages = 0;
  /**
   * Time of the first summary. Before that time, the control centre was unaware of the district.
   */
  sinceMs = Number.POSITIVE_INFINITY;
  readonly #city: City;
  readonly #draw: Random;
  readonly #kept: CityEvent[] = [];
  readonly #ids = new Set<string>();
  #summary: Summary | null = null;
  #state: State = 'well';
  #isHealed = false;

  constructor(city: City, { hasFaults }: { hasFaults: boolean }) {
    this.#city = city;
    this.#draw = city.random('engine');
    if (hasFaults) this.#change();
  }

  keep: Engine['keep'] = (event, done) => {
    const isAway = this.#state === 'away';
    const canKeep = !isAway && this.#state !== 'full';
    if (canKeep && !this.#ids.has(event.id)) {
      this.#ids.add(event.id);
      this.#kept.push(event);
      this.#source();
    }
    const isLost = isAway || (!this.#isHealed && this.#draw.chance(LOST_ANSWERS));
    this.#answer(isLost, () => done(canKeep && !isLost));
  };

  replace = (message: Summary | DistrictMap): void => {
    if ((this.#state === 'well' || this.#state === 'cut') && 'term' in message) {
      this.#summary = message;
      this.sinceMs = Math.min(this.sinceMs, message.atMs);
    }
  };

  lastSummary: Engine['lastSummary'] = (done) => {
    const found = this.#state === 'away' ? undefined : this.#summary;
    this.#answer(found === undefined, () => done(found));
  };

  /** Ends fault injection permanently. */
  heal(): void {
    this.#isHealed = true;
    this.#state = 'well';
    this.#source();
  }

  /** Copies new events to the control centre, unless the link is down. */
  #source(): void {
    if (this.#state === 'cut') return;
    this.atCentre.push(...this.#kept.slice(this.atCentre.length));
  }

  #answer(isLost: boolean, act: () => void): void {
    const slowMs = this.#state === 'slow' ? SLOW_MS_MAX : ANSWER_MS_MAX;
    const ms = Math.min(TIMEOUT_MS, this.#draw.between(1, slowMs));
    this.#city.at(this.#city.now() + (isLost ? TIMEOUT_MS : ms), act);
  }

  #change(): void {
    if (this.#isHealed) return;
    this.#state = this.#draw.pick(STATES);
    if (this.#state !== 'well') this.outages += 1;
    this.#source();
    const endMs = this.#city.now() + this.#draw.between(1_000, STATE_MS_MAX);
    this.#city.at(endMs, () => this.#change());
  }
}
