/**
 * The replica of a district's node: `machines/cluster/consensus/replica.ts` with the district's state
 * machine. As a leader, it also takes over the state of another cluster.
 */
import { assertEvent, assign } from 'xstate';
import type { Only } from '../../../protocol/cluster/event.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import { createReplicaMachine } from '../../cluster/consensus/replica.ts';
import {
  type Events as ClusterEvents,
  type ReplicaInput as ClusterInput,
  replicaAction,
} from '../../cluster/consensus/replica-setup.ts';
import { retype } from '../../cluster/machine-types.ts';
import { receivePart } from '../merge/transfer/incoming-transfer.ts';
import { districtStateMachine, type Replica } from '../state-machine.ts';

export interface ReplicaInput extends ClusterInput {
  readonly stored: StoredLog;
  /** The plans that a proposed timetable may name. If absent, it may name any plan. */
  readonly planIds?: readonly string[];
}

export type Events = Only<BusEvent, ClusterEvents['type'] | 'merge.part' | 'enrolment.replanned'>;

/** Raft log replication with snapshots, for the commands of a district. */
export const replicaMachine = retype(
  createReplicaMachine(districtStateMachine, {
    context: ({ planIds }: ReplicaInput) => ({ ...(planIds && { planIds }) }),
    on: {
      'enrolment.replanned': {
        description: 'Updates the plans that a timetable may name.',
        actions: 'replacePlanIds',
      },
    },
    onLeader: {
      'merge.part': {
        description: 'Appends what is new in a part of a state transfer.',
        actions: 'receiveTransfer',
      },
    },
    actions: {
      replacePlanIds: assign<Replica, Events, undefined, Events, never>(({ event }) => {
        assertEvent(event, 'enrolment.replanned');
        return { planIds: event.plans.map(({ id }) => id) };
      }),
      receiveTransfer: replicaAction((replica: Replica, event: Events) => {
        assertEvent(event, 'merge.part');
        return receivePart(replica, event);
      }),
    },
  }),
  {} as { context: Replica; events: Events; input: ReplicaInput; emitted: Emitted },
);
