/**
 * Decides which member runs an application's machine while the members have different versions of it.
 * Elections ignore versions, because the member with the longest log may be the only one that can win.
 * A leader that must not run the machine therefore replicates the log, and transfers its leadership.
 *
 * Safety: the state moves to another version only if a majority of the voters has reported that it can
 * run that version. Whichever minority fails next, a member remains that can run the state.
 *
 * A member reports only if it differs from the state, so a cluster sends nothing between deploys. A
 * silent voter is taken for one that can run the state as it is. If that is wrong, it is elected in
 * vain, and transfers the leadership in turn.
 */
import type { VersionReport } from '../../../protocol/cluster/replicated-actor.ts';

export interface RolloutVoter {
  readonly node: string;
  readonly isLive: boolean;
  readonly report?: VersionReport | undefined;
}

export interface RolloutView {
  readonly leader: VersionReport & { readonly node: string };
  /** The versions that the state has had, ending with the current one. Empty before the first commit. */
  readonly versions: readonly string[];
  readonly voters: readonly RolloutVoter[];
}

/** Without `successors`, the leader only replicates until a suitable voter appears. */
export type RolloutDecision = 'run' | { readonly successors: readonly string[] };

export const decideRollout = ({ leader, versions, voters }: RolloutView): RolloutDecision => {
  const current = versions.at(-1);
  if (current === undefined) return 'run';
  const able = voters
    .filter(({ isLive }) => isLive)
    .map(({ node, report = { version: current, canRun: true } }) =>
      node === leader.node ? leader : { node, ...report },
    )
    .filter(({ canRun }) => canRun);
  const listAble = (version: string) => able.filter((one) => one.version === version);
  // A change of voters can give old members a majority again, which is no request for a rollback.
  const isEligible = (version: string) =>
    !versions.includes(version) || listAble(current).length === 0;
  const target =
    able.find(({ version }) => 2 * listAble(version).length > voters.length && isEligible(version))
      ?.version ?? current;
  if (leader.canRun && leader.version === target) return 'run';
  return { successors: listAble(target).map(({ node }) => node) };
};
