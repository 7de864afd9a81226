/**
 * Selects the district of a command that was given no file: the bundled district, unless only ad hoc
 * nodes are running. A key or an intersection of the bundled district rules the ad hoc nodes out,
 * so that a command for a stopped district never goes to another cluster.
 */
import { cabinetSocket, isListening } from '../../../cabinet/host/address.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { isHolderFile } from '../../keys/holders/holder-file.ts';
import { readAnyKeyFile } from '../../keys/key-file.ts';
import type { KeyOptions } from '../../keys/keyring.ts';
import { multicastAdvice } from '../../multicast-advice.ts';
import type { NetworkOptions } from '../../network-options.ts';
import { readDistrict, shippedDistrict } from '../files/district-file.ts';
import { type Probe, probeDistrict } from '../operator/district-probe.ts';
import { AD_HOC_IDS, createAdHocDistrict, isAdHoc } from './district.ts';

/** How long each district has to respond at first. */
const PROBE_MS = 1_000;
/** How long it has on later attempts, which is enough for a narrow link. */
const RETRY_PROBE_MS = 3_000;
/** Extra time if its lamp drivers run on this host, because its nodes may be starting or busy. */
const LOCAL_PROBE_MS = 5_000;
/** How long a command waits for the first node of either district. */
const SEARCH_MS = 15_000;

/**
 * - `wait`: asks on the network until a node responds, and fails after `SEARCH_MS`.
 * - `once`: asks on the network once, for a command that reports silence itself.
 * - `host`: looks only for lamp drivers on this host, for a command that also works without nodes.
 */
export type Search = 'wait' | 'once' | 'host';

export interface SelectionOptions extends KeyOptions, NetworkOptions {
  /** Ad hoc nodes have no NATS gateway. */
  readonly nats?: unknown;
}

interface Request {
  readonly search: Search;
  /** The intersections that the command line names. */
  readonly intersections: readonly string[];
  /** Receives a notice if no node responds at first, and whenever another district is heard. */
  readonly onWaiting: (notice: string) => void;
}

interface Finding {
  /** Absent if all candidates are silent. */
  readonly district?: District;
  readonly otherDistricts: readonly string[];
}

const hasNodes = ({ nodes }: Probe) => nodes.length > 0;

/** Ad hoc nodes are described one by one, because a command expects an answer from each. */
const narrowTo = (district: District, nodes: readonly string[]): District =>
  isAdHoc(district) ? createAdHocDistrict(nodes) : district;

const listLocalNodes = async (district: District): Promise<string[]> => {
  const { intersections } = district;
  const isRunning = await Promise.all(
    intersections.map(({ id }) => isListening(cabinetSocket(district, id))),
  );
  return intersections.filter((_, index) => isRunning[index]).flatMap(nodesOf);
};

const findOnHost = async (candidates: readonly District[]): Promise<District | undefined> => {
  for (const district of candidates) {
    const nodes = await listLocalNodes(district);
    if (nodes.length > 0) return narrowTo(district, nodes);
  }
  return undefined;
};

const probe = async (district: District, options: SelectionOptions, forMs: number) => {
  const first = await probeDistrict(district, { ...options, forMs }, hasNodes);
  const isSilent = !hasNodes(first) && first.rejections.length === 0;
  if (!isSilent || (await listLocalNodes(district)).length === 0) return first;
  return probeDistrict(district, { ...options, forMs: LOCAL_PROBE_MS }, hasNodes);
};

const findOnNetwork = async (
  candidates: readonly District[],
  options: SelectionOptions,
  forMs: number,
): Promise<Finding> => {
  const otherDistricts: string[] = [];
  let rejected: District | undefined;
  for (const district of candidates) {
    const found = await probe(district, options, forMs);
    const nodes = found.nodes.map(({ node }) => node);
    if (nodes.length > 0) return { district: narrowTo(district, nodes), otherDistricts };
    // With a missing or wrong key, the command then explains what to do.
    if (found.rejections.length > 0) rejected ??= narrowTo(district, []);
    otherDistricts.push(...found.otherDistricts);
  }
  return { ...(rejected && { district: rejected }), otherDistricts };
};

const describeOtherDistricts = (names: readonly string[]): string =>
  `The district ${formatNames(names)} is heard here. If you mean that one, pass its district file`;

const describeSilence = (
  candidates: readonly District[],
  otherDistricts: readonly string[],
  { interface: address, peers = [] }: SelectionOptions,
): string => {
  const starters = candidates.map((one) => `\`greenwave ${isAdHoc(one) ? 'node' : 'up'}\``);
  const cause = `no district file was given, and no node of ${starters.join(' or ')} responded within ${SEARCH_MS / 1000} s`;
  if (otherDistricts.length > 0) return `${cause}. ${describeOtherDistricts(otherDistricts)}`;
  const [first] = candidates;
  const usesNetwork = !address.startsWith('127.') || peers.length > 0;
  const advice = usesNetwork && first ? ` ${multicastAdvice(address, first.discovery, peers)}` : '';
  return `${cause}. Start the nodes, or pass the file of your district.${advice}`;
};

const waitForNodes = async (
  candidates: readonly District[],
  options: SelectionOptions,
  onWaiting: Request['onWaiting'],
): Promise<District> => {
  const endMs = performance.now() + SEARCH_MS;
  const others = new Set<string>();
  for (let attempt = 0; performance.now() < endMs; attempt += 1) {
    const shareMs = (endMs - performance.now()) / candidates.length;
    const forMs = attempt === 0 ? PROBE_MS : Math.min(RETRY_PROBE_MS, shareMs);
    const { district, otherDistricts } = await findOnNetwork(candidates, options, forMs);
    if (district) return district;
    if (attempt === 0) onWaiting('Waiting for a node to start');
    const knownCount = others.size;
    for (const name of otherDistricts) others.add(name);
    if (others.size > knownCount) onWaiting(describeOtherDistricts([...others]));
  }
  throw new OperatorError(describeSilence(candidates, [...others], options));
};

/** Returns the district of a holder's key. A shared key names none. */
const readDistrictName = ({ keyFile }: KeyOptions): string | undefined => {
  const content = keyFile === undefined ? undefined : readAnyKeyFile(keyFile);
  return isHolderFile(content) ? content.district : undefined;
};

/**
 * Returns the bundled district or that of the ad hoc nodes.
 *
 * @throws `OperatorError` if the search is `wait`, and no node responds in time.
 */
export const findDefaultDistrict = async (
  options: SelectionOptions,
  { search, intersections, onWaiting }: Request,
): Promise<District> => {
  const bundled = readDistrict(shippedDistrict);
  const adHoc = createAdHocDistrict(AD_HOC_IDS);
  if (search !== 'host' && options.nats !== undefined) return bundled;
  const name = readDistrictName(options);
  // The log supplies the intersections that do not run on this host.
  if (name === adHoc.name) return narrowTo(adHoc, await listLocalNodes(adHoc));
  if (name !== undefined) return bundled;
  const isBundled = bundled.intersections.some(({ id }) => intersections.includes(id));
  const candidates = isBundled ? [bundled] : [bundled, adHoc];
  if (search === 'wait') return waitForNodes(candidates, options, onWaiting);
  if (search === 'host') return (await findOnHost(candidates)) ?? bundled;
  return (await findOnNetwork(candidates, options, PROBE_MS)).district ?? bundled;
};
