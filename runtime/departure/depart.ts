/** Connects `machines/cluster/member-lifecycle/departure.ts` to the successive nodes of a process. */
import { createActor } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import {
  type Departure,
  departureMachine,
} from '../../machines/cluster/member-lifecycle/departure.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import { readClusterView } from './cluster-view.ts';
import { type Proposer, requestRetirement } from './retirement-requests.ts';

const POLL_INTERVAL_MS = 200;

/** Retires the node that `current` returns, and calls `onDeparted` when it may stop. */
export const depart = (
  stateMachine: StateMachine,
  current: () => Proposer & { readonly id: string },
  clock: Clock,
  onDeparted: (how: Departure) => void,
): void => {
  const actor = createActor(departureMachine, { clock });
  actor.on('retirement.due', () => requestRetirement(current()));
  actor.on('departed', ({ how }) => onDeparted(how));
  const poll = () => {
    if (actor.getSnapshot().status !== 'active') return;
    const { id, getSnapshot } = current();
    actor.send({ type: 'cluster.polled', id, view: readClusterView(stateMachine, getSnapshot) });
    clock.setTimeout(poll, POLL_INTERVAL_MS);
  };
  actor.start();
  poll();
};
