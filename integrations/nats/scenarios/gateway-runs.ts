/** A simulated gateway that crashes at random times and restarts on a randomly chosen node. */

import type { Replica } from '../../../machines/consensus/replica-state.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { City } from '../../../simulation/district/city.ts';
import type { Random } from '../../../simulation/district/random.ts';
import { Gateway } from '../gateway.ts';
import type { CityRecord } from './city-record.ts';
import type { SimulatedEngine } from './simulated-engine.ts';

/** Maximum uptime and maximum downtime of a gateway, in virtual time. */
const RUN_MS_MAX = 600_000;
const AWAY_MS_MAX = 90_000;
const HEALED_MS = 1_000;

interface GatewayPlace {
  readonly city: City;
  readonly engine: SimulatedEngine;
  readonly record: CityRecord;
  readonly hasFaults: boolean;
}

export class GatewayRuns {
  starts = 0;
  readonly #name: string;
  readonly #place: GatewayPlace;
  readonly #draw: Random;
  #gateway: Gateway | undefined;
  #node = '';
  #isHealed = false;

  constructor(name: string, place: GatewayPlace) {
    this.#name = name;
    this.#place = place;
    this.#draw = place.city.random(`gateway ${name}`);
    this.#startLater();
  }

  hear = (line: JournalLine): void => {
    if (line.kind !== 'fact' || line.node !== this.#node) return;
    // The node has restarted, so the gateway's observer on that node has lost its connection.
    if (line.event.type === 'wire.opened') this.#end();
    else this.#gateway?.record({ ...line.event, at: this.#place.city.now() } as never);
  };

  /** Ends fault injection for this gateway. */
  heal(): void {
    this.#isHealed = true;
  }

  #startLater(): void {
    const { city } = this.#place;
    const awayMs = this.#isHealed ? HEALED_MS : this.#draw.between(1_000, AWAY_MS_MAX);
    city.at(city.now() + awayMs, () => this.#start());
  }

  #start(): void {
    const { city, engine, record, hasFaults } = this.#place;
    const [node] = this.#draw.shuffle(city.running());
    const follow = () =>
      node === undefined
        ? undefined
        : (city.place(node).stateOf('replica')?.context as Replica | undefined);
    // An observer has joined once it knows the leader and the replicated state.
    const { leader = null, state } = follow() ?? {};
    if (node === undefined || leader === null || !state || state.voters.length === 0) {
      this.#startLater();
      return;
    }
    this.starts += 1;
    const gateway = new Gateway({
      district: city.district,
      engine,
      gateway: `${this.#name} ${this.starts}`,
      clock: { ...timersOf(city), wall: city.now },
    });
    this.#node = node;
    this.#gateway = gateway;
    for (const fact of record.factsOf(node)) gateway.record({ ...fact, at: city.now() } as never);
    gateway.open(follow);
    if (!hasFaults) return;
    city.at(city.now() + this.#draw.between(1_000, RUN_MS_MAX), () => {
      if (this.#gateway === gateway && !this.#isHealed) this.#end();
    });
  }

  #end(): void {
    this.#gateway?.close();
    this.#gateway = undefined;
    this.#node = '';
    this.#startLater();
  }
}

/** Adapts the simulation's virtual clock to XState's clock interface. */
const timersOf = (city: City) => ({
  setTimeout: (act: () => void, ms: number) => {
    const timer = { isCleared: false };
    city.at(city.now() + ms, () => timer.isCleared || act());
    return timer;
  },
  clearTimeout: (timer: { isCleared: boolean }) => {
    timer.isCleared = true;
  },
});
