/**
 * The inputs of an intersection by one row of numbers, as the exchange list wants them: push buttons
 * have their `callNumber`, preemptions 128 and their `preemptNumber`.
 */
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';

const PREEMPTIONS_FROM = 128;
const INPUT_MAX = 255;

export interface Input {
  readonly number: number;
  /** As orders name it: `call:GROUP` or `preempt:GROUP`. */
  readonly of: string;
  readonly group: string;
  readonly isPreemption: boolean;
}

export const inputsOf = ({
  calls,
  preemptions,
}: Pick<IntersectionNumbers, 'calls' | 'preemptions'>): Input[] => [
  ...[...calls]
    .filter(([, number]) => number < PREEMPTIONS_FROM)
    .map(([group, number]) => ({ number, of: `call:${group}`, group, isPreemption: false })),
  ...[...preemptions]
    .map(([group, number]) => ({
      number: number + PREEMPTIONS_FROM,
      of: `preempt:${group}`,
      group,
      isPreemption: true,
    }))
    .filter(({ number }) => number <= INPUT_MAX),
];
