/** Every production machine by name: those of a node, and those of the gateways. */
import type { AnyStateMachine } from 'xstate';
import { corridorMachine } from '../../gateways/city/corridor/corridor.ts';
import { outboxMachine } from '../../gateways/city/outbox.ts';
import { steeringMachine } from '../../gateways/ntcip/steering/steering.ts';
import { alarmMachine } from '../../gateways/rsmp/session/alarm.ts';
import { sessionMachine } from '../../gateways/rsmp/session/session.ts';
import { nodeMachines } from '../../machines/node.ts';
import { otherMachines } from '../../machines/other-machines.ts';
import { memberRoleMachine } from '../../runtime/cluster-member/member-role.ts';

export const machinesByName: ReadonlyMap<string, AnyStateMachine> = new Map(
  [
    ...Object.values(nodeMachines),
    ...Object.values(otherMachines),
    memberRoleMachine,
    corridorMachine,
    outboxMachine,
    steeringMachine,
    alarmMachine,
    sessionMachine,
  ].map((machine) => [machine.id, machine]),
);
