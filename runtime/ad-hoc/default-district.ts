/**
 * Selects the district of a command that was given no file: the bundled district, unless only ad hoc
 * nodes are running.
 */
import { cabinetSocket, isListening } from '../../cabinet/host/address.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { readDistrict, shippedDistrict } from '../files/district-file.ts';
import { OperatorError } from '../files/operator-error.ts';
import { isHolderFile } from '../keys/holders/holder-file.ts';
import { readAnyKeyFile } from '../keys/key-file.ts';
import type { KeyOptions } from '../keys/keyring.ts';
import { multicastAdvice } from '../multicast-advice.ts';
import type { NetworkOptions } from '../network-options.ts';
import { type Probe, probeDistrict } from '../operator/district-probe.ts';
import { AD_HOC_IDS, createAdHocDistrict } from './district.ts';

/** How long each district has to respond. */
const PROBE_MS = 1_000;
/** Extra time if its lamp drivers run on this host, because its nodes may be starting or busy. */
const LOCAL_PROBE_MS = 5_000;
/** How long a viewer waits for the first node of either district. */
const SEARCH_MS = 15_000;

interface SelectionOptions extends KeyOptions, NetworkOptions {
  /** Ad hoc nodes have no NATS gateway. */
  readonly nats?: unknown;
  /** True if the command uses the lamp drivers on this host, and no network. */
  readonly local?: true;
}

const hasNodes = ({ nodes }: Probe) => nodes.length > 0;

const listLocalNodes = async (district: District): Promise<string[]> => {
  const { intersections } = district;
  const isRunning = await Promise.all(
    intersections.map(({ id }) => isListening(cabinetSocket(district, id))),
  );
  return intersections.filter((_, index) => isRunning[index]).flatMap(nodesOf);
};

const probe = async (district: District, options: SelectionOptions): Promise<Probe> => {
  const first = await probeDistrict(district, { ...options, forMs: PROBE_MS }, hasNodes);
  const isSilent = !hasNodes(first) && first.rejections.length === 0;
  if (!isSilent || (await listLocalNodes(district)).length === 0) return first;
  return probeDistrict(district, { ...options, forMs: LOCAL_PROBE_MS }, hasNodes);
};

/** Returns the district of a holder's key. A shared key names none. */
const readDistrictName = ({ keyFile }: KeyOptions): string | undefined => {
  const content = keyFile === undefined ? undefined : readAnyKeyFile(keyFile);
  return isHolderFile(content) ? content.district : undefined;
};

const isAdHocName = (name: string | undefined) => name === createAdHocDistrict().name;

/** Returns the district whose nodes respond, or undefined if both are silent. */
const findDistrict = async (
  bundled: District,
  options: SelectionOptions,
): Promise<District | undefined> => {
  const name = readDistrictName(options);
  const first = isAdHocName(name) ? undefined : await probe(bundled, options);
  if (first && (hasNodes(first) || name !== undefined)) return bundled;
  const second = await probe(createAdHocDistrict(AD_HOC_IDS), options);
  if (hasNodes(second)) return createAdHocDistrict(second.nodes.map(({ node }) => node));
  // With a missing or wrong key, the command then explains what to do.
  if (first && first.rejections.length > 0) return bundled;
  return !first || second.rejections.length > 0 ? createAdHocDistrict() : undefined;
};

/** Reads `file`, or selects the district by the key alone, without looking for nodes. */
export const selectDistrictOfKey = (
  file: string | undefined,
  options: KeyOptions,
  adHocNodes: readonly string[] = [],
): District =>
  file === undefined && isAdHocName(readDistrictName(options))
    ? createAdHocDistrict(adHocNodes)
    : readDistrict(file ?? shippedDistrict);

/** Reads `file`, or looks for a running district if there is none. */
export const selectDistrict = async (
  file: string | undefined,
  options: SelectionOptions,
): Promise<District> => {
  if (file !== undefined) return readDistrict(file);
  const bundled = readDistrict(shippedDistrict);
  if (options.nats !== undefined) return bundled;
  if (options.local) {
    if ((await listLocalNodes(bundled)).length > 0) return bundled;
    const nodes = await listLocalNodes(createAdHocDistrict(AD_HOC_IDS));
    return nodes.length > 0 ? createAdHocDistrict(nodes) : bundled;
  }
  return (await findDistrict(bundled, options)) ?? bundled;
};

/**
 * Like `selectDistrict`, for a viewer, which may be started before the nodes.
 *
 * @param onWaiting Called once if no node responds at first.
 * @throws `OperatorError` if no node responds in time.
 */
export const waitForDistrict = async (
  file: string | undefined,
  options: SelectionOptions,
  onWaiting: () => void,
): Promise<District> => {
  if (file !== undefined) return readDistrict(file);
  const bundled = readDistrict(shippedDistrict);
  const endMs = performance.now() + SEARCH_MS;
  let found = await findDistrict(bundled, options);
  if (!found) onWaiting();
  while (!found && performance.now() < endMs) found = await findDistrict(bundled, options);
  if (found) return found;
  throw new OperatorError(
    `no ad hoc node and no node of the district ${bundled.name} was found within ${SEARCH_MS / 1000} s. ` +
      'Start one with "greenwave node", or name the file of your district. ' +
      multicastAdvice(options.interface, bundled.discovery, options.peers),
  );
};
