/** Formats the results of the forms of `greenwave key` for shared keys. */
import type { CreatedKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import type { RotationResult } from '../../runtime/district/keys/administration/shared-key-rotation.ts';

export const MIGRATION_ADVICE =
  'To be able to revoke any key with one command, run greenwave key migrate.';

export const formatCreatedKeys = ({ files: [file = '', operator], key }: CreatedKeys): string =>
  [
    `Created key ${key}.`,
    `  ${file}  for nodes (--key-file)`,
    operator === undefined
      ? '  No operator key was created: anyone who has this file can issue commands.'
      : `  ${operator}  for operators: plan, order, contract, preempt, priority, clear, recover`,
    'These keys are shared, and the operator key cannot be revoked. For a new district, use greenwave key init.',
    `The members of an application's cluster all take ${file} as their keyFile.`,
  ].join('\n');

export const formatRotationResult = ({ step, files, seals, accepts }: RotationResult): string => {
  const copyInstruction = `Copy ${files.join(' and ')} to all hosts that use them`;
  switch (step) {
    case 1:
      return (
        `Step 1 of 3: ${accepts[0]} is now accepted, and messages are still signed with ` +
        `${seals}. ${copyInstruction}, wait until all nodes have reloaded the keys, then rotate again.`
      );
    case 2:
      return (
        `Step 2 of 3: messages are now signed with ${seals}, and ${accepts[0]} is still ` +
        `accepted. ${copyInstruction}, wait until all nodes have reloaded the keys, then rotate again.`
      );
    case 3:
      return (
        `Step 3 of 3: only ${seals} remains. ${copyInstruction}. A rotation does not revoke the ` +
        `operator key: an old copy of it still clears latches, and can be repaired. ${MIGRATION_ADVICE}`
      );
  }
};
