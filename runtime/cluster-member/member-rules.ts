/**
 * Applies the rules of an application's members to one incarnation. They do what an operator does in
 * a district: retire those that leave, make room on the roster, replace a useless store, and read
 * the alarms.
 */
import type { AnyActorRef } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import { VACANT } from '../../protocol/cluster/roster.ts';
import type { RetirementRules } from '../departure/retirement-requests.ts';
import { createRequestListener } from '../departure/retirement-requests.ts';
import type { IncarnationIo } from '../host/node-host.ts';
import type { FaultWatch } from './fault-watch.ts';
import { watchForRejoin } from './rejoin-watch.ts';
import { createEvictionListener } from './roster-eviction.ts';

const REJOIN_WARNINGS = {
  retired: 'was retired, and joins again with a new store',
  abandoned: 'starts again with a new store, because its cluster can elect no leader any more',
};
const CONFLICT_ADVICE =
  'Its state is kept. Stop all members, decide which state to keep, and start the members ' +
  'that have the other one with empty directories';
const LOSS_ADVICE =
  'Its store is kept. To give up those entries and continue with the state of the others, start ' +
  'this member with an empty directory';
/** The leader only takes the vote of a dead member, which may return with its store. */
const MEMBER_RETIREMENTS: RetirementRules = {
  stateMachine: memberStateMachine,
  retiresDeadVoters: false,
  buildCommand: (_, nodes) => ({
    kind: 'district.dismiss',
    node: VACANT,
    retire: { nodes, intersections: [] },
  }),
};
const OWNER = 'rejoin';

interface Options extends Pick<IncarnationIo, 'store' | 'restart'> {
  readonly supervisor: AnyActorRef;
  readonly clock: Clock;
  readonly faults: FaultWatch;
  /** A member that is leaving is retired on purpose, and does not join again. */
  readonly isLeaving: () => boolean;
  /** The member of a replicated actor stops where another would give up its cluster. */
  readonly isReplicated: boolean;
  readonly warn: (message: string) => void;
  readonly fail: (reason: string) => void;
}

export const applyMemberRules = (node: MemberNode, options: Options): void => {
  const { store, restart, supervisor, clock, faults, isLeaving, warn, fail } = options;
  const onEnded = (stop: () => void) => supervisor.subscribe({ complete: stop, error: stop });
  onEnded(faults.attach(node));
  node.watch(createRequestListener(node, clock, MEMBER_RETIREMENTS));
  node.watch(createEvictionListener(node, clock));
  node.watch((event) => {
    if (event.type === 'enrolment.refused') fail(`${node.id} was refused: ${event.reason}`);
    if (event.type === 'merge.yielded' && !store.isVolatile)
      warn(
        `${node.id} leaves its stored cluster, and joins ${event.group}, whose terms are unrelated`,
      );
    // Deferred until the bus is idle.
    if (event.type === 'storage.written' && event.owner === OWNER)
      clock.setTimeout(restart.onConfigurationChanged, 0);
  });
  if (options.isReplicated) {
    node.watch((event) => {
      if (event.type === 'merge.blocked')
        fail(`${node.id} has met a second cluster of its name, ${event.group}. ${CONFLICT_ADVICE}`);
      if (event.type === 'replica.diverged')
        fail(
          `the log has forked: the leader lacks entries that ${node.id} knows to be committed, as ` +
            `after a store was restored from a backup. ${LOSS_ADVICE}`,
        );
      if (event.type === 'replica.forked')
        fail(`the log of ${node.id} has forked, as after a restored backup. ${CONFLICT_ADVICE}`);
    });
    return;
  }
  // A substitute cannot be erased, and its repair restarts the member.
  if (store.isSubstitute) return;
  const stopWatching = watchForRejoin(node, clock, (cause) => {
    if (isLeaving()) return;
    warn(`${node.id} ${REJOIN_WARNINGS[cause]}`);
    // Unlike the store itself, its actor ignores the writes that follow a reset.
    supervisor.system
      .get('storage')
      ?.send({ type: 'storage.reset', owner: OWNER, ticket: 1, puts: [] });
  });
  onEnded(stopWatching);
};
