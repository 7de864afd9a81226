/**
 * Records the effects of injected faults: leader changes, time without a leader, and flashing
 * periods. They are reported together with the traffic statistics.
 */
import { isFlashing, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { City } from '../../../simulation/district/city.ts';

export interface Leader {
  readonly leader: string;
  readonly term: number;
  /** Name of the leader's district. Only set if the run has several districts. */
  readonly district?: string;
}

/** The effects of the faults. Times are in seconds since the start of the scenario. */
export interface CityOutcome {
  /** Descriptions of the injected faults and their repairs. */
  readonly deeds: readonly { readonly atS: number; readonly what: string }[];
  /**
   * Each leader and its election time. A district's first entry is its leader at the start of the
   * run.
   */
  readonly leaders: readonly ({ readonly atS: number } & Leader)[];
  /** Total time during which a district had no leader. */
  readonly leaderlessS: number;
  /** The uninterrupted periods in which an intersection was flashing. */
  readonly flashing: readonly {
    readonly intersection: string;
    readonly atS: number;
    readonly forS: number;
  }[];
}

/**
 * Returns the current leader. If several nodes are in the leader state, the one with the highest
 * term is chosen, because the others have not yet learned of that term.
 */
export const leaderOf = (city: City): Leader | undefined =>
  city
    .running()
    .flatMap((id): Leader[] => {
      const state = city.place(id).stateOf('election');
      if (state?.value !== 'leader') return [];
      return [{ leader: id, term: (state.context as { term: number }).term }];
    })
    .sort((a, b) => b.term - a.term)[0];

export class FaultEffects {
  readonly #deeds: { atS: number; what: string }[] = [];
  readonly #leaders: ({ atS: number } & Leader)[] = [];
  readonly #flashes: { intersection: string; atS: number; forS: number }[] = [];
  readonly #flashingSince = new Map<string, number>();
  /** The simulations of the observed districts. Set when the scenario starts. */
  #cities: readonly City[] = [];
  #originMs = 0;
  #leaderlessS = 0;

  /** Starts recording at the start of the scenario, with the initial lamp states. */
  begin(cities: readonly City[], lamps: ReadonlyMap<string, Lamps>): void {
    this.#cities = cities;
    this.#originMs = cities[0]?.now() ?? 0;
    for (const [intersection, shown] of lamps) this.show(intersection, shown);
    this.noteLeader(0);
  }

  /** Records an injected fault. */
  noteFault = (what: string): void => {
    this.#deeds.push({ atS: this.#nowS(), what });
  };

  /** Records a lamp change at an intersection. */
  show(intersection: string, lamps: Lamps): void {
    const [city] = this.#cities;
    if (!city) return;
    const since = this.#flashingSince.get(intersection);
    const flashes = Object.values(lamps).some(isFlashing);
    if (flashes && since === undefined) {
      this.#flashingSince.set(intersection, city.now());
    } else if (!flashes && since !== undefined) {
      this.#flashed(intersection, since);
    }
  }

  /** Records the current leaders. Call this after each simulation step, with the step length. */
  noteLeader(stepS: number): void {
    for (const city of this.#cities) {
      const now = leaderOf(city);
      const { name: district } = city.district;
      const isOnly = this.#cities.length === 1;
      const last = this.#leaders.findLast((one) => isOnly || one.district === district);
      if (!now) this.#leaderlessS += stepS;
      else if (now.leader !== last?.leader || now.term !== last.term) {
        this.#leaders.push({ atS: this.#nowS(), ...now, ...(!isOnly && { district }) });
      }
    }
  }

  /** Ends the recording and returns the recorded effects. */
  end(): CityOutcome {
    for (const [intersection, since] of this.#flashingSince) this.#flashed(intersection, since);
    return {
      deeds: this.#deeds,
      leaders: this.#leaders,
      leaderlessS: this.#leaderlessS,
      flashing: this.#flashes.sort((a, b) => a.atS - b.atS),
    };
  }

  #flashed(intersection: string, sinceMs: number): void {
    this.#flashingSince.delete(intersection);
    const atS = this.#secondsTo(sinceMs);
    const forS = tenths(this.#nowS() - atS);
    if (forS > 0) this.#flashes.push({ intersection, atS, forS });
  }

  #nowS = (): number => this.#secondsTo(this.#cities[0]?.now() ?? this.#originMs);

  #secondsTo = (ms: number): number => tenths((ms - this.#originMs) / 1000);
}

const tenths = (value: number): number => Math.round(value * 10) / 10;
