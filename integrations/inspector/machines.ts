/** Every production machine by name: those of a node, and those of the gateways. */
import type { AnyStateMachine } from 'xstate';
import { incarnationsMachine } from '../../machines/incarnations.ts';
import { departureMachine } from '../../machines/member-lifecycle/departure.ts';
import { rejoinMachine } from '../../machines/member-lifecycle/rejoin.ts';
import { concerns, nodeMachine } from '../../machines/node.ts';
import { commandMachine } from '../../machines/operator/command.ts';
import { memberRoleMachine } from '../../runtime/cluster-member/member-role.ts';
import { corridorMachine } from '../nats/corridor/corridor.ts';
import { outboxMachine } from '../nats/outbox.ts';
import { steeringMachine } from '../ntcip/steering/steering.ts';
import { alarmMachine } from '../rsmp/session/alarm.ts';
import { sessionMachine } from '../rsmp/session/session.ts';

export const machinesByName: ReadonlyMap<string, AnyStateMachine> = new Map(
  [
    ...Object.values(concerns),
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
