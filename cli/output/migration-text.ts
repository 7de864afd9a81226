/** Formats the output of `greenwave key migrate` and `key disable-shared`. */
import { removeControlCharacters } from '../../protocol/cluster/audit.ts';
import { labelOf } from '../../runtime/district/keys/administration/holder-names.ts';
import type {
  Candidate,
  Verdict,
} from '../../runtime/district/keys/administration/key-announcements.ts';
import type {
  Disabling,
  Migration,
} from '../../runtime/district/keys/administration/key-migration.ts';
import type { Outcome } from './holder-json.ts';
import {
  formatCommandSummary,
  formatConfirmation,
  formatIssuedKey,
  formatLimits,
  formatSection,
} from './holder-text.ts';

const VERDICT_TEXTS: Readonly<Record<Exclude<Verdict, 'new'>, string>> = {
  granted: 'already granted',
  revoked: 'REFUSED, because a key of this name is revoked; use greenwave key add',
  'two keys':
    'REFUSED, because the name or the key is announced twice; stop the wrong process, or use greenwave key add',
  'name taken': 'REFUSED, because another holder has this name or key; see greenwave key list',
  'not of the district': 'REFUSED, because neither the district file nor the roster has this node',
  'invalid name': 'REFUSED, because a key cannot have this name',
  'other root': 'REFUSED, because another migration gave it another root; use greenwave key add',
  'permissions unknown': 'REFUSED, because its permissions are unknown; state them with --gateway',
};

const NEXT_STEPS: Readonly<Record<Outcome, string>> = {
  'dry run': 'Nothing was changed. Check the names and addresses, and repeat without --dry-run.',
  pending: 'Pending: correct what is named above, and repeat this command.',
  done:
    'The shared keys still work. Give each person a key with greenwave key add, ' +
    'and then run greenwave key disable-shared.',
};

const formatCandidate = (candidate: Candidate, outcome: Outcome): string => {
  const { role, host, limits, verdict } = candidate;
  const granting = outcome === 'dry run' ? 'would be granted' : 'granted';
  return removeControlCharacters(
    `${role} ${labelOf(candidate)} at ${host}${limits ? ` (${formatLimits(limits)})` : ''}: ` +
      (verdict === 'new' ? granting : VERDICT_TEXTS[verdict]),
  );
};

export const formatMigration = (
  { files, candidates, silent, confirmation }: Migration,
  outcome: Outcome,
): string =>
  [
    ...files.map((file) => formatIssuedKey(file)),
    ...formatSection(
      'Announced keys:',
      candidates.map((one) => formatCandidate(one, outcome)),
    ),
    ...(silent.length > 0 ? [`No key was announced by ${silent.join(', ')}.`] : []),
    ...(confirmation ? formatConfirmation(confirmation) : []),
    NEXT_STEPS[outcome],
  ].join('\n');

export const formatDisabling = (
  { isNew, keptCommands, confirmation }: Disabling,
  timeZone: string | undefined,
): string =>
  [
    isNew ? 'Disabled the shared keys.' : 'The shared keys are already disabled.',
    ...formatSection(
      'These commands stay valid:',
      keptCommands.map((one) => formatCommandSummary(one, timeZone)),
    ),
    ...formatConfirmation(confirmation),
    ...(isNew
      ? ['Leave the old key file on the cabinets: their services need it to find their own keys.']
      : []),
  ].join('\n');
