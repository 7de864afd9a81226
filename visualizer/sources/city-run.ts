/**
 * A simulated city that runs in small pieces, in virtual time that the caller advances. It is the
 * city of `simulation/`, with the machines that run in a real node. It does not depend on a worker,
 * so tests use it as it is.
 *
 * A run depends on the seed, the district and the actions alone. An action happens between two
 * pieces, so repeating it at the same virtual instant gives the same run. That is why a link can
 * lead to a moment.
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

/** The clocks of a few hosts, with the offsets and drifts of good crystals. */
const CLOCKS = { offsetMsMax: 200, driftPpmMax: 30 };
/** The start time and the step of the traffic model. No signal is green before that time. */
const TRAFFIC_FROM_MS = 5000;
const TRAFFIC_MS = 1000;
/** The city has been without signals for so long, so that nobody looks at empty streets. */
const WAITED_S = 40;
/**
 * Up to so many intersections, a page is fast enough for actuated control, which plans every
 * second.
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

  /** The first violation of an invariant, if there is one. The city has stopped then. */
  get violation(): string | undefined {
    const [first] = this.#city.violations;
    return first && JSON.stringify(first);
  }

  /** The lines since the last call. */
  take(): JournalLine[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  /** Advances virtual time to an instant. */
  async run(untilMs: number): Promise<void> {
    if (!this.#life && untilMs >= TRAFFIC_FROM_MS) {
      await this.#city.run(TRAFFIC_FROM_MS);
      if (this.violation === undefined) this.#beginTraffic();
    }
    await this.#city.run(untilMs);
  }

  /** The context of a node's machine, if the node runs. Contexts are plain JSON. */
  contextOf(node: string, machine: string): unknown {
    if (!this.#city.ids.includes(node)) return undefined;
    return this.#city.place(node).stateOf(machine as Concern)?.context;
  }

  /** When the signals of a node will change; null while that is not known. */
  forecastOf(node: string): GroupForecast[] | null {
    return this.#city.ids.includes(node) ? this.#city.place(node).forecast() : null;
  }

  /** The contents of a message, by sender and id, if they are still kept. */
  contentsOf(key: string): object | undefined {
    return this.#contents.of(key);
  }

  /** The contents of all kept messages, by sender and id. */
  allContents(): (readonly [string, object])[] {
    return this.#contents.all();
  }

  /** Performs an action now; throws when its node does not exist. */
  act(action: Action): void {
    if ('node' in action && !this.#city.ids.includes(action.node)) {
      throw new Error(`no node ${action.node}`);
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

  /** Changes of the traffic are noted in the journal too. */
  #note(message: string): void {
    const t = Math.floor(this.#city.now());
    this.#lines.push({ t, node: 'city', kind: 'error', message });
  }

  /** A running node proposes the calls, as an operator's command would. */
  #preempt({ route, forS }: Extract<Action, { kind: 'preempt' }>): void {
    const [asker] = this.#city.running();
    if (asker === undefined) throw new Error('no node runs that could be asked');
    for (const leg of legsOf(this.#city.district, route, forS))
      this.#city.place(asker).propose(callOf(leg));
  }

  #delay(from: string, to: string, ms: number): void {
    this.#city.delay(from, to, ms);
    this.#city.delay(to, from, ms);
  }
}
