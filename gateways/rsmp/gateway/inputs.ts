/**
 * Maps the inputs of an intersection to the single number range that the SXL requires. A push
 * button has the number `callNumber`, and a preemption has 128 + `preemptNumber`.
 */
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';

const PREEMPTION_INPUT_OFFSET = 128;
const INPUT_MAX = 255;

export interface Input {
  readonly number: number;
  /** The id by which operator overrides refer to this input: `call:GROUP` or `preempt:GROUP`. */
  readonly of: string;
  readonly group: string;
  readonly isPreemption: boolean;
}

export const deriveInputs = ({
  calls,
  preemptions,
}: Pick<IntersectionNumbers, 'calls' | 'preemptions'>): Input[] => [
  ...[...calls]
    .filter(([, number]) => number < PREEMPTION_INPUT_OFFSET)
    .map(([group, number]) => ({ number, of: `call:${group}`, group, isPreemption: false })),
  ...[...preemptions]
    .map(([group, number]) => ({
      number: number + PREEMPTION_INPUT_OFFSET,
      of: `preempt:${group}`,
      group,
      isPreemption: true,
    }))
    .filter(({ number }) => number <= INPUT_MAX),
];
