/**
 * Runs a simulation in small steps of virtual time, under the caller's control. It uses the
 * simulator in `simulation/`, with the same machines as a production node. It does not depend on a
 * worker, so tests can use it directly.
 *
 * A run is fully determined by the seed, the district and the actions. Actions are applied between
 * steps, so replaying them at the same virtual times reproduces the run. This makes it possible to
 * link to a point in time.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import { callOf, legsOf } from '../../protocol/cluster/route.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { GroupForecast } from '../../protocol/signal-forecast.ts';
import { type City, createCity } from '../../simulation/district/city.ts';
import { faultNotes } from '../../simulation/district/fault-notes.ts';
import { random } from '../../simulation/district/random.ts';
import { DistrictTraffic, stamped } from '../../simulation/traffic/district-traffic.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import { streetsOf } from '../model/district-view.ts';
import type { Opening } from '../model/snapshot.ts';
import { Contents } from './message-contents.ts';

type Concern = Parameters<ReturnType<City['place']>['stateOf']>[0];

/** Offset and drift limits of the simulated host clocks, typical of good crystal oscillators. */
const CLOCKS = { offsetMsMax: 200, driftPpmMax: 30 };
/** Start time and step size of the traffic model. No signal is green before the start time. */
const TRAFFIC_FROM_MS = 5000;
const TRAFFIC_MS = 1000;
/**
 * Warm-up period during which vehicles queue before the signals start, so that the streets are not
 * empty at first.
 */
const WAITED_S = 40;
/**
 * Maximum number of intersections for which the browser is fast enough to run actuated control,
 * which replans every second.
 */
const SENSED_MAX = 50;

export class CityRun {
  readonly #city: City;
  readonly #contents = new Contents();
  readonly #seed: number;
  readonly #shown = new Map<string, Lamps>();
  #life: DistrictTraffic | undefined;
  #perHour: number | undefined;
  #lines: JournalLine[] = [];
  readonly #actions: { [K in ActionKind]: (action: Extract<Action, { kind: K }>) => void } = {
    kill: ({ node }) => this.#city.kill(node),
    restart: ({ node }) => this.#city.restart(node),
    stop: ({ node }) => this.#city.stop(node),
    stall: ({ node, forS }) => this.#city.stall(node, forS * 1000),
    partition: ({ sides }) => this.#city.partition(sides),
    cut: ({ from, to }) => {
      this.#city.cut(from, to);
      this.#city.cut(to, from);
    },
    slow: ({ from, to, byMs }) => this.#delay(from, to, byMs),
    mend: ({ from, to }) => {
      this.#city.mend(from, to);
      this.#city.mend(to, from);
      this.#delay(from, to, 0);
    },
    heal: () => this.#city.heal(),
    weather: ({ lossRatio, latencyMsMax }) => this.#city.weather({ lossRatio, latencyMsMax }),
    drift: ({ node, ppm }) => this.#city.drift(node, ppm),
    preempt: (action) => this.#preempt(action),
    demand: ({ perHour }) => {
      this.#perHour = perHour;
      this.#life?.demand(perHour);
      this.#note(faultNotes.demand(perHour));
    },
  };

  constructor({ seed, district }: { seed: number; district: District }) {
    this.#seed = seed;
    this.#city = createCity({
      seed,
      district,
      clocks: CLOCKS,
      journal: (line) => this.#hear(this.#contents.without(line)),
      hasContents: true,
    });
    this.#city.start();
  }

  get opening(): Opening {
    const { district } = this.#city;
    return { name: district.name, streets: streetsOf(district) };
  }

  get nowMs(): number {
    return this.#city.now();
  }

  /** The first invariant violation, if any. A violation stops the simulation. */
  get violation(): string | undefined {
    const [first] = this.#city.violations;
    return first && JSON.stringify(first);
  }

  /** Returns the journal lines produced since the previous call. */
  take(): JournalLine[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  /** Advances virtual time to `untilMs`. */
  async run(untilMs: number): Promise<void> {
    if (!this.#life && untilMs >= TRAFFIC_FROM_MS) {
      await this.#city.run(TRAFFIC_FROM_MS);
      if (this.violation === undefined) this.#beginTraffic();
    }
    await this.#city.run(untilMs);
  }

  /**
   * Returns the context of a node's machine as plain JSON, or undefined if the node is not running.
   */
  contextOf(node: string, machine: string): unknown {
    if (!this.#city.ids.includes(node)) return undefined;
    return this.#city.place(node).stateOf(machine as Concern)?.context;
  }

  /** Returns the signal forecast of a node, or null if none is available. */
  forecastOf(node: string): GroupForecast[] | null {
    return this.#city.ids.includes(node) ? this.#city.place(node).forecast() : null;
  }

  /**
   * Returns the contents of a message, if still cached. `key` consists of the sender and the
   * message id.
   */
  contentsOf(key: string): object | undefined {
    return this.#contents.of(key);
  }

  /** Returns the contents of all cached messages, keyed by sender and message id. */
  allContents(): (readonly [string, object])[] {
    return this.#contents.all();
  }

  /** Performs an action at the current virtual time. Throws if the target node does not exist. */
  act(action: Action): void {
    if ('node' in action && !this.#city.ids.includes(action.node)) {
      throw new Error(`unknown node ${action.node}`);
    }
    const doing = this.#actions[action.kind] as (action: Action) => void;
    doing(action);
  }

  #beginTraffic(): void {
    const life = new DistrictTraffic({
      district: this.#city.district,
      chance: (name) => random(this.#seed, `traffic ${name}`).next,
      startMs: TRAFFIC_FROM_MS,
      waitedS: WAITED_S,
      sensing: 'vehicles',
      perHour: this.#perHour,
      tell: (line) => this.#lines.push(stamped(line, Math.floor(this.#city.now()))),
      sense: (intersection, read) => {
        const { length } = this.#city.district.intersections;
        if (length <= SENSED_MAX) this.#city.sense(intersection, read);
      },
    });
    this.#life = life;
    for (const [id, lamps] of this.#shown) life.show(id, lamps, TRAFFIC_FROM_MS);
    life.begin();
    this.#letTrafficPass();
  }

  #hear(line: JournalLine): void {
    this.#lines.push(line);
    if (line.kind !== 'lamps') return;
    this.#shown.set(line.intersection, line.lamps);
    this.#life?.show(line.intersection, line.lamps, this.#city.now());
  }

  #letTrafficPass = (): void => {
    const nowMs = this.#city.now();
    this.#life?.passTo(nowMs);
    this.#city.at(nowMs + TRAFFIC_MS, this.#letTrafficPass);
  };

  /** Writes a note to the journal. Used to record changes in traffic demand. */
  #note(message: string): void {
    const t = Math.floor(this.#city.now());
    this.#lines.push({ t, node: 'city', kind: 'error', message });
  }

  /** Proposes the preemption calls through a running node, as an operator command would. */
  #preempt({ route, forS }: Extract<Action, { kind: 'preempt' }>): void {
    const [asker] = this.#city.running();
    if (asker === undefined) throw new Error('no node is running to accept the preemption request');
    for (const leg of legsOf(this.#city.district, route, forS))
      this.#city.place(asker).propose(callOf(leg));
  }

  #delay(from: string, to: string, ms: number): void {
    this.#city.delay(from, to, ms);
    this.#city.delay(to, from, ms);
  }
}
