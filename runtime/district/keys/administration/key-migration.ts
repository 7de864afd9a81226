/**
 * Moves a running district from shared keys to the keys of holders. Every node and gateway announces
 * a key pair that it has generated, so no private key travels. The operator key introduces a new
 * root, and the first administrator grants the announced keys.
 *
 * The only state of a migration is the two key files and the district's records. The files are
 * written before any record is sent, and signatures are deterministic, so every run converges.
 */
import { SHARED_KEY } from '../../../../protocol/cluster/key-records.ts';
import type { OperatorLimits } from '../../../../protocol/cluster/operator-limits.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import { Keyring } from '../../../keys/authentication/keyring.ts';
import type { KeyPair } from '../../../keys/holders/key-pair.ts';
import { signRecord } from '../../../keys/holders/signed-record.ts';
import { assertKeyIsUsable, loadOptionalKeyring } from '../../../keys/keyring.ts';
import { addRecord, assertAdministrator, loadHolderKeyring } from './administration.ts';
import type { Confirmation, Party } from './confirmation.ts';
import { assertValidName } from './holder-names.ts';
import { type Candidate, reviewAnnouncements } from './key-announcements.ts';
import {
  ensureRoot,
  type IssuedKey,
  issueKeys,
  keyFileOf,
  readExistingFile,
  requireKeyPair,
  signSharedKeyRevocation,
} from './key-issuing.ts';
import {
  JOIN_TIMEOUT_MS,
  type KeySession,
  type SessionOptions,
  withKeySession,
} from './key-session.ts';
import { type SignedCommandSummary, summariseCommands } from './revocation.ts';

/** How long to listen after the last node, for gateways and for second claims to a name. */
const LISTEN_MS = 1_500;

export interface MigrationOptions extends SessionOptions {
  readonly out: string;
  readonly administrator: string;
  /** The permissions that the operator states, by the name of the gateway. */
  readonly gateways: ReadonlyMap<string, OperatorLimits>;
  readonly dryRun?: true;
}

export interface Migration {
  readonly files: readonly IssuedKey[];
  readonly candidates: readonly Candidate[];
  /** The nodes that have announced no key. */
  readonly silent: readonly string[];
  /** Undefined for a dry run. */
  readonly confirmation: Confirmation | undefined;
}

/** The files of `key init` disable the shared keys at once, which would lock every node out. */
const assertIsForMigration = ({ registry }: Keyring, file: string): void => {
  if (!registry.isSharedKeyDisabled) return;
  throw new OperatorError(
    `${file} belongs to a district without shared keys: choose an empty directory with --out`,
  );
};

/** Loads the administrator of an earlier run. `root` is the root that the district already has. */
const loadAdministrator = (
  district: string,
  { out, administrator }: MigrationOptions,
  root: string | undefined,
): Keyring | undefined => {
  const file = keyFileOf(out, administrator);
  const content = readExistingFile(file, district);
  if (root !== undefined && content?.root !== root) {
    throw new OperatorError(
      `the migration of ${district} has already begun, and ${file} ` +
        `${content ? 'belongs to another root' : 'does not exist'}: ` +
        'pass the same --out and --administrator as in the first run',
    );
  }
  const keyring = content && new Keyring(district, content);
  if (keyring && keyring.holder?.role !== 'administrator')
    throw new OperatorError(`${file} is not the key of an administrator`);
  if (keyring) assertIsForMigration(keyring, file);
  return keyring;
};

const createAdministrator = (district: string, options: MigrationOptions): IssuedKey[] => {
  const { content, ...root } = ensureRoot(district, options.out, () => []);
  const keyring = new Keyring(district, content);
  assertIsForMigration(keyring, root.file);
  const request = { name: options.administrator, role: 'administrator' } as const;
  return [root, ...issueKeys(keyring, [request], options.out)];
};

/** Waits until every node has announced its key, or the time is over. */
const listen = async (session: KeySession): Promise<void> => {
  await session.waitUntil(() => listSilent(session).length < session.nodes.length, JOIN_TIMEOUT_MS);
  if (session.reports.length === 0) {
    throw session.unreachableError('Nodes respond only until the shared keys are disabled.');
  }
  await session.fetchState();
  await session.waitUntil(() => listSilent(session).length === 0);
  await session.waitUntil(() => false, LISTEN_MS);
};

const listSilent = ({ nodes, reports }: KeySession): string[] =>
  nodes.filter((node) => !reports.some(({ from }) => from === node));

const grantAnnounced = async (
  session: KeySession,
  operator: KeyPair,
  options: MigrationOptions,
): Promise<Migration> => {
  const { keyring, district } = session;
  const { registry } = keyring;
  await listen(session);
  const candidates = reviewAnnouncements(session, options);
  const unknown = [...options.gateways.keys()].find(
    (stated) => !candidates.some(({ role, name }) => role === 'gateway' && name === stated),
  );
  if (unknown !== undefined)
    throw new OperatorError(
      `no gateway has announced the name ${unknown}; --dry-run shows the names`,
    );
  const silent = listSilent(session);
  const knownRoot = registry.root ?? session.reports.find(({ root }) => root)?.root;
  const earlier = loadAdministrator(district.name, options, knownRoot);
  if (options.dryRun) return { files: [], candidates, silent, confirmation: undefined };

  const files = earlier ? [] : createAdministrator(district.name, options);
  const administrator = earlier ?? loadAdministrator(district.name, options, undefined);
  const root = administrator?.registry.root;
  if (!administrator || root === undefined) throw new Error('the new key file has disappeared');
  const pair = requireKeyPair(administrator);
  if (registry.find(pair.public)?.isRevoked) {
    throw new OperatorError(
      `the key of ${options.administrator} is revoked: name another with --administrator`,
    );
  }
  const grants = candidates.flatMap(({ verdict, role, name, key, limits }) => {
    if (verdict !== 'new') return [];
    const permissions = limits && {
      commands: [...limits.commands],
      ...(limits.intersections && { intersections: [...limits.intersections] }),
    };
    return signRecord({ kind: 'grant', key, name, role, ...permissions }, pair);
  });
  registry.add([
    signRecord({ kind: 'migration', root }, operator),
    ...administrator.registry.records.map(({ text }) => text),
    ...grants,
  ]);
  return { files, candidates, silent, confirmation: await session.confirm() };
};

export const migrateKeys = (district: District, options: MigrationOptions): Promise<Migration> => {
  assertValidName(options.administrator);
  const keyring = loadOptionalKeyring(district.name, options);
  const operator = keyring?.shared?.file.migrationKeyPair;
  if (!keyring || !operator) {
    throw new OperatorError(
      `${options.keyFile} cannot begin or continue a migration: pass the unrestricted operator key ` +
        'of the shared keys, usually NAME.operator.key',
    );
  }
  if (keyring.registry.isSharedKeyDisabled) {
    throw new OperatorError(
      `the shared keys of ${district.name} are already disabled: use greenwave key add`,
    );
  }
  return withKeySession(district, keyring, options, (session) =>
    grantAnnounced(session, operator, options),
  );
};

export interface Disabling {
  /** False if the shared keys were already disabled. */
  readonly isNew: boolean;
  readonly keptCommands: readonly SignedCommandSummary[];
  readonly confirmation: Confirmation;
}

const formatParty = ({ kind, name }: Party): string =>
  kind === 'driver' ? `the lamp driver of ${name}` : `${kind} ${name}`;

/**
 * The last step of a migration. Throws unless everybody has confirmed, because a process without a
 * grant is locked out afterwards.
 */
export const disableSharedKeys = (
  district: District,
  options: SessionOptions & { readonly without?: readonly string[] },
): Promise<Disabling> => {
  const keyring = loadHolderKeyring(district, options);
  assertAdministrator(keyring, 'disable the shared keys');
  assertKeyIsUsable(keyring);
  return withKeySession(district, keyring, options, async (session) => {
    if (!(await session.synchronise(JOIN_TIMEOUT_MS))) throw session.unreachableError();
    const state = await session.fetchState();
    if (keyring.registry.isSharedKeyDisabled)
      return { isNew: false, keptCommands: [], confirmation: await session.confirm() };
    if (!state) {
      throw new OperatorError(
        'the district has no leader, so the commands that must stay valid cannot be listed: ' +
          'start a majority of the voters',
      );
    }
    const listMissing = () =>
      session.confirmation.unconfirmed.filter(({ name }) => !options.without?.includes(name));
    if (!(await session.waitUntil(() => listMissing().length === 0))) {
      const missing = listMissing();
      const names = [...new Set(missing.map(({ name }) => name))];
      throw new OperatorError(
        `the shared keys stay enabled, because these have not confirmed the migration: ${missing.map(formatParty).join(', ')}. ` +
          'Start them, and repeat greenwave key migrate. ' +
          `To lock them out until they get a new key file, add --without ${names.join()}`,
      );
    }
    const keptCommands = summariseCommands((await session.fetchState()) ?? state, SHARED_KEY);
    const digests = [...new Set(keptCommands.map(({ digest }) => digest))];
    addRecord(keyring, signSharedKeyRevocation(requireKeyPair(keyring), digests));
    return { isNew: true, keptCommands, confirmation: await session.confirm() };
  });
};
