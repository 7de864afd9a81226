/** A simulated gateway that crashes at random times and restarts on a randomly chosen node. */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Random } from '../../../simulation/district/random.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import { Gateway } from '../gateway.ts';
import type { DistrictRecorder } from './district-recorder.ts';
import type { SimulatedEngine } from './simulated-engine.ts';

/** Maximum uptime and maximum downtime of a gateway, in virtual time. */
const UPTIME_MS_MAX = 600_000;
const DOWNTIME_MS_MAX = 90_000;
const HEALED_RESTART_DELAY_MS = 1_000;

interface GatewayEnvironment {
  readonly city: Simulation;
  readonly engine: SimulatedEngine;
  readonly record: DistrictRecorder;
  readonly hasFaults: boolean;
}

export class SimulatedGateway {
  starts = 0;
  readonly #name: string;
  readonly #environment: GatewayEnvironment;
  readonly #random: Random;
  #gateway: Gateway | undefined;
  #node = '';
  #isHealed = false;

  constructor(name: string, environment: GatewayEnvironment) {
    this.#name = name;
    this.#environment = environment;
    this.#random = environment.city.random(`gateway ${name}`);
    this.#scheduleStart();
  }

  onJournalLine = (line: JournalLine): void => {
    if (line.kind !== 'fact' || line.node !== this.#node) return;
    // The gateway observes the cluster through this node, so the node's restart has closed the
    // gateway's connection.
    if (line.event.type === 'wire.opened') this.#crash();
    else this.#gateway?.record({ ...line.event, at: this.#environment.city.now() } as never);
  };

  /** Ends fault injection for this gateway. */
  heal(): void {
    this.#isHealed = true;
  }

  #scheduleStart(): void {
    const { city } = this.#environment;
    const downtimeMs = this.#isHealed
      ? HEALED_RESTART_DELAY_MS
      : this.#random.between(1_000, DOWNTIME_MS_MAX);
    city.at(city.now() + downtimeMs, () => this.#start());
  }

  #start(): void {
    const { city, engine, record, hasFaults } = this.#environment;
    const [node] = this.#random.shuffle(city.running());
    const getReplica = () =>
      node === undefined ? undefined : city.node(node).getSnapshot('replica')?.context;
    // An observer counts as having joined the cluster once it knows the leader and has received the
    // replicated state.
    const { leader = null, state } = getReplica() ?? {};
    if (node === undefined || leader === null || !state || state.voters.length === 0) {
      this.#scheduleStart();
      return;
    }
    this.starts += 1;
    const gateway = new Gateway({
      district: city.district,
      engine,
      gateway: `${this.#name} ${this.starts}`,
      clock: { ...createTimers(city), wall: city.now },
    });
    this.#node = node;
    this.#gateway = gateway;
    for (const fact of record.factsOf(node)) gateway.record({ ...fact, at: city.now() } as never);
    gateway.open(getReplica);
    if (!hasFaults) return;
    city.at(city.now() + this.#random.between(1_000, UPTIME_MS_MAX), () => {
      if (this.#gateway === gateway && !this.#isHealed) this.#crash();
    });
  }

  #crash(): void {
    this.#gateway?.close();
    this.#gateway = undefined;
    this.#node = '';
    this.#scheduleStart();
  }
}

/** Adapts the simulation's virtual clock to XState's clock interface. */
const createTimers = (city: Simulation) => ({
  setTimeout: (callback: () => void, ms: number) => {
    const timer = { isCleared: false };
    city.at(city.now() + ms, () => timer.isCleared || callback());
    return timer;
  },
  clearTimeout: (timer: { isCleared: boolean }) => {
    timer.isCleared = true;
  },
});
