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
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createPreemptCommand, planRouteLegs } from '../../protocol/district/log/route.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';
import type { Violation } from '../../simulation/checks/invariants.ts';
import { faultNotes } from '../../simulation/district/fault-notes.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { createSimulation, type Simulation } from '../../simulation/district/simulation.ts';
import { DistrictTraffic, stampTrafficLine } from '../../simulation/traffic/district-traffic.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import { extractStreets } from '../model/district-view.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import { MessageContentsCache } from './message-contents.ts';

type MachineName = Parameters<ReturnType<Simulation['node']>['getSnapshot']>[0];

/** Offset and drift limits of the simulated host clocks, typical of good crystal oscillators. */
const CLOCKS = { offsetMsMax: 200, driftPpmMax: 30 };
/**
 * Start time and step size of the traffic model, in virtual time. No signal turns green before the
 * model starts.
 */
const TRAFFIC_START_MS = 5000;
const TRAFFIC_STEP_MS = 1000;
/**
 * Maximum district size, in intersections, for which the simulation uses actuated control. Actuated
 * control replans every second, which is too slow in a browser for larger districts.
 */
const ACTUATED_INTERSECTIONS_MAX = 50;

export class SimulationRun {
  readonly #simulation: Simulation;
  readonly #contents = new MessageContentsCache();
  readonly #seed: number;
  readonly #lamps = new Map<string, Lamps>();
  #traffic: DistrictTraffic | undefined;
  #perHour: number | undefined;
  #lines: JournalLine[] = [];
  readonly #actionHandlers: { [K in ActionKind]: (action: Extract<Action, { kind: K }>) => void } =
    {
      kill: ({ node }) => this.#simulation.kill(node),
      restart: ({ node }) => this.#simulation.restart(node),
      stop: ({ node }) => this.#simulation.stop(node),
      stall: ({ node, forS }) => this.#simulation.stall(node, forS * 1000),
      partition: ({ sides }) => this.#simulation.partition(sides),
      cut: ({ from, to }) => {
        this.#simulation.cut(from, to);
        this.#simulation.cut(to, from);
      },
      slow: ({ from, to, byMs }) => this.#delay(from, to, byMs),
      mend: ({ from, to }) => {
        this.#simulation.mend(from, to);
        this.#simulation.mend(to, from);
        this.#delay(from, to, 0);
      },
      heal: () => this.#simulation.heal(),
      weather: ({ lossRatio, latencyMsMax }) =>
        this.#simulation.weather({ lossRatio, latencyMsMax }),
      drift: ({ node, ppm }) => this.#simulation.drift(node, ppm),
      preempt: (action) => this.#preempt(action),
      demand: ({ perHour }) => {
        this.#perHour = perHour;
        this.#traffic?.setDemand(perHour);
        this.#writeNote(faultNotes.demand(perHour));
      },
    };

  constructor({ seed, district }: { seed: number; district: District }) {
    this.#seed = seed;
    this.#simulation = createSimulation({
      seed,
      district,
      clocks: CLOCKS,
      journal: (line) => this.#onJournalLine(this.#contents.extract(line)),
      hasContents: true,
    });
    this.#simulation.start();
  }

  get snapshot(): JournalSnapshot {
    const { district } = this.#simulation;
    return { name: district.name, streets: extractStreets(district), timing: district.timing };
  }

  get nowMs(): number {
    return this.#simulation.now();
  }

  /** The first invariant violation, if any. It stops the simulation, and is its last journal line. */
  get violation(): Violation | undefined {
    return this.#simulation.violations[0];
  }

  /** Returns the journal lines produced since the previous call. */
  takeLines(): JournalLine[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  /** Advances virtual time to `untilMs`. */
  async run(untilMs: number): Promise<void> {
    if (!this.#traffic && untilMs >= TRAFFIC_START_MS) {
      await this.#simulation.run(TRAFFIC_START_MS);
      if (this.violation === undefined) this.#startTraffic();
    }
    await this.#simulation.run(untilMs);
  }

  /**
   * Returns the context of a node's machine as plain JSON, or undefined if the node is not running.
   */
  contextOf(node: string, machine: string): unknown {
    if (!this.#simulation.ids.includes(node)) return undefined;
    return this.#simulation.node(node).getSnapshot(machine as MachineName)?.context;
  }

  /** Returns the signal forecast of a node, or null if none is available. */
  forecastOf(node: string): GroupForecast[] | null {
    return this.#simulation.ids.includes(node) ? this.#simulation.node(node).forecast() : null;
  }

  /**
   * Returns the contents of a message, if still cached. `key` consists of the sender and the
   * message id.
   */
  contentsOf(key: string): object | undefined {
    return this.#contents.get(key);
  }

  /** Returns the contents of all cached messages, keyed by sender and message id. */
  allContents(): (readonly [string, object])[] {
    return this.#contents.entries();
  }

  /** Performs an action at the current virtual time. Throws if the target node does not exist. */
  act(action: Action): void {
    if ('node' in action && !this.#simulation.ids.includes(action.node)) {
      throw new Error(`unknown node ${action.node}`);
    }
    const handler = this.#actionHandlers[action.kind] as (action: Action) => void;
    handler(action);
  }

  #startTraffic(): void {
    const traffic = new DistrictTraffic({
      district: this.#simulation.district,
      random: (name) => createRandom(this.#seed, `traffic ${name}`).next,
      startMs: TRAFFIC_START_MS,
      isPrefilled: true,
      sensing: 'vehicles',
      perHour: this.#perHour,
      onJournalLine: (line) =>
        this.#lines.push(stampTrafficLine(line, Math.floor(this.#simulation.now()))),
      onSensorFrame: (intersection, frame) => {
        const { length } = this.#simulation.district.intersections;
        if (length <= ACTUATED_INTERSECTIONS_MAX) this.#simulation.sense(intersection, frame);
      },
    });
    this.#traffic = traffic;
    for (const [id, lamps] of this.#lamps) traffic.setLamps(id, lamps, TRAFFIC_START_MS);
    traffic.emitRoads();
    this.#stepTraffic();
  }

  #onJournalLine(line: JournalLine): void {
    this.#lines.push(line);
    if (line.kind !== 'lamps') return;
    this.#lamps.set(line.intersection, line.lamps);
    this.#traffic?.setLamps(line.intersection, line.lamps, this.#simulation.now());
  }

  #stepTraffic = (): void => {
    const nowMs = this.#simulation.now();
    this.#traffic?.advanceTo(nowMs);
    this.#simulation.at(nowMs + TRAFFIC_STEP_MS, this.#stepTraffic);
  };

  /** Writes a text message to the journal. Used to record changes in traffic demand. */
  #writeNote(message: string): void {
    const t = Math.floor(this.#simulation.now());
    this.#lines.push({ t, node: 'city', kind: 'error', message });
  }

  /** Submits the calls to a node that follows the latest leader, as an operator command does. */
  #preempt({ route, forS }: Extract<Action, { kind: 'preempt' }>): void {
    const rank = (node: string): number => {
      const { leader, term = 0 } =
        this.#simulation.node(node).getSnapshot('election')?.context ?? {};
      return leader ? term : -1;
    };
    const [proposer] = this.#simulation.running().toSorted((a, b) => rank(b) - rank(a));
    if (proposer === undefined)
      throw new Error('no node is running to accept the preemption request');
    for (const leg of planRouteLegs(this.#simulation.district, route, forS))
      this.#simulation.node(proposer).propose(createPreemptCommand(leg));
  }

  #delay(from: string, to: string, ms: number): void {
    this.#simulation.delay(from, to, ms);
    this.#simulation.delay(to, from, ms);
  }
}
