/**
 * The machines of an application's *member*, which are those of the cluster with the member's state
 * machine and policies. `node.ts` lists those of a district's node.
 */

import { REQUIRED_FEATURES } from '../protocol/cluster/required-features.ts';
import { VOLATILE_STORE } from '../protocol/cluster/roster.ts';
import { contractMachine } from './cluster/consensus/contract.ts';
import { electionMachine } from './cluster/consensus/election.ts';
import { electorateMachine } from './cluster/consensus/electorate.ts';
import { leaseMachine } from './cluster/consensus/lease.ts';
import { progressMachine } from './cluster/consensus/progress.ts';
import { createReplicaMachine } from './cluster/consensus/replica.ts';
import { findLastUnappliedIndex, replayStoredLog } from './cluster/consensus/stored-log.ts';
import { timekeeperMachine } from './cluster/consensus/timekeeper.ts';
import { keysMachine } from './cluster/keys/keys.ts';
import { baseInput, type MemberInput } from './cluster/member/member-input.ts';
import { memberStateMachine } from './cluster/member/state-machine.ts';
import { detectorMachine } from './cluster/membership/detector.ts';
import { createEnrolmentMachine } from './cluster/membership/enrolment.ts';
import { genesisMachine } from './cluster/membership/genesis.ts';
import { membershipMachine } from './cluster/membership/membership.ts';
import { migrationMachine } from './cluster/merge/migration.ts';
import type { StateMachine } from './cluster/state-machine.ts';
import { createDurableVoters, UNATTENDED_VOTERS } from './cluster/voter-policy.ts';
import { child, createSupervisor, type MachinesOf, machinesOf } from './supervisor.ts';

/** With `founders`, the log is the only copy of a replicated actor's state. */
const selectPolicies = ({ founders }: MemberInput) =>
  founders === undefined
    ? { voterPolicy: UNATTENDED_VOTERS, neverMerges: false }
    : { voterPolicy: createDurableVoters(founders), neverMerges: true };

/** The machines that are the same in every cluster, with the inputs that every cluster gives them. */
export const clusterChildren = {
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
    features: node.features ?? REQUIRED_FEATURES,
    isObserver: node.isObserver,
  })),
  genesis: child(genesisMachine, (node) => ({
    ...baseInput(node),
    district: node.district,
    expect: node.expect,
    ...(node.expectForMs !== undefined && { expectForMs: node.expectForMs }),
    isObserver: node.isObserver,
    stored: node.stored.group,
    ballot: node.stored.ballot,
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
  progress: child(progressMachine, baseInput),
  lease: child(leaseMachine, baseInput),
  electorate: child(electorateMachine, baseInput),
  timekeeper: child(timekeeperMachine, (node) => ({
    ...baseInput(node),
    incarnation: node.incarnation,
  })),
  keys: child(keysMachine, ({ id, district, isObserver }) => ({ id, district, isObserver })),
};

export const replicaInput = (node: MemberInput) => ({
  ...baseInput(node),
  incarnation: node.incarnation,
  stored: node.stored.log,
  ...(node.stored.commit && { storedCommit: node.stored.commit }),
  isObserver: node.isObserver,
});

export const enrolmentInput = (node: MemberInput) => ({
  ...baseInput(node),
  features: node.features ?? REQUIRED_FEATURES,
  isObserver: node.isObserver,
  pendingIndex: findLastUnappliedIndex(node.stored.log),
});

/** Returns the child machines of a member with their inputs, in the order in which they receive each event. */
export const createMemberChildren = (stateMachine: StateMachine) => ({
  contract: clusterChildren.contract,
  membership: clusterChildren.membership,
  genesis: child(genesisMachine, (node) => ({
    ...clusterChildren.genesis.input(node),
    // A member that has lost its store only joins a cluster, because a new one would replace its state.
    isObserver: node.isObserver || (node.stored.loss !== undefined && !node.stored.group),
    voterPolicy: selectPolicies(node).voterPolicy,
  })),
  migration: child(migrationMachine, (node) => ({
    ...baseInput(node),
    district: node.district,
    neverMerges: selectPolicies(node).neverMerges,
    isStoredMember: !node.isObserver && !node.features?.includes(VOLATILE_STORE),
    stored: replayStoredLog(stateMachine, node.stored.log),
  })),
  detector: clusterChildren.detector,
  election: clusterChildren.election,
  replica: child(createReplicaMachine(stateMachine), replicaInput),
  progress: clusterChildren.progress,
  lease: clusterChildren.lease,
  enrolment: child(createEnrolmentMachine(), enrolmentInput),
  electorate: child(electorateMachine, (node) => ({
    ...baseInput(node),
    voterPolicy: selectPolicies(node).voterPolicy,
  })),
  timekeeper: clusterChildren.timekeeper,
  keys: clusterChildren.keys,
});

const memberChildren = createMemberChildren(memberStateMachine);

export const memberMachines: MachinesOf<typeof memberChildren> = machinesOf(memberChildren);

/** The root machine of an application's member. */
export const memberMachine = createSupervisor<MemberInput>(memberChildren);
