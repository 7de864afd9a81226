/**
 * Pairs the timers and the invoked actors of a stored state with those of a changed machine. XState's
 * generated ids do not suit: they contain the state's name, the delay, and the position of an `invoke`.
 *
 * A stored state that the machine no longer has counts as renamed to one that `migrate` has entered.
 * Nothing is guessed: if several pairings fit equally well, the match fails.
 */

export interface Activity {
  readonly id: string;
  /** True if the machine's author has chosen the id. */
  readonly isNamed: boolean;
  /** The id of its state. A stored one lacks it if the machine has no such state, or the id is named. */
  readonly state: string | undefined;
  /** The last part of that id, which a renamed ancestor leaves unchanged. */
  readonly stateKey: string | undefined;
  /** The delay of a timer, or the name of an actor's logic. 0.11.0 did not store the latter. */
  readonly label: string | undefined;
}

export interface WantedActivity extends Activity {
  /** True if `migrate` has entered its state. */
  readonly isEntered: boolean;
}

type Group = (activity: Activity) => string | false | undefined;

/** The features that a pair can share, from the strongest evidence to the weakest. */
const GROUPS: readonly Group[] = [
  ({ state, label }) => state !== undefined && label !== undefined && `${state} ${label}`,
  ({ stateKey, label }) => stateKey !== undefined && label !== undefined && `${stateKey} ${label}`,
  ({ label }) => label,
  ({ state }) => state,
  ({ stateKey }) => stateKey,
  () => 'any',
];

/**
 * @param mayRelabel True for timers, whose delay may change. An actor's logic may not.
 * @returns The wanted activity for each stored id that continues.
 * @throws An error for the user if the pairing is ambiguous.
 */
export const matchActivities = <Wanted extends WantedActivity>(
  allStored: readonly Activity[],
  allWanted: readonly Wanted[],
  { mayRelabel }: { readonly mayRelabel: boolean },
): Map<string, Wanted> => {
  const pairs = new Map<string, Wanted>();
  const [stored, wanted] = [new Set(allStored), new Set(allWanted)];
  const pair = (old: Activity, next: Wanted) => {
    pairs.set(old.id, next);
    stored.delete(old);
    wanted.delete(next);
  };
  const fits = (old: Activity, next: WantedActivity): boolean => {
    if (old.state !== undefined && old.state !== next.state) return false;
    if (old.label === next.label) return true;
    const isUnlabelled = old.label === undefined && !old.isNamed;
    return (mayRelabel || isUnlabelled) && (old.state !== undefined || next.isEntered);
  };
  for (const old of allStored) {
    const next = allWanted.find(({ id, isNamed }) => isNamed && id === old.id);
    if (next) pair(old, next);
  }
  for (const group of GROUPS) {
    const candidates = Map.groupBy(wanted, group);
    for (const [name, olds] of Map.groupBy(stored, group)) {
      const nexts = (candidates.get(name) ?? []).filter((one) =>
        olds.some((old) => fits(old, one)),
      );
      const fitting = olds.filter((old) => nexts.some((one) => fits(old, one)));
      // Within one state, the order tells equals apart.
      const isOrdered = new Set(nexts.map(({ state }) => state)).size === 1;
      if (!name || fitting.length !== nexts.length || !isOrdered) continue;
      for (const [k, old] of fitting.entries()) {
        const next = nexts[k];
        if (next && fits(old, next)) pair(old, next);
      }
    }
  }
  for (const old of stored) {
    const ids = [...wanted].filter((next) => fits(old, next)).map(({ id }) => id);
    if (ids.length > 0)
      throw new Error(
        `it is unclear whether ${old.id} continues as ${ids.join(' or ')}; first deploy a version that only gives each \`invoke\` an \`id\`, or deploy the changes of these states one at a time`,
      );
  }
  return pairs;
};
