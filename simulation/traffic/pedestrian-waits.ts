/** Accumulates the waiting time of pedestrians at signalised crossings. */

/** A pedestrian who is waiting at a signalised crossing. */
export interface WaitingPedestrian {
  readonly person: string;
  readonly intersection: string;
  readonly group: string;
}

export class PedestrianWaits {
  /** The time that each waiting pedestrian has spent at their current crossing. */
  #waitedS: ReadonlyMap<string, number> = new Map();
  /** Total waiting time of all pedestrians. */
  totalS = 0;
  /** Longest wait of a single pedestrian at one crossing. */
  longestS = 0;

  /** Records one simulation step, given the pedestrians who are waiting after it. */
  observe(pedestrians: readonly WaitingPedestrian[], stepS: number): void {
    const before = this.#waitedS;
    this.#waitedS = new Map(
      pedestrians.map(({ person, intersection, group }) => {
        const key = `${person} ${intersection} ${group}`;
        const waitedS = (before.get(key) ?? 0) + stepS;
        this.totalS += stepS;
        this.longestS = Math.max(this.longestS, waitedS);
        return [key, waitedS];
      }),
    );
  }
}
