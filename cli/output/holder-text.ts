/** Formats the output of `greenwave key init`, `add`, `list` and `revoke`. */

import { removeControlCharacters } from '../../protocol/cluster/audit.ts';
import type { Holder } from '../../protocol/cluster/key-records.ts';
import { type OperatorLimits, PERMISSIONS } from '../../protocol/cluster/operator-limits.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import type {
  Addition,
  Listing,
  Revocation,
} from '../../runtime/district/keys/administration/administration.ts';
import type {
  Confirmation,
  Party,
} from '../../runtime/district/keys/administration/confirmation.ts';
import { labelOf } from '../../runtime/district/keys/administration/holder-names.ts';
import type { IssuedKey } from '../../runtime/district/keys/administration/key-issuing.ts';
import type { SignedCommandSummary } from '../../runtime/district/keys/administration/revocation.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { keyIdOf } from '../../runtime/keys/holders/key-pair.ts';
import { formatTimestamp } from './orders-table.ts';

type TimeZone = string | undefined;

const ROLE_ORDER: readonly Holder['role'][] = [
  'root',
  'administrator',
  'person',
  'gateway',
  'board',
];

export const SHARED_KEYS_WARNING =
  'WARNING: the shared keys still work, and every migrated board has a copy of the node key. ' +
  'Finish the migration with greenwave key disable-shared.';

export const formatLimits = ({ commands, intersections }: OperatorLimits): string => {
  if (commands.length === 0) return 'read-only';
  const listed = commands.length === PERMISSIONS.length ? 'all' : commands.join(', ');
  return intersections ? `${listed} at ${intersections.join(', ')}` : listed;
};

const formatPermissions = (holder: Holder): string =>
  holder.role === 'person' || holder.role === 'gateway' ? formatLimits(holder) : '';

const formatValidity = ({ isRevoked, expiresMs }: Holder, timeZone: TimeZone): string => {
  if (isRevoked) return 'revoked';
  if (expiresMs === undefined) return 'valid';
  return `${expiresMs > Date.now() ? 'expires' : 'expired'} ${formatTimestamp(expiresMs, timeZone)}`;
};

const formatHolder = (holder: Holder, timeZone?: string): string =>
  [
    `${holder.role} ${labelOf(holder)}`,
    formatPermissions(holder),
    holder.expiresMs !== undefined && formatValidity(holder, timeZone),
  ]
    .filter(Boolean)
    .join('; ');

export const formatIssuedKey = ({ holder, file, isNew }: IssuedKey, timeZone?: string): string =>
  `${isNew ? 'Created' : 'Unchanged:'} ${file}: ` +
  (holder.role === 'root'
    ? 'the root, which appoints and revokes administrators; move it to offline storage'
    : formatHolder(holder, timeZone));

export const formatInitialisation = (keys: readonly IssuedKey[], invocation: Invocation): string =>
  [
    ...keys.map((key) => formatIssuedKey(key)),
    'Next, add the boards:',
    `  ${formatLocalCommand({ name: 'key add', options: { '--all-boards': true, '--offline': true, '--key-file': keys.at(-1)?.file } }, invocation)}`,
  ].join('\n');

export const formatAddition = (
  { keys, skipped, isStored, isDelivered }: Addition,
  timeZone: TimeZone,
): string =>
  [
    ...keys.map((key) => formatIssuedKey(key, timeZone)),
    ...(skipped.length > 0
      ? [`These boards already have a key: ${skipped.map(({ name }) => name).join(', ')}.`]
      : []),
    isDelivered
      ? 'The district has stored the grants.'
      : 'The district was not reached. It learns of each key when that key is first used, ' +
        'and accepts it unless your own key is revoked.',
    ...(isStored || isDelivered
      ? []
      : [
          'WARNING: the state directory is not writable, so until then the keys cannot be revoked.',
        ]),
  ].join('\n');

const namesOf = (parties: readonly Party[], wanted: Party['kind']): string[] =>
  parties.filter(({ kind }) => kind === wanted).map(({ name }) => name);

/** Counts those that have confirmed, and names the others. */
export const formatConfirmation = ({ confirmed, unconfirmed }: Confirmation): string[] => {
  const counts = (['node', 'driver', 'gateway'] as const).flatMap((kind) => {
    const count = namesOf(confirmed, kind).length;
    const total = count + namesOf(unconfirmed, kind).length;
    return total > 0 ? `${count} of ${total} ${kind === 'driver' ? 'lamp driver' : kind}s` : [];
  });
  const cabinets = namesOf(unconfirmed, 'node');
  const drivers = namesOf(unconfirmed, 'driver').filter((name) => !cabinets.includes(name));
  const groups = [
    [cabinets, 'cabinets', 'off, unreachable, slow, or unable to store the records'],
    [drivers, 'the lamp drivers of', 'stopped, or unable to store the records'],
    [namesOf(unconfirmed, 'gateway'), 'gateways', 'stopped or unreachable'],
  ] as const;
  return [
    ...(counts.length > 0 ? [`Confirmed by ${counts.join(', ')}.`] : []),
    ...groups
      .filter(([names]) => names.length > 0)
      .map(([names, what, why]) => `Not confirmed: ${what} ${names.join(', ')} (${why}).`),
  ];
};

export const formatListing = (
  { holders, acceptsSharedKeys, damagedRecords, confirmation }: Listing,
  timeZone: TimeZone,
): string => {
  const head = ['name', 'id', 'role', 'permissions', 'state', 'granted by'];
  const rows: TableRow[] = [];
  const sorted = holders.toSorted(
    (a, b) =>
      ROLE_ORDER.indexOf(a.role) - ROLE_ORDER.indexOf(b.role) ||
      a.name.localeCompare(b.name, 'en', { numeric: true }),
  );
  for (const holder of sorted) {
    const { name, key, role, issuer } = holder;
    const issuerName = holders.find((one) => one.key === issuer && one !== holder)?.name ?? '';
    const validity = formatValidity(holder, timeZone);
    rows.push([name, keyIdOf(key), role, formatPermissions(holder), validity, issuerName]);
  }
  const remedy = confirmation
    ? 'The district could not restore them: repeat any revocation that is missing, and delete the files'
    : 'Run greenwave key list on the district’s network, which restores them';
  return [
    ...formatSection(
      `WARNING: these records are damaged, so a revoked key may be listed as valid, or a key may be missing. ${remedy}:`,
      damagedRecords,
    ),
    formatTable(head, rows),
    ...(confirmation
      ? formatConfirmation(confirmation)
      : [
          'The district was not reached, so these are only the keys that this computer knows. ' +
            'Nodes do not respond to a revoked key.',
        ]),
    ...(acceptsSharedKeys ? [SHARED_KEYS_WARNING] : []),
  ].join('\n');
};

export const formatCommandSummary = ({ text, atMs }: SignedCommandSummary, timeZone: TimeZone) =>
  removeControlCharacters(
    atMs === undefined ? text : `${text} (${formatTimestamp(atMs, timeZone)})`,
  );

export const formatSection = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];

/** Lists what a revocation costs besides the key. */
export const listRevocationWarnings = (revocation: Revocation): string[] => {
  const { holder, hasState, majorityLoss, confirmation } = revocation;
  const { name, role, commands, isRevoked } = holder;
  const isDryRun = confirmation === undefined;
  if (majorityLoss) {
    const { voters, remaining } = majorityLoss;
    const missing = voters.filter((node) => node !== name && !remaining.includes(node));
    const cause =
      missing.length === 0
        ? `it needs the vote of ${name}`
        : `it needs the vote of ${name} while these voters do not respond: ${missing.join(', ')}`;
    const start = missing.length === 0 ? '' : 'start those voters, or ';
    const remedy = isDryRun
      ? `To avoid that, first ${start}retire ${name} while it still runs.`
      : `To repair that, ${start}give ${name} a new key or run greenwave recover on another cabinet.`;
    return [
      `the district ${isDryRun ? 'would lose' : 'loses'} its majority, because ${cause}. ` +
        `Signals keep running, but no command can be given. ${remedy}`,
    ];
  }
  if (hasState || isRevoked) return [];
  if (role === 'board') {
    return [
      `no leader was reached, so it is unknown whether the district has a majority without ${name}. ` +
        'Check the voters with greenwave status.',
    ];
  }
  if (commands.length === 0) return [];
  const remedy = isDryRun
    ? 'To keep them, revoke the key when the district has a leader.'
    : 'Repeat the commands that you still need with a valid key.';
  return [
    `no leader was reached, so all commands of this key ${isDryRun ? 'would be' : 'are'} void. ` +
      `Its overrides stay in force, with an alarm. ${remedy}`,
  ];
};

export const formatRevocation = (revocation: Revocation, timeZone: TimeZone): string => {
  const { holder, confirmation, nodesWithoutKey } = revocation;
  const list = (grants: readonly Holder[], commands: readonly SignedCommandSummary[]) => [
    ...grants.map((one) => `the key of ${formatHolder(one, timeZone)}`),
    ...commands.map((one) => formatCommandSummary(one, timeZone)),
  ];
  const verb = holder.isRevoked ? 'Already revoked:' : confirmation ? 'Revoked' : 'Would revoke';
  return [
    ...listRevocationWarnings(revocation).map((text) => `WARNING: ${text}`),
    `${verb} the key of ${holder.role} ${labelOf(holder)}.`,
    ...(revocation.isRetirement
      ? [`${holder.name} is retired, so its cabinet flashes once the revocation reaches it.`]
      : []),
    ...formatSection('These stay valid:', list(revocation.keptGrants, revocation.keptCommands)),
    ...formatSection(
      'These are void; an override that is in force stays, with an alarm, until you replace it:',
      list(revocation.voidedGrants, revocation.voidedCommands),
    ),
    ...(nodesWithoutKey.length > 0
      ? [
          `WARNING: the district knows no key of ${nodesWithoutKey.join(', ')}. If ${holder.name} ` +
            'created one that was never used, it is void: replace it with greenwave key add.',
        ]
      : []),
    ...(confirmation ? formatConfirmation(confirmation) : []),
    ...(confirmation?.unconfirmed.length
      ? [
          'Pending: they accept the key until the revocation reaches them, which needs no further ' +
            'command once one node has it. Check with greenwave key list.',
        ]
      : []),
    ...(confirmation?.confirmed.length === 0
      ? ['Only this computer has the revocation: run greenwave key list on the district’s network.']
      : []),
    ...(revocation.acceptsSharedKeys ? [SHARED_KEYS_WARNING] : []),
  ].join('\n');
};
