/** Words the preview of a timing edit in terms of the editor's fields. */
import type { EditableTiming, TimingEdit } from '../../protocol/district/plan-review.ts';

/**
 * Relates the server's `problem` to what the user has typed. The server checks the resulting plan,
 * so it blames the split that has become too short instead of the one that was made too long.
 */
export const explainProblem = (
  problem: string,
  { offsetS = 0, splits }: Pick<TimingEdit, 'offsetS' | 'splits'>,
  { cycleS, splits: agreed }: Pick<EditableTiming, 'cycleS' | 'splits'>,
): string => {
  if (cycleS === null) return problem;
  const tooLong = splits.find(({ splitS }) => splitS >= cycleS);
  const field = offsetS >= cycleS ? 'The offset' : tooLong && `Split ${tooLong.phase}`;
  if (field) return `${field} must be less than the cycle of ${cycleS} s.`;
  const isLengthened = splits.some(({ phase, splitS }) =>
    agreed.some((one) => one.phase === phase && one.splitS < splitS),
  );
  return isLengthened
    ? `${problem}. A longer split takes its time from those that you leave empty.`
    : problem;
};
