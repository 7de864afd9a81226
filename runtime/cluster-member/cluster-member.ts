/** Wraps a member of an application's cluster as actor logic, for a machine to invoke. */

import { type AnyEventObject, type CallbackActorLogic, createActor, fromCallback } from 'xstate';
import { realClock } from '../../actors/bus/clock.ts';
import { placeMember } from '../../actors/node/member-host.ts';
import type { ClusterRequest } from '../../protocol/cluster/application-events.ts';
import { inspectInternal } from './internal-inspection.ts';
import { type JoinClusterOptions, startMember } from './join-cluster.ts';
import { MemberExchange } from './member-exchange.ts';
import { memberRoleMachine } from './member-role.ts';
import { runMember } from './member-run.ts';

/** The input of {@link clusterMember}. */
export interface ClusterMemberInput extends Omit<JoinClusterOptions, 'cluster' | 'onEvent'> {
  /** The name of the application's own cluster. */
  readonly cluster: string;
}

/**
 * Actor logic that is a member of an application's cluster while it runs. It sends its parent each
 * `ClusterEvent`, and accepts each {@link ClusterRequest}.
 *
 * A failure is the event `cluster.failed`, not an error. Stopping the actor starts the departure,
 * and a new actor with the same id waits until that has ended.
 *
 * @example
 * ```ts
 * setup({ types: { events: {} as ClusterEvent }, actors: { clusterMember } }).createMachine({
 *   invoke: { src: 'clusterMember', input: { cluster: 'workers', id: 'w1' } },
 *   on: { 'cluster.leading': '.working', 'cluster.following': '.standby' },
 *   initial: 'standby',
 *   states: { standby: {}, working: {} },
 * });
 * ```
 */
export const clusterMember: CallbackActorLogic<
  ClusterRequest<AnyEventObject>,
  ClusterMemberInput
> = fromCallback(({ input: given, self, sendBack, receive }) => {
  const { options: input, host } = placeMember(self, given);
  const { cluster, id, inspect, onError = console.error } = input;
  const { clock = realClock } = host;
  const role = createActor(memberRoleMachine, { input: { id }, ...inspectInternal(inspect) });
  const isTakingOffice = () => role.getSnapshot().matches('elected');
  const exchange = new MemberExchange({ id, clock, sendBack, onError, isTakingOffice });
  role.on('*', (event) => exchange.report(event));
  receive((request) => exchange.handle(request));
  role.start();
  let isStopped = false;
  const onFailed = (reason: string) => {
    exchange.report({ type: 'cluster.failed', reason });
    onError(reason);
  };
  const onEvent: JoinClusterOptions['onEvent'] = (event) => isStopped || role.send(event);
  const start = () =>
    startMember({ ...input, onEvent, onCreated: (node) => exchange.attach(node) }, onFailed, host);
  const leave = runMember(JSON.stringify([cluster, id]), start, onFailed, clock);
  return () => {
    isStopped = true;
    exchange.close();
    role.send({ type: 'node.stopping' });
    role.stop();
    leave();
  };
});
