/** Formats the results of `greenwave key`. */
import type { CreatedKeys } from '../../runtime/keys/key-creation.ts';
import type { RotationResult } from '../../runtime/keys/key-rotation.ts';

export const madeText = ({ files: [file = '', operator], key }: CreatedKeys): string =>
  [
    `Key ${key} is made.`,
    `  ${file}  for nodes (--key-file)`,
    operator === undefined
      ? '  Operators have no key of their own: whoever has this file may command.'
      : `  ${operator}  for operators: plan, order, contract, preempt, priority, clear, recover`,
  ].join('\n');

export const rotatedText = ({ step, files, seals, accepts }: RotationResult): string => {
  const give = `Give ${files.join(' and ')} to all hosts that have them`;
  switch (step) {
    case 1:
      return `Step 1 of 3: ${accepts[0]} is accepted, ${seals} still seals. ${give}, wait until all nodes say so, then rotate again.`;
    case 2:
      return `Step 2 of 3: ${seals} seals, ${accepts[0]} is still accepted. ${give}, wait until all nodes say so, then rotate again.`;
    case 3:
      return `Step 3 of 3: ${seals} alone is left. ${give}; who still has the former key is shut out.`;
  }
};
