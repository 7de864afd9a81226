/** Implements the commands that create, list and revoke the keys of holders. */
import { existsSync } from 'node:fs';
import { listRetirableNodes } from '../../../../machines/cluster/commands/roster.ts';
import type { Holder } from '../../../../protocol/cluster/key-records.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import { Keyring } from '../../../keys/authentication/keyring.ts';
import { listDamagedRecords } from '../../../keys/damaged-records.ts';
import { assertKeyIsUsable, type KeyOptions, loadOptionalKeyring } from '../../../keys/keyring.ts';
import { loadStoredRecords, persistRegistry, recordFolder } from '../../../keys/registry-file.ts';
import { type Confirmation, computeConfirmation, listDistrictNodes } from './confirmation.ts';
import { assertValidName, labelOf, listValidHolders, resolveHolder } from './holder-names.ts';
import {
  ensureRoot,
  type GrantRequest,
  type IssuedKey,
  issueKeys,
  keyFileOf,
  readExistingFile,
  signSharedKeyRevocation,
} from './key-issuing.ts';
import {
  JOIN_TIMEOUT_MS,
  type KeySession,
  type SessionOptions,
  withKeySession,
} from './key-session.ts';
import { findMajorityLoss, type MajorityLoss } from './majority-loss.ts';
import {
  assertDecided,
  type Decision,
  planRevocation,
  type RevocationPlan,
  signRetirement,
} from './revocation.ts';

export interface AdministrationOptions extends SessionOptions {
  /** Uses only the records of the key file and of this computer. */
  readonly offline?: true;
}

const NO_STATE: State = { voters: [], members: [] };
/** How long a running voter has to respond. */
const VOTER_TIMEOUT_MS = 3_000;

/** Loads the key of a holder, with the records that this computer has stored. */
export const loadHolderKeyring = ({ name }: District, options: KeyOptions): Keyring => {
  const keyring = loadOptionalKeyring(name, options);
  if (!keyring?.holder) {
    throw new OperatorError(
      `${options.keyFile} is a shared key: pass the key of a holder, such as admin.key. ` +
        'greenwave key migrate creates the first one for a running district',
    );
  }
  return keyring;
};

export const assertAdministrator = ({ holder }: Keyring, action: string): void => {
  if (holder?.role === 'administrator' || holder?.role === 'root') return;
  throw new OperatorError(
    `only an administrator may ${action}, and ${holder?.name} is a ${holder?.role}: ` +
      "pass an administrator's key with --key-file",
  );
};

/** Creates the root and the first administrator of a new district. */
export const initialiseKeys = async (
  { name }: District,
  administrator: string,
  folder: string,
): Promise<IssuedKey[]> => {
  assertValidName(administrator);
  const file = keyFileOf(folder, administrator);
  if (readExistingFile(file, name) && !existsSync(keyFileOf(folder, 'root'))) {
    throw new OperatorError(
      `${name} already has keys, among them ${file}, and nothing was changed: add holders with ` +
        'greenwave key add. Only for a new root, which no cabinet knows, choose another --out',
    );
  }
  const { content, ...root } = ensureRoot(name, folder, (pair) => [signSharedKeyRevocation(pair)]);
  const keyring = new Keyring(name, content);
  loadStoredRecords(keyring);
  const keys = issueKeys(keyring, [{ name: administrator, role: 'administrator' }], folder);
  await storeRecords(keyring);
  return [root, ...keys];
};

/** Stores the records on this computer. Resolves to false if that has failed. */
const storeRecords = async (keyring: Keyring): Promise<boolean> => {
  await persistRegistry(keyring)();
  return keyring.records.status.stored === keyring.registry.digest;
};

/** Runs `action` once the records are current. It gets no session if the district did not respond. */
const withRecords = async <T>(
  district: District,
  keyring: Keyring,
  options: AdministrationOptions,
  action: (session: KeySession | undefined) => Promise<T>,
): Promise<T> => {
  if (options.offline) return action(undefined);
  return withKeySession(district, keyring, options, async (session) =>
    action((await session.synchronise()) ? session : undefined),
  );
};

export interface Addition {
  readonly keys: readonly IssuedKey[];
  /** With `isAllBoards`, the boards that already have a key, whose file is elsewhere. */
  readonly skipped: readonly Holder[];
  /** True if this computer has stored the grants. */
  readonly isStored: boolean;
  /** True if a node has stored the grants. */
  readonly isDelivered: boolean;
}

export const addHolders = (
  district: District,
  wanted: readonly GrantRequest[] | 'all boards',
  options: AdministrationOptions & { readonly out: string },
): Promise<Addition> => {
  const keyring = loadHolderKeyring(district, options);
  assertAdministrator(keyring, 'add keys');
  return withRecords(district, keyring, options, async (session) => {
    assertKeyIsUsable(keyring);
    const nodes = [...new Set(district.intersections.flatMap(nodesOf))];
    const skipped = listValidHolders(keyring.registry).filter(
      ({ role, name }) => wanted === 'all boards' && role === 'board' && nodes.includes(name),
    );
    const requests =
      wanted === 'all boards'
        ? nodes
            .filter((node) => !skipped.some(({ name }) => name === node))
            .map((name): GrantRequest => ({ name, role: 'board' }))
        : wanted;
    const keys = issueKeys(keyring, requests, options.out);
    const isStored = await storeRecords(keyring);
    return { keys, skipped, isStored, isDelivered: (await session?.synchronise()) === true };
  });
};

export interface Listing {
  readonly holders: readonly Holder[];
  readonly acceptsSharedKeys: boolean;
  /** The files on this computer whose records are damaged, and so may be missing from the list. */
  readonly damagedRecords: readonly string[];
  /** Undefined if the district did not respond. */
  readonly confirmation: Confirmation | undefined;
}

export const listHolders = (
  district: District,
  options: AdministrationOptions,
): Promise<Listing> => {
  const keyring = loadHolderKeyring(district, options);
  const { registry } = keyring;
  return withRecords(district, keyring, options, async (session) => {
    const confirmation = await session?.confirm();
    // The records that the district has supplied repair their files.
    if (session) await storeRecords(keyring);
    return {
      confirmation,
      holders: registry.holders,
      acceptsSharedKeys: !registry.isSharedKeyDisabled,
      damagedRecords: listDamagedRecords(keyring),
    };
  });
};

export interface Revocation extends RevocationPlan {
  /** False if the district had no leader, so that the key's commands could not be listed. */
  readonly hasState: boolean;
  /** Set if the district has no majority without the board. */
  readonly majorityLoss: MajorityLoss | undefined;
  /** True if the revocation tells a board that the district has retired it. */
  readonly isRetirement: boolean;
  /** For an administrator: the nodes for which no valid key is known afterwards. */
  readonly nodesWithoutKey: readonly string[];
  readonly acceptsSharedKeys: boolean;
  /** Undefined for a dry run. */
  readonly confirmation: Confirmation | undefined;
}

/** Gives the voters time to respond before it reports a loss. */
const checkMajority = async (session: KeySession, holder: Holder, { voters }: State) => {
  if (holder.role !== 'board' || holder.isRevoked) return undefined;
  const find = () => findMajorityLoss(holder, voters, session.runningNodes);
  await session.waitUntil(() => find() === undefined, VOTER_TIMEOUT_MS);
  return find();
};

/**
 * True if a revocation completes a retirement that was pending or interrupted. Of several keys of a
 * node, one may belong to a replacement that has not joined yet.
 */
const isOnlyKeyOfRetiredNode = ({ registry }: Keyring, { role, name }: Holder, state: State) =>
  role === 'board' &&
  isNodeRetired(state, name) &&
  registry.holders.filter((one) => one.role === role && one.name === name).length === 1;

export const revokeHolder = (
  district: District,
  name: string,
  options: AdministrationOptions & Decision & { readonly dryRun?: true },
): Promise<Revocation> => {
  const keyring = loadHolderKeyring(district, options);
  const { registry } = keyring;
  assertAdministrator(keyring, 'revoke keys');
  assertKeyIsUsable(keyring);

  const revoke = async (session?: KeySession): Promise<Revocation> => {
    const state = await session?.fetchState();
    assertKeyIsUsable(keyring);
    const holder = resolveHolder(registry, name);
    const isAdministrator = holder.role === 'administrator';
    if (isAdministrator && !session) {
      throw new OperatorError(
        'an administrator cannot be revoked offline, because that would void the grants that this ' +
          'computer does not know: run the command on the network of the district',
      );
    }
    if (options.keepAll && !state && !holder.isRevoked) {
      throw new OperatorError(
        `without a leader, the commands of ${holder.name} cannot be kept, so nothing was changed: ` +
          'repeat this when the district has one, or omit --keep-all to void them now',
      );
    }
    const plan = planRevocation(keyring, holder, state, options);
    if (!options.dryRun) assertDecided(plan, options);
    const isRetirement = state !== undefined && isOnlyKeyOfRetiredNode(keyring, holder, state);
    const record = isRetirement ? signRetirement(keyring, holder) : plan.record;
    const nodes = listDistrictNodes(district, state ?? NO_STATE);
    const hasKey = (node: string) =>
      registry.holders.some(({ role, name }) => role === 'board' && name === node);
    const result = {
      ...plan,
      record,
      isRetirement,
      majorityLoss: session && state && (await checkMajority(session, holder, state)),
      hasState: state !== undefined,
      nodesWithoutKey: isAdministrator ? nodes.filter((node) => !hasKey(node)) : [],
      acceptsSharedKeys: !registry.isSharedKeyDisabled,
    };
    if (options.dryRun) return { ...result, confirmation: undefined };
    if (record !== undefined) addRecord(keyring, record);
    const confirmation = await session?.confirm();
    if (!(await storeRecords(keyring)) && !session) {
      throw new OperatorError(
        `the revocation cannot be stored in ${recordFolder(keyring)}, so nothing was changed: ` +
          'set XDG_STATE_HOME to a writable directory',
      );
    }
    return { ...result, confirmation: confirmation ?? computeConfirmation(registry, nodes, []) };
  };

  if (options.offline) return revoke();
  return withKeySession(district, keyring, options, async (session) => {
    if (await session.synchronise(JOIN_TIMEOUT_MS)) return revoke(session);
    throw session.unreachableError('If the district is not running, add --offline.');
  });
};

export const addRecord = ({ registry }: Keyring, record: string): void => {
  registry.add([record]);
  if (registry.records.some(({ text }) => text === record)) return;
  throw new OperatorError('the district has too many key records, and nothing was changed');
};

/** True if a node is retired, and has not joined again. */
const isNodeRetired = (state: State, id: string): boolean =>
  state.retired?.some(({ node }) => node === id) === true &&
  !listRetirableNodes(state).includes(id);

/** Returns the labels of the valid keys of such nodes. */
export const listRetiredKeys = ({ registry }: Keyring, state: State): string[] =>
  listValidHolders(registry)
    .filter(({ role, name }) => role === 'board' && isNodeRetired(state, name))
    .map(labelOf);

export interface RetiredKeys extends Confirmation {
  /** The labels of the revoked keys. */
  readonly revoked: readonly string[];
  /** The labels of the retired nodes' keys that are still valid. */
  readonly valid: readonly string[];
  readonly acceptsSharedKeys: boolean;
}

/**
 * Revokes the keys of `nodes`, which are some of the `retired` ones, and signs their retirement. That
 * includes keys that were revoked before. A shared key signs nothing.
 */
export const revokeBoards = async (
  session: KeySession,
  { nodes, retired }: Record<'nodes' | 'retired', readonly string[]>,
): Promise<RetiredKeys> => {
  const { keyring } = session;
  const { registry } = keyring;
  const listKeys = (names: readonly string[]) =>
    registry.holders.filter(({ role, name }) => role === 'board' && names.includes(name));
  await session.synchronise();
  const boards = keyring.holder ? listKeys(nodes) : [];
  for (const board of boards) {
    const record = signRetirement(keyring, board);
    if (record !== undefined) addRecord(keyring, record);
  }
  const confirmation =
    boards.length > 0 ? await session.confirm() : { confirmed: [], unconfirmed: [] };
  const listValid = (holders: Holder[]) => holders.filter((one) => !one.isRevoked).map(labelOf);
  await storeRecords(keyring);
  return {
    revoked: listValid(boards),
    valid: listValid(listKeys(retired)),
    acceptsSharedKeys: !registry.isSharedKeyDisabled,
    ...confirmation,
  };
};
