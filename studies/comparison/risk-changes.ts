/** Compares the risks of two controls seed by seed, in the form that JSON output has. */
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { listMovementLosses, type MovementLoss } from './movement-losses.ts';
import { mapRisks, type Risks } from './risk-measures.ts';
import { type Comparison, comparePaired } from './statistics.ts';

/** Margins are half the width of a 95 % confidence interval, and need at least two seeds. */
export interface Change {
  readonly before: number;
  readonly beforeMargin?: number;
  readonly after: number;
  readonly afterMargin?: number;
  readonly change: number;
  readonly changeMargin?: number;
}

export interface RiskChanges {
  readonly riskChanges: Risks<Change>;
  /** The movement whose delay rises most, in seconds. Absent if none loses. */
  readonly worstMovement?: Omit<MovementLoss, 'delay'> & Change;
}

const toChange = ({ before, after, change }: Comparison): Change => ({
  before: before.mean,
  ...(before.margin !== undefined && { beforeMargin: before.margin }),
  after: after.mean,
  ...(after.margin !== undefined && { afterMargin: after.margin }),
  change: change.mean,
  ...(change.margin !== undefined && { changeMargin: change.margin }),
});

/** Both lists have the same seeds in the same order. */
export const compareRisks = (
  before: readonly RunFigures[],
  after: readonly RunFigures[],
): RiskChanges => {
  const [worst] = listMovementLosses(before, after);
  return {
    riskChanges: mapRisks(({ figure }) => {
      const comparison = comparePaired(before.map(figure), after.map(figure));
      return comparison && toChange(comparison);
    }),
    ...(worst && {
      worstMovement: { light: worst.light, movement: worst.movement, ...toChange(worst.delay) },
    }),
  };
};
