/** Accumulates the waiting time of pedestrians at signalised crossings. */

/** A pedestrian who is waiting at a signalised crossing. */
export interface WaitingPedestrian {
  readonly person: string;
  readonly intersection: string;
  readonly group: string;
}

const keyOf = ({ person, intersection, group }: WaitingPedestrian): string =>
  `${person} ${intersection} ${group}`;

export class PedestrianWaits {
  /** The time that each waiting pedestrian has spent at their current crossing. */
  #waitedS: ReadonlyMap<string, number> = new Map();
  /** The waits that began during the warm-up. */
  #ignored: ReadonlySet<string> = new Set();
  /** Total waiting time of all pedestrians. */
  totalS = 0;
  /** Longest wait of a single pedestrian at one crossing. */
  longestS = 0;

  /** Takes a step of the warm-up. A wait that begins in it is never recorded, not even its rest. */
  ignore(pedestrians: readonly WaitingPedestrian[]): void {
    this.#ignored = new Set(pedestrians.map(keyOf));
  }

  /** Records one simulation step, given the pedestrians who are waiting after it. */
  observe(pedestrians: readonly WaitingPedestrian[], stepS: number): void {
    const before = this.#waitedS;
    const keys = pedestrians.map(keyOf).filter((key) => !this.#ignored.has(key));
    this.#waitedS = new Map(
      keys.map((key) => {
        const waitedS = (before.get(key) ?? 0) + stepS;
        this.totalS += stepS;
        this.longestS = Math.max(this.longestS, waitedS);
        return [key, waitedS];
      }),
    );
  }
}
