/**
 * The event domain of each machine: the inputs and events from which its tests are generated. A
 * small domain is written in this table, and a large one has a file of its own.
 */

import type { NodeMachines } from '../../../machines/node.ts';
import type { otherMachines } from '../../../machines/other-machines.ts';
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
import { merge, migration } from './merge.ts';
import { node } from './node.ts';
import { orders } from './override-events.ts';
import { peer } from './peer.ts';
import { phases } from './phases.ts';
import { progress } from './progress.ts';
import { rejoin } from './rejoin.ts';
import { replica } from './replica.ts';
import { primary, sender } from './replicated-actor.ts';
import { retiming } from './retiming.ts';
import { schedule } from './schedule.ts';
import { seeding } from './seeding.ts';
import { startup } from './startup.ts';
import { timebase } from './timebase.ts';
import { timekeeper } from './timekeeper.ts';
import { timetable } from './timetable.ts';
import { witness } from './witness.ts';

export type MachineName = keyof NodeMachines | keyof typeof otherMachines;

export const eventDomains: Readonly<Record<MachineName, EventDomain>> = {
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
  retiming,
  seeding,
  orders,
  calls,
  description,
  startup,
  reload: { starts: { 'a node': {} } },
  demand,
  schedule,
  holder,
  arrivals,
  fallback,
  phases,
  witness,
  keys,
  node,
  incarnations,
  departure,
  rejoin,
  migration,
  primary,
  sender,
  command,
  peer,
};
