/** Lists the machines that are not children of a node, for the test generator and the inspector. */

import type { AnyStateMachine } from 'xstate';
import { departureMachine } from './cluster/member-lifecycle/departure.ts';
import { rejoinMachine } from './cluster/member-lifecycle/rejoin.ts';
import { peerMachine } from './cluster/membership/peer.ts';
import { migrationMachine } from './cluster/merge/migration.ts';
import { primaryMachine } from './cluster/replicated-actor/primary.ts';
import { senderMachine } from './cluster/replicated-actor/sender.ts';
import { commandMachine } from './district/operator/command.ts';
import { incarnationsMachine } from './incarnations.ts';
import { nodeMachine } from './node.ts';

/** Keeps only the names in the table's type, because the contexts of these machines are private. */
const byName = <Name extends string>(machines: Record<Name, AnyStateMachine>) => machines;

/** The supervisor of a node, the machines of a process or a member, and the detector's chart of one peer. */
export const otherMachines = byName({
  node: nodeMachine,
  incarnations: incarnationsMachine,
  departure: departureMachine,
  rejoin: rejoinMachine,
  migration: migrationMachine,
  primary: primaryMachine,
  sender: senderMachine,
  command: commandMachine,
  peer: peerMachine,
});
