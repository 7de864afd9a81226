/**
 * Records the effects of injected faults: leader changes, time without a leader, and flashing
 * periods. They are reported together with the traffic statistics.
 */
import { isOutOfService, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Simulation } from '../../simulation/district/simulation.ts';

export interface Leader {
  readonly leader: string;
  readonly term: number;
  /** Name of the leader's district. Only set if the run has several districts. */
  readonly district?: string;
}

/** The effects of the faults. Times are in seconds since the start of the scenario. */
export interface FaultOutcome {
  /** Descriptions of the injected faults and of the recoveries from them. */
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
export const findLeader = (simulation: Simulation): Leader | undefined =>
  simulation
    .running()
    .flatMap((id): Leader[] => {
      const state = simulation.node(id).getSnapshot('election');
      if (state?.value !== 'leader') return [];
      return [{ leader: id, term: state.context.term }];
    })
    .sort((a, b) => b.term - a.term)[0];

export class FaultEffects {
  readonly #faults: { atS: number; what: string }[] = [];
  readonly #leaders: ({ atS: number } & Leader)[] = [];
  readonly #flashes: { intersection: string; atS: number; forS: number }[] = [];
  readonly #flashingSince = new Map<string, number>();
  /** The district simulations that are being monitored. Set when the scenario starts. */
  #simulations: readonly Simulation[] = [];
  #originMs = 0;
  #leaderlessS = 0;

  /** Starts recording at the start of the scenario, with the initial lamp states. */
  begin(simulations: readonly Simulation[], lamps: ReadonlyMap<string, Lamps>): void {
    this.#simulations = simulations;
    this.#originMs = simulations[0]?.now() ?? 0;
    for (const [intersection, shown] of lamps) this.show(intersection, shown);
    this.recordLeaders(0);
  }

  /** Records an injected fault. */
  recordFault = (description: string): void => {
    this.#faults.push({ atS: this.#nowS(), what: description });
  };

  /** Records a lamp change at an intersection. */
  show(intersection: string, lamps: Lamps): void {
    const [simulation] = this.#simulations;
    if (!simulation) return;
    const since = this.#flashingSince.get(intersection);
    const isFlashingNow = Object.values(lamps).some(isOutOfService);
    if (isFlashingNow && since === undefined) {
      this.#flashingSince.set(intersection, simulation.now());
    } else if (!isFlashingNow && since !== undefined) {
      this.#endFlashing(intersection, since);
    }
  }

  /** Records the current leaders. Call this after each SUMO step, with the step length. */
  recordLeaders(stepS: number): void {
    for (const simulation of this.#simulations) {
      const current = findLeader(simulation);
      const { name: district } = simulation.district;
      const isSingleDistrict = this.#simulations.length === 1;
      const last = this.#leaders.findLast((one) => isSingleDistrict || one.district === district);
      if (!current) this.#leaderlessS += stepS;
      else if (current.leader !== last?.leader || current.term !== last.term) {
        this.#leaders.push({
          atS: this.#nowS(),
          ...current,
          ...(!isSingleDistrict && { district }),
        });
      }
    }
  }

  /** Ends the recording and returns the recorded effects. */
  end(): FaultOutcome {
    for (const [intersection, since] of this.#flashingSince) this.#endFlashing(intersection, since);
    return {
      deeds: this.#faults,
      leaders: this.#leaders,
      leaderlessS: this.#leaderlessS,
      flashing: this.#flashes.sort((a, b) => a.atS - b.atS),
    };
  }

  #endFlashing(intersection: string, sinceMs: number): void {
    this.#flashingSince.delete(intersection);
    const atS = this.#secondsTo(sinceMs);
    const forS = roundToTenths(this.#nowS() - atS);
    if (forS > 0) this.#flashes.push({ intersection, atS, forS });
  }

  #nowS = (): number => this.#secondsTo(this.#simulations[0]?.now() ?? this.#originMs);

  #secondsTo = (ms: number): number => roundToTenths((ms - this.#originMs) / 1000);
}

const roundToTenths = (value: number): number => Math.round(value * 10) / 10;
