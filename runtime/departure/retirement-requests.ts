/**
 * Retires ad hoc nodes at their own request. A node registers again with the feature `leaving`, and
 * the leader then proposes an ordinary retirement. Only the leaders of ad hoc nodes and of an
 * application's cluster do so: in a configured district, retiring remains the operator's decision.
 *
 * A node does not propose the retirement itself, because that needs the operator key, and because
 * nodes that leave together would each count on the others to stay.
 */

import type { Clock } from '../../actors/bus/clock.ts';
import type { ClusterNode } from '../../actors/node/cluster-node.ts';
import { readRosterView } from '../../actors/node/roster-view.ts';
import type { RosterView } from '../../machines/cluster/alarms/watcher.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Command, State, Voter } from '../../protocol/cluster/log-commands.ts';
import { isKind } from '../../protocol/cluster/log-commands.ts';
import { isRetired, isSameVoter, LEAVING } from '../../protocol/cluster/roster.ts';
import { readReplica } from './cluster-view.ts';

export interface Proposer extends Pick<ClusterNode, 'getSnapshot'> {
  propose(command: Command): unknown;
}

/** Does nothing unless the node is a member. The request can be lost, so repeat it. */
export const requestRetirement = (node: Proposer): void => {
  const replica = readReplica(node.getSnapshot);
  const self = replica?.state.members.find((member) =>
    isSameVoter(member, { node: replica.id, store: replica.store }),
  );
  if (!self) return;
  const features = [...new Set([...(self.features ?? []), LEAVING])];
  node.propose({ ...self, kind: 'district.admit', features });
};

export interface RetirementRules {
  readonly stateMachine: StateMachine;
  /** True if the dead voters go too when the others would have no majority. */
  readonly retiresDeadVoters: boolean;
  buildCommand(state: State, nodes: string[]): Command;
}

const decideRetirement = (
  { state, voters, liveStoreOf }: RosterView,
  leaver: Voter,
  { retiresDeadVoters, buildCommand }: RetirementRules,
): Command | undefined => {
  const isLive = ({ node, store }: Voter) => liveStoreOf(node) === store;
  const stays = (one: Voter) => !isSameVoter(one, leaver) && !isRetired(state, one);
  if (isRetired(state, leaver) || !state.members.filter(stays).some(isLive)) return undefined;
  const remaining = voters.filter(stays);
  const dead = retiresDeadVoters ? remaining.filter((voter) => !isLive(voter)) : [];
  // The dead voters go too if the others would have no majority, while a majority can still agree.
  const nodes = [leaver, ...(dead.length * 2 >= remaining.length ? dead : [])].map(
    ({ node }) => node,
  );
  return buildCommand(state, nodes);
};

/** Returns a listener for the node's events, which grants requests while the node is the leader. */
export const createRequestListener =
  (node: Proposer, clock: Pick<Clock, 'setTimeout'>, rules: RetirementRules) =>
  (event: Emitted): void => {
    if (event.type !== 'replica.committed') return;
    const { command, term } = event;
    if (!isKind(command, 'district.admit') || !command.features?.includes(LEAVING)) return;
    // Deferred until the bus is idle, so that each decision sees the previous one in the log.
    clock.setTimeout(() => {
      const replica = readReplica(node.getSnapshot);
      const roster = readRosterView(rules.stateMachine, node.getSnapshot);
      // A request of an earlier term may be replayed after its node has been started again.
      if (!roster || replica?.term !== term || replica.leader !== replica.id) return;
      const retirement = decideRetirement(roster, command, rules);
      if (retirement) node.propose(retirement);
    }, 0);
  };
