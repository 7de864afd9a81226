/**
 * Reads the state of a replicated actor from one stopped member's store, and can found a new cluster
 * from it. Like etcd's `--force-new-cluster`, it keeps every entry of the log, because one store cannot
 * tell which were committed.
 *
 * The new cluster has the next generation, so a member that returns with an old store ends with an
 * error instead of voting.
 */
import { replayStoredLog } from '../../machines/cluster/consensus/stored-log.ts';
import { listActors } from '../../machines/cluster/member/actor-table.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import { createClusterName, parseClusterRank } from '../../protocol/cluster/cluster-name.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { MemberState } from '../../protocol/cluster/member-commands.ts';
import type { ActorState } from '../../protocol/cluster/replicated-actor.ts';
import type { Snapshot } from '../../protocol/cluster/stored-log.ts';
import { OperatorError } from '../files/operator-error.ts';
import { withStoppedStore } from '../store/stopped-store.ts';

export interface ActorRecovery {
  /** The id of the member, unless the log does not name its store. */
  readonly member: string | null;
  readonly cluster: string;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly voters: readonly string[];
  readonly revision: number;
  readonly state: unknown;
  /** The id of the new cluster, if one was founded. */
  readonly recovered?: { readonly cluster: string };
}

/** Returns the root, with its descendants if it has any. Their references stay in the stored form. */
const listState = ({ actors }: ActorState): unknown => {
  const [root, ...descendants] = listActors(actors).map(({ key, text }) => ({
    key,
    ...JSON.parse(text),
  }));
  return { ...root, ...(descendants.length > 0 && { descendants }) };
};

const buildFoundingStore = (stored: Stored, last: Snapshot<MemberState>, self: Voter) => {
  const generation = parseClusterRank(stored.group?.group ?? '').generation + 1;
  const group = createClusterName({ generation, founders: 1, ...self, round: last.index });
  const state = { voters: [self], members: [], actor: last.state.actor };
  const puts = [
    { key: 'group', value: { group, voters: [self] } },
    { key: 'vote', value: { term: Math.max(last.term, stored.vote.term), votedFor: null } },
    { key: 'base', value: { ...last, state } },
  ];
  return { group, puts };
};

/**
 * @param founds If true, the store is rewritten as that of a new cluster's only voter.
 * @throws `OperatorError` if the store cannot be read, or holds no replicated actor.
 */
export const recoverActor = (data: string, { founds = false } = {}): Promise<ActorRecovery> =>
  withStoppedStore(data, async ({ id, recovered: stored, reset }) => {
    const last: Snapshot<MemberState> = replayStoredLog(
      memberStateMachine as StateMachine,
      stored.log,
      stored.group?.voters,
    );
    const { actor, voters, members } = last.state;
    if (!actor)
      throw new OperatorError(
        `${data} holds no state of a replicated actor; use another member's store, or for a district's node, give the district file and the node`,
      );
    const node = [...members, ...voters].find(({ store }) => store === id)?.node;
    const summary: ActorRecovery = {
      member: node ?? null,
      cluster: stored.group?.group ?? '',
      lastTerm: last.term,
      lastIndex: last.index,
      voters: voters.map((voter) => voter.node),
      revision: actor.revision,
      state: actor.text === null ? listState(actor) : JSON.parse(actor.text),
    };
    if (!founds) return summary;
    if (node === undefined)
      throw new OperatorError(
        `${data} is the store of no member, because its process had not joined yet or was replaced; use another member's store`,
      );
    let cluster = '';
    await reset((store) => {
      const { group, puts } = buildFoundingStore(stored, last, { node, store });
      cluster = group;
      return puts;
    });
    return { ...summary, recovered: { cluster } };
  });
