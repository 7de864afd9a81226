/** Wraps a member of an application's cluster as actor logic, for a machine to invoke. */
import { type CallbackActorLogic, createActor, type EventObject, fromCallback } from 'xstate';
import { placeMember } from '../../actors/node/member-host.ts';
import { type JoinClusterOptions, startMember } from './join-cluster.ts';
import { memberRoleMachine } from './member-role.ts';
import { runMember } from './member-run.ts';

/** The input of {@link clusterMember}. */
export interface ClusterMemberInput extends Omit<JoinClusterOptions, 'cluster' | 'onEvent'> {
  /** The name of the application's own cluster. */
  readonly cluster: string;
}

/**
 * Actor logic that is a member of an application's cluster while it runs, and sends its parent each
 * {@link ClusterEvent}. A failure is the event `cluster.failed`, not an error. Stopping the actor
 * starts the departure, and a new actor with the same id waits until that has ended.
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
export const clusterMember: CallbackActorLogic<EventObject, ClusterMemberInput> = fromCallback(
  ({ input: given, self, sendBack }) => {
    const { options: input, host } = placeMember(self, given);
    const { cluster, id, inspect, onError = console.error } = input;
    const key = JSON.stringify([cluster, id]);
    const role = createActor(memberRoleMachine, { input: { id }, ...(inspect && { inspect }) });
    role.on('*', sendBack);
    role.start();
    let isStopped = false;
    const onFailed = (reason: string) => {
      sendBack({ type: 'cluster.failed', reason });
      onError(reason);
    };
    const onEvent: JoinClusterOptions['onEvent'] = (event) => isStopped || role.send(event);
    const start = () => startMember({ ...input, onEvent }, onFailed, host);
    const leave = runMember(key, start, onFailed, host.clock);
    return () => {
      isStopped = true;
      role.send({ type: 'node.stopping' });
      role.stop();
      leave();
    };
  },
);
