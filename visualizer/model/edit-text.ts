/** Words the preview of a timing edit in terms of the editor's fields. */
import type {
  Difference,
  EditableTiming,
  EditPreview,
} from '../../protocol/district/plan-review.ts';

/** A free plan stores the sum of its splits as a cycle, which no signal runs. */
export const listShownDifferences = (
  { differences }: Pick<EditPreview, 'differences'>,
  { cycleS }: Pick<EditableTiming, 'cycleS'>,
): readonly Difference[] => differences.filter(({ field }) => cycleS !== null || field !== 'cycle');
