/** The deliberate faults of the network at one instant, as the journal reports them. */

export interface NetworkView {
  /** Cut directions: FROM and TO. */
  readonly cuts: readonly (readonly [string, string])[];
  /** Slow directions: FROM, TO and the delay in milliseconds. */
  readonly slow: readonly (readonly [string, string, number])[];
  /** Only nodes of the same side reach each other. Nodes that are not named form one more side. */
  readonly sides: readonly (readonly string[])[];
  /** The part of all datagrams that is lost, 0 to 1. */
  readonly lossRatio: number;
  readonly latencyMsMax: number | undefined;
}

export const quietNetwork: NetworkView = {
  cuts: [],
  slow: [],
  sides: [],
  lossRatio: 0,
  latencyMsMax: undefined,
};

/** Whether a deliberate fault keeps two nodes from reaching each other. */
export const isCut = ({ cuts, sides }: NetworkView, a: string, b: string): boolean => {
  const sideOf = (node: string) => sides.findIndex((side) => side.includes(node));
  if (sides.length > 0 && sideOf(a) !== sideOf(b)) return true;
  return cuts.some(([from, to]) => (from === a && to === b) || (from === b && to === a));
};
