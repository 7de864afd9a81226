/**
 * Records the effects of injected faults on a city: who leads, how long there is no leader, and
 * where lamps flash. These figures stand beside those of the traffic.
 */
import { isFlashing, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { City } from '../../../simulation/district/city.ts';

export interface Leader {
  readonly leader: string;
  readonly term: number;
  /** Where there are several. */
  readonly district?: string;
}

/** The effects of the faults. Instants are in seconds after the scenario's beginning. */
export interface CityOutcome {
  /** The injected faults, in words. */
  readonly deeds: readonly { readonly atS: number; readonly what: string }[];
  /** Each leader, and when it was elected; the first one of a district led when the run began. */
  readonly leaders: readonly ({ readonly atS: number } & Leader)[];
  /** For how long a district had none. */
  readonly leaderlessS: number;
  /** Where lamps flashed, and for how long without a break. */
  readonly flashing: readonly {
    readonly intersection: string;
    readonly atS: number;
    readonly forS: number;
  }[];
}

/**
 * The present leader. Of several, the one of the latest term counts: the others do not know of it
 * yet.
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
  /** The observed districts, set when the scenario begins. */
  #cities: readonly City[] = [];
  #originMs = 0;
  #leaderlessS = 0;

  /** The scenario begins now, with these lamps. */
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

  /** An intersection shows these lamps from now on. */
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

  /** To be called after each step, which took `stepS`. */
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

  /** Ends the recording and returns it. */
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
