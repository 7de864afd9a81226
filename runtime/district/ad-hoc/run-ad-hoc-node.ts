/**
 * Runs an ad hoc node: chooses an id, starts an ordinary node with simulated lamps, and retires it
 * at the end. The lamp driver runs in the same process, so `kill -9` leaves nothing running.
 *
 * A member that turns out to be a duplicate loses its store, and perhaps a vote without which its
 * cluster can never elect a leader. It therefore returns as a cluster of its own. The ordinary merge
 * then takes it into a cluster that has a leader, or brings it the nodes of one that has none.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { realClock } from '../../../actors/bus/clock.ts';
import { cabinetSocket, isListening } from '../../../cabinet/host/address.ts';
import type {
  ClusterView,
  Departure,
} from '../../../machines/cluster/member-lifecycle/departure.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { readClusterView } from '../../departure/cluster-view.ts';
import { depart } from '../../departure/depart.ts';
import { createRequestListener } from '../../departure/retirement-requests.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { ExitReason } from '../../host/node-host.ts';
import { type KeyOptions, loadOptionalKeyring } from '../../keys/keyring.ts';
import type { NetworkOptions } from '../../network-options.ts';
import { checkStoreLocation } from '../../store/store-location.ts';
import { runNode } from '../host/run-node.ts';
import type { RunNodeOptions } from '../host/run-node-options.ts';
import { latchFolder } from '../io/disk-latch.ts';
import { runLamps } from '../lamp-driver/run-lamp-driver.ts';
import { probeDistrict } from '../operator/district-probe.ts';
import { AD_HOC_IDS, createAdHocDistrict, intersectionIdOf } from './district.ts';
import {
  bootstrapAlone,
  claimId,
  type IdClaim,
  readCluster,
  removeFolder,
  type Surroundings,
} from './id-claim.ts';
import { AD_HOC_RETIREMENTS } from './retirement-rules.ts';

/** How long to listen before choosing an id. With a key, the replay check comes first. */
const PROBE_MS = { plain: 400, authenticated: 1_000 };
const VIEW_INTERVAL_MS = 200;
/** Of the nodes that choose the same id, one keeps it, so each attempt makes progress. */
const ATTEMPTS_MAX = AD_HOC_IDS.length;

export interface AdHocOptions {
  readonly node: NetworkOptions &
    KeyOptions &
    Pick<RunNodeOptions, 'ttl' | 'tcpPort' | 'inspect' | 'hasContents'>;
  /** The node retires when this signal is aborted. */
  readonly signal: AbortSignal;
  readonly journal: (line: JournalLine) => void;
  readonly onClaimed: (claim: IdClaim) => void;
  readonly onView: (view: ClusterView) => void;
  /** Called when the node has stopped, before its lamps have ended their greens. */
  readonly onEnded: (ending: Ending) => void;
}

/** `removed`: the cluster retired the node while it was down or unreachable. */
export type Ending = ExitReason | { readonly why: Departure | 'removed' };

const surveySurroundings = async ({ node }: AdHocOptions): Promise<Surroundings> => {
  const district = createAdHocDistrict();
  const forMs = node.keyFile === undefined ? PROBE_MS.plain : PROBE_MS.authenticated;
  const { nodes, groups, rejections } = await probeDistrict(district, { ...node, forMs });
  if (nodes.length === 0 && rejections.length > 0) {
    throw new OperatorError(
      `the running ad hoc nodes cannot be joined; give each a --key-file of the same district. ${rejections[0]}`,
    );
  }
  const reserved = groups.flatMap(({ voters = [] }) => voters.map((voter) => voter.node));
  for (const id of AD_HOC_IDS) {
    // Such a driver belongs to a node on another interface, or is ending its greens.
    if (await isListening(cabinetSocket(district, intersectionIdOf(id)))) reserved.push(id);
  }
  return {
    clusters: groups.map(({ group }) => group),
    running: nodes.map((one) => one.node),
    reserved,
  };
};

const serve = async ({ id, data }: IdClaim, options: AdHocOptions): Promise<Ending> => {
  const { signal, journal, onView } = options;
  const { promise: ended, resolve: end } = Promise.withResolvers<Ending>();
  // This store only has to outlive its process, so any file system will do.
  const locationWarning = checkStoreLocation(data);
  const running = await runNode({
    ...options.node,
    district: createAdHocDistrict([id]),
    id,
    data,
    journal: (line) => {
      if (line.kind !== 'error' || line.message !== locationWarning) journal(line);
    },
    began: (node) => node.watch(createRequestListener(node, realClock, AD_HOC_RETIREMENTS)),
    ended: end,
  });
  const timer = setInterval(() => {
    if (signal.aborted) return;
    const view = readClusterView(districtStateMachine, running.currentNode.getSnapshot);
    if (view.isRemoved) end({ why: 'removed' });
    else onView(view);
  }, VIEW_INTERVAL_MS);
  const leave = () =>
    depart(
      districtStateMachine,
      () => running.currentNode,
      realClock,
      (why) => end({ why }),
    );
  if (signal.aborted) leave();
  signal.addEventListener('abort', leave);
  const ending = await ended;
  signal.removeEventListener('abort', leave);
  clearInterval(timer);
  await running.stop();
  return ending;
};

const startLamps = (id: string, folder: string, { journal }: AdHocOptions) => {
  const latch = join(folder, 'lamps', id);
  // Simulated lamps end with their process, and so do their faults.
  removeFolder(latch);
  return runLamps({
    district: createAdHocDistrict([id]),
    latch,
    shown: (shown) => journal({ ...shown, node: id, kind: 'lamps' }),
    report: ({ kind, message }) => {
      const common = { t: Date.now(), node: id };
      journal(
        kind === 'error' ? { ...common, kind, message } : { ...common, kind, reason: message },
      );
    },
  });
};

const rotateAtRandom = (ids: readonly string[]): string[] => {
  const first = randomInt(ids.length);
  return [...ids.slice(first), ...ids.slice(0, first)];
};

const mustRejoin = ({ why }: Ending) => why === 'duplicate' || why === 'removed';

/** Runs until the node has left or failed. Returns undefined if it was stopped without an id. */
export const runAdHocNode = async (options: AdHocOptions): Promise<Ending | undefined> => {
  const folder = join(latchFolder(createAdHocDistrict()), options.node.interface);
  const holder = loadOptionalKeyring(createAdHocDistrict().name, options.node)?.holder;
  const ownId = holder?.role === 'board' ? holder.name : undefined;
  let mayHaveLostVote = false;
  for (let attempt = 1; ; attempt += 1) {
    const surroundings = await surveySurroundings(options);
    if (options.signal.aborted) return undefined;
    // Hosts that have collided twice are in step with each other, and would do so again.
    const ids = attempt > 2 ? rotateAtRandom(AD_HOC_IDS) : AD_HOC_IDS;
    const claim = await claimId(folder, surroundings, ids, ownId);
    const lamps = await startLamps(claim.id, folder, options).catch(async (error: unknown) => {
      await claim.release();
      // A node on another interface of this host may have just chosen the same id.
      const socket = cabinetSocket(createAdHocDistrict(), intersectionIdOf(claim.id));
      if (claim.isResumed || attempt >= ATTEMPTS_MAX || !(await isListening(socket))) throw error;
    });
    if (!lamps) continue;
    try {
      options.onClaimed(claim);
      if (mayHaveLostVote && !claim.isResumed) await bootstrapAlone(claim);
      const ending = await serve(claim, options);
      mayHaveLostVote = ending.why === 'duplicate' && (await readCluster(claim.data)) !== undefined;
      // Even the last node keeps its store, because it may only be cut off from the others.
      if (ending.why === 'retired' || mustRejoin(ending)) removeFolder(claim.data);
      options.onEnded(ending);
      if (!mustRejoin(ending) || attempt >= ATTEMPTS_MAX) return ending;
    } finally {
      await Promise.all([lamps.end(), claim.release()]);
    }
  }
};
