/** Accumulates the waiting time of pedestrians at signalised crossings. */

/** A pedestrian who is waiting at a signalised crossing. */
export interface WaitingPerson {
  readonly person: string;
  readonly intersection: string;
  readonly group: string;
}

export class PeopleWaits {
  /** The time that each waiting pedestrian has spent at their current crossing. */
  #standing: ReadonlyMap<string, number> = new Map();
  /** Total waiting time of all pedestrians. */
  totalS = 0;
  /** Longest wait of a single pedestrian at one crossing. */
  longestS = 0;

  /** Records one simulation step, given the pedestrians who are waiting after it. */
  observe(people: readonly WaitingPerson[], stepS: number): void {
    const before = this.#standing;
    this.#standing = new Map(
      people.map(({ person, intersection, group }) => {
        const key = `${person} ${intersection} ${group}`;
        const stoodS = (before.get(key) ?? 0) + stepS;
        this.totalS += stepS;
        this.longestS = Math.max(this.longestS, stoodS);
        return [key, stoodS];
      }),
    );
  }
}
