/**
 * The machines of a *member*: what every process of a cluster runs, whether or not it has signals.
 * An application's member runs only these, so this file must not import `signals/`. `node.ts` adds
 * the rest.
 */

import { VOLATILE_STORE } from '../protocol/cluster/roster.ts';
import { digestOf } from '../protocol/digest.ts';
import { NODE_FEATURES } from '../protocol/district/log/features.ts';
import { followsPlan } from '../protocol/district/queries.ts';
import { contractMachine } from './cluster/consensus/contract.ts';
import { electionMachine } from './cluster/consensus/election.ts';
import { electorateMachine } from './cluster/consensus/electorate.ts';
import { leaseMachine } from './cluster/consensus/lease.ts';
import { progressMachine } from './cluster/consensus/progress.ts';
import { replicaMachine } from './cluster/consensus/replica.ts';
import { findLastUnappliedIndex, replayLog } from './cluster/consensus/stored-log.ts';
import { timekeeperMachine } from './cluster/consensus/timekeeper.ts';
import { keysMachine } from './cluster/keys/keys.ts';
import { detectorMachine } from './cluster/membership/detector.ts';
import { genesisMachine } from './cluster/membership/genesis.ts';
import { membershipMachine } from './cluster/membership/membership.ts';
import { createDurableVoters, UNATTENDED_VOTERS } from './cluster/voter-policy.ts';
import { descriptionMachine } from './district/description/description.ts';
import { enrolmentMachine } from './district/description/enrolment.ts';
import { reloadMachine } from './district/description/reload.ts';
import { startupMachine } from './district/description/startup.ts';
import { DISTRICT_WAIT_MS } from './district/description/startup-setup.ts';
import {
  deriveStatus,
  hasLog,
  isUnusedStore,
  withholdsFile,
} from './district/description/startup-status.ts';
import { findOrdersAhead } from './district/merge/carried.ts';
import { mergeMachine } from './district/merge/merge.ts';
import { callsMachine } from './district/orders/calls.ts';
import { ordersMachine } from './district/orders/orders.ts';
import { recoverOrders } from './district/orders/stored-orders.ts';
import { findStoredEnd } from './district/replicated-state/log-replay.ts';
import { timebaseMachine } from './district/time-base/timebase.ts';

import {
  baseInput,
  intersectionInput,
  isApplicationMember,
  type NodeInput,
  storedStateInput,
} from './node-input.ts';
import { child, createSupervisor, type MachinesOf, machinesOf } from './supervisor.ts';

const isStoredMember = (input: NodeInput): boolean =>
  isApplicationMember(input) && !input.features?.includes(VOLATILE_STORE);

const statusOf = ({ stored, description, waitForDistrict = false }: NodeInput) =>
  deriveStatus({ stored, agreed: description?.agreed, waitForDistrict });
const hasUnusedStore = (node: NodeInput): boolean =>
  node.mayHaveRealLamps === true && isUnusedStore(node.stored, statusOf(node));
const listStoredRoster = ({ stored }: NodeInput) =>
  replayLog(stored.log).state.members.map(({ node, store }) => ({ node, store }));
const votingInput = (node: NodeInput) => ({
  ...baseInput(node),
  ...(isApplicationMember(node) && { voterPolicy: UNATTENDED_VOTERS }),
  ...(node.founders !== undefined && { voterPolicy: createDurableVoters(node.founders) }),
});

/** The child machines of a member with their inputs, in the order in which they receive each event. */
export const memberChildren = {
  contract: child(contractMachine, (node) => ({
    ...baseInput(node),
    filed: node.filed,
    isObserver: node.isObserver,
    agreed: node.stored.contract?.contract ?? null,
  })),
  membership: child(membershipMachine, (node) => ({
    id: node.id,
    incarnation: node.incarnation,
    outbids: node.outbids,
    store: node.store,
    district: node.district,
    contract: node.contract,
    filed: node.filed,
    agreed: node.stored.contract?.contract ?? null,
    versions: node.versions,
    features: node.features ?? NODE_FEATURES,
    isObserver: node.isObserver,
    ...(node.intersection && {
      intersection: { id: node.intersection.id, digest: digestOf(node.intersection) },
    }),
  })),
  genesis: child(genesisMachine, (node) => ({
    ...votingInput(node),
    district: node.district,
    expect: node.expect,
    ...(node.expectForMs !== undefined && { expectForMs: node.expectForMs }),
    // Like an observer, a node that waits for its district only joins an existing cluster.
    isObserver: node.isObserver || node.waitForDistrict === true || withholdsFile(statusOf(node)),
    stored: node.stored.group,
    ballot: node.stored.ballot,
  })),
  merge: child(mergeMachine, (node) => ({
    ...baseInput(node),
    ...(isApplicationMember(node) && { isApplicationMember: true }),
    ...(isStoredMember(node) && { isStoredMember: true }),
    ...(node.founders !== undefined && { neverMerges: true }),
    district: node.district,
    ...(node.intersection && !node.isObserver && { intersection: node.intersection.id }),
    status: statusOf(node),
    stored: node.stored,
  })),
  detector: child(detectorMachine, (node) => ({
    ...baseInput(node),
    ...(node.isObserver && { isObserver: true }),
  })),
  election: child(electionMachine, (node) => ({
    ...baseInput(node),
    stored: node.stored.vote,
    ...(node.stored.isCopy && { isCopy: true }),
  })),
  replica: child(replicaMachine, (node) => ({
    ...baseInput(node),
    incarnation: node.incarnation,
    stored: node.stored.log,
    ...(node.stored.commit && { storedCommit: node.stored.commit }),
    planIds: node.filedPlans.map(({ id }) => id),
    isObserver: node.isObserver,
    ...(node.omitsHistory && { omitsHistory: true }),
  })),
  progress: child(progressMachine, baseInput),
  lease: child(leaseMachine, baseInput),
  enrolment: child(enrolmentMachine, (node) => ({
    ...baseInput(node),
    intersection: node.agreed ?? node.intersection,
    status: statusOf(node),
    // Plans cover only this district, so links that cross its border are not written to the
    // log.
    links: node.links.filter((link) => !('district' in link)),
    features: node.features ?? NODE_FEATURES,
    isObserver: node.isObserver,
    pendingIndex: findLastUnappliedIndex(node.stored.log),
  })),
  electorate: child(electorateMachine, votingInput),
  timekeeper: child(timekeeperMachine, (node) => ({
    ...baseInput(node),
    incarnation: node.incarnation,
  })),
  timebase: child(timebaseMachine, (node) => ({
    ...storedStateInput(node),
    timing: node.contract.timing,
    followsPlan: followsPlan(node.intersection ?? {}),
  })),
  orders: child(ordersMachine, (node) => ({
    id: node.id,
    countdowns: node.stored.orders ?? {},
    intersection: node.intersection,
    ...(node.stored.added && { hasAdded: true }),
    ...(node.forcedMsMax !== undefined && { forcedMsMax: node.forcedMsMax }),
    stored:
      node.storedOrders ??
      findOrdersAhead(node.stored) ??
      recoverOrders(node.stored.log, node.intersection),
  })),
  calls: child(callsMachine, (node) => ({
    id: node.id,
    intersection: node.intersection?.id ?? null,
    isObserver: node.isObserver,
    storedEnd: findStoredEnd(node.stored.log),
  })),
  description: child(
    descriptionMachine,
    ({ id, store, incarnation, intersection, description, stored }) => ({
      id,
      store,
      incarnation,
      file: intersection,
      isRetired: stored.isRetired === true,
      ...description,
    }),
  ),
  startup: child(startupMachine, (node) => ({
    ...intersectionInput(node),
    district: node.district,
    store: node.store,
    incarnation: node.incarnation,
    peers: node.peers ?? [],
    hasStoredLog: hasLog(node.stored),
    countdowns: node.stored.orders ?? {},
    storedRoster: listStoredRoster(node),
    status: statusOf(node),
    hasUnverifiedOrder: node.hasUnverifiedOrder === true,
    districtWaitMs: node.districtWaitMs ?? DISTRICT_WAIT_MS,
    ...(hasUnusedStore(node) && { isUnused: true }),
  })),
  reload: child(reloadMachine, () => undefined),
  keys: child(keysMachine, ({ id, district, isObserver }) => ({ id, district, isObserver })),
};

export const memberMachines: MachinesOf<typeof memberChildren> = machinesOf(memberChildren);

/** The root machine of an application's member. */
export const memberMachine = createSupervisor(memberChildren);
