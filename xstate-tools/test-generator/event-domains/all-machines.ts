/** Pairs each of Greenwave's own machines with its event domain. */

import type { AnyStateMachine } from 'xstate';
import { otherMachines } from '../../../machines/other-machines.ts';
import { compiledNodeMachines } from '../../compiler/compiled-copies.ts';
import type { EventDomain } from '../event-domain.ts';
import { eventDomains, type MachineName } from './event-domains.ts';

export interface TestableMachine {
  readonly name: string;
  readonly machine: AnyStateMachine;
  readonly eventDomain: EventDomain;
}

const machines: Record<MachineName, AnyStateMachine> = {
  ...compiledNodeMachines(),
  ...otherMachines,
};

export const allMachines: readonly TestableMachine[] = Object.entries(machines).map(
  ([name, machine]) => ({
    name,
    machine,
    eventDomain: { ...eventDomains[name as MachineName], bus: true },
  }),
);
