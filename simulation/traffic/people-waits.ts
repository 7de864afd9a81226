/** Adds up how long people stand at crossings with lights. */

/** A pedestrian who is waiting at a signalised crossing. */
export interface WaitingPerson {
  readonly person: string;
  readonly intersection: string;
  readonly group: string;
}

export class PeopleWaits {
  /** How long each of those who stand now has stood at this crossing. */
  #standing: ReadonlyMap<string, number> = new Map();
  /** All people together. In seconds. */
  totalS = 0;
  /** The longest that anybody stood at one crossing. */
  longestS = 0;

  /** Takes one step: who stands after it. */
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
