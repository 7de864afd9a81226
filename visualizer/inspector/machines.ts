/** Every production machine by name: those of a node, and those of the gateways. */
import type { AnyStateMachine } from 'xstate';
import { corridorMachine } from '../../gateways/city/corridor/corridor.ts';
import { outboxMachine } from '../../gateways/city/outbox.ts';
import { steeringMachine } from '../../gateways/ntcip/steering/steering.ts';
import { alarmMachine } from '../../gateways/rsmp/session/alarm.ts';
import { sessionMachine } from '../../gateways/rsmp/session/session.ts';
import { departureMachine } from '../../machines/cluster/member-lifecycle/departure.ts';
import { rejoinMachine } from '../../machines/cluster/member-lifecycle/rejoin.ts';
import { peerMachine } from '../../machines/cluster/membership/peer.ts';
import { commandMachine } from '../../machines/district/operator/command.ts';
import { incarnationsMachine } from '../../machines/incarnations.ts';
import { concerns, nodeMachine } from '../../machines/node.ts';
import { memberRoleMachine } from '../../runtime/cluster-member/member-role.ts';

export const machinesByName: ReadonlyMap<string, AnyStateMachine> = new Map(
  [
    ...Object.values(concerns),
    peerMachine,
    nodeMachine,
    incarnationsMachine,
    departureMachine,
    memberRoleMachine,
    rejoinMachine,
    commandMachine,
    corridorMachine,
    outboxMachine,
    steeringMachine,
    alarmMachine,
    sessionMachine,
  ].map((machine) => [machine.id, machine]),
);
