/**
 * Lists all machines of a node, each with the inputs and events (its event domain) from which its
 * tests are generated.
 */

import type { AnyStateMachine } from 'xstate';
import { departureMachine } from '../../../machines/cluster/member-lifecycle/departure.ts';
import { rejoinMachine } from '../../../machines/cluster/member-lifecycle/rejoin.ts';
import { peerMachine } from '../../../machines/cluster/membership/peer.ts';
import { commandMachine } from '../../../machines/district/operator/command.ts';
import { incarnationsMachine } from '../../../machines/incarnations.ts';
import { nodeMachine } from '../../../machines/node.ts';
import { compiledNodeMachines } from '../../compiler/compiled-copies.ts';
import type { EventDomain } from '../event-domain.ts';
import { arrivals } from './arrivals.ts';
import { calls } from './calls.ts';
import { command } from './command.ts';
import { contract } from './contract.ts';
import { coordination } from './coordination.ts';
import { demand } from './demand.ts';
import { departure } from './departure.ts';
import { description } from './description.ts';
import { detector } from './detector.ts';
import { election } from './election.ts';
import { electorate } from './electorate.ts';
import { enrolment } from './enrolment.ts';
import { fallback } from './fallback.ts';
import { genesis } from './genesis.ts';
import { holder } from './holder.ts';
import { incarnations } from './incarnations.ts';
import { keys } from './keys.ts';
import { lease } from './lease.ts';
import { membership } from './membership.ts';
import { merge } from './merge.ts';
import { mode } from './mode.ts';
import { node } from './node.ts';
import { orders } from './orders.ts';
import { peer } from './peer.ts';
import { phases } from './phases.ts';
import { progress } from './progress.ts';
import { rejoin } from './rejoin.ts';
import { reload } from './reload.ts';
import { replica } from './replica.ts';
import { schedule } from './schedule.ts';
import { startup } from './startup.ts';
import { timebase } from './timebase.ts';
import { timekeeper } from './timekeeper.ts';
import { timetable } from './timetable.ts';
import { witness } from './witness.ts';

const eventDomains: Readonly<Record<string, EventDomain>> = {
  contract,
  membership,
  genesis,
  merge,
  detector,
  election,
  replica,
  progress,
  lease,
  enrolment,
  electorate,
  timekeeper,
  timebase,
  coordination,
  timetable,
  orders,
  calls,
  description,
  startup,
  reload,
  demand,
  schedule,
  holder,
  arrivals,
  fallback,
  mode,
  phases,
  witness,
  keys,
  node,
  incarnations,
  departure,
  rejoin,
  command,
  peer,
};

export interface TestableMachine {
  readonly name: string;
  readonly machine: AnyStateMachine;
  readonly eventDomain: EventDomain;
}

export const allMachines: readonly TestableMachine[] = Object.entries({
  ...compiledNodeMachines(),
  node: nodeMachine,
  incarnations: incarnationsMachine,
  departure: departureMachine,
  rejoin: rejoinMachine,
  command: commandMachine,
  peer: peerMachine,
}).map(([name, machine]) => {
  const eventDomain = eventDomains[name];
  if (!eventDomain)
    throw new Error(
      `the machine ${name} has no event domain in xstate-tools/test-generator/event-domains`,
    );
  return { name, machine, eventDomain: { ...eventDomain, bus: true } };
});
