/**
 * One node: starts its effects and its machines, and goes to fail-safe when any of them fails. Only
 * this machine knows the others; they communicate through events alone.
 */
import { emit, fromCallback, type NonReducibleUnknown, setup } from 'xstate';
import type { BusEvent } from '../protocol/cluster/event.ts';
import { digestOf } from '../protocol/digest.ts';
import type { Intersection, Link } from '../protocol/district/district.ts';
import type { FiledPlan } from '../protocol/district/plan.ts';
import type { Contract, Timing } from '../protocol/district/timing.ts';
import { contractMachine } from './consensus/contract.ts';
import { electionMachine } from './consensus/election.ts';
import { electorateMachine } from './consensus/electorate.ts';
import { leaseMachine } from './consensus/lease.ts';
import { replicaMachine } from './consensus/replica.ts';
import { timekeeperMachine } from './consensus/timekeeper.ts';
import { coordinationMachine } from './coordination/coordination.ts';
import { storedPlan } from './coordination/stored-plan.ts';
import { detectorMachine } from './membership/detector.ts';
import { enrolmentMachine } from './membership/enrolment.ts';
import { genesisMachine } from './membership/genesis.ts';
import { membershipMachine } from './membership/membership.ts';
import { mergeMachine } from './membership/merge.ts';
import { ordersMachine } from './orders/orders.ts';
import { storedOrders } from './orders/stored-orders.ts';
import { demandMachine } from './shared-intersection/demand.ts';
import { holderMachine } from './shared-intersection/holder.ts';
import { scheduleMachine } from './shared-intersection/schedule.ts';
import { witnessMachine } from './shared-intersection/witness.ts';
import { phasesMachine } from './signal-control/phases.ts';
import type { Stored } from './stored-state.ts';
import { arrivalsMachine } from './vehicle-detection/arrivals.ts';

/** The machines of a node, in the order in which they receive an event. */
export const concerns = {
  contract: contractMachine,
  membership: membershipMachine,
  genesis: genesisMachine,
  merge: mergeMachine,
  detector: detectorMachine,
  election: electionMachine,
  replica: replicaMachine,
  lease: leaseMachine,
  enrolment: enrolmentMachine,
  electorate: electorateMachine,
  timekeeper: timekeeperMachine,
  coordination: coordinationMachine,
  orders: ordersMachine,
  demand: demandMachine,
  schedule: scheduleMachine,
  holder: holderMachine,
  arrivals: arrivalsMachine,
  phases: phasesMachine,
  witness: witnessMachine,
} as const;

/** A node's machines by name: `concerns`, or copies of them. */
export type NodeMachines = typeof concerns;

/** What a node gets at its start. */
export interface NodeInput {
  readonly id: string;
  /** Grows with every start of this node. */
  readonly incarnation: number;
  /** How often this process has restarted with a higher incarnation than one that others knew. */
  readonly outbids: number;
  /** The id of the store. A node that has lost its disk is another voter. */
  readonly store: string;
  readonly district: string;
  /**
   * The contract by which it starts: the one its cluster agreed on, if the store has it, or else
   * that of its file.
   */
  readonly contract: Contract;
  readonly filed: Timing;
  readonly versions: readonly [number, number];
  readonly expect: number;
  readonly isObserver: boolean;
  readonly intersection: Intersection | null;
  /** The streets to and from its intersection. One that leads over a border names the `district`. */
  readonly links: readonly Link[];
  readonly filedPlans: readonly FiledPlan[];
  /** How long people can force a sensor or an input. */
  readonly forcedMsMax?: number;
  readonly stored: Stored;
}

/** An effect that was not provided is an error at start; it must never be silently ignored. */
const notProvided = <Input = NonReducibleUnknown>(name: string) =>
  fromCallback<BusEvent, Input>(() => {
    throw new Error(`the effect ${name} is not provided`);
  });

/** Why a node fails: the reason in the event, or the error that one of its actors threw. */
const reasonOf = (event: { readonly type: string }): string => {
  const { reason, error } = event as { reason?: string; error?: unknown };
  return reason ?? (error instanceof Error ? (error.stack ?? error.message) : String(error));
};

const self = ({ id, store, contract }: NodeInput) => ({ id, store, timing: contract.timing });
const place = ({ id, intersection }: NodeInput) => ({ id, intersection });
const streets = ({ id, intersection, links }: NodeInput) => ({ id, intersection, links });

export const nodeMachine = setup({
  types: {} as {
    input: NodeInput;
    context: NodeInput;
    events: { type: 'node.failed'; reason: string } | { type: 'node.stop' };
    emitted: { type: 'node.failed'; reason: string };
  },
  actions: {
    reportFailure: emit(({ event }: { event: { readonly type: string } }) => ({
      type: 'node.failed' as const,
      reason: reasonOf(event),
    })),
  },
  actors: {
    ...concerns,
    bus: notProvided('bus'),
    clock: notProvided('clock'),
    storage: notProvided('storage'),
    wire: notProvided<NodeInput>('wire'),
    lamps: notProvided<NodeInput>('lamps'),
    sensors: notProvided<NodeInput>('sensors'),
  },
}).createMachine({
  id: 'node',
  context: ({ input }) => input,
  initial: 'running',
  states: {
    running: {
      // The bus comes first, so that it receives what the others emit while they start.
      invoke: [
        { src: 'bus', systemId: 'bus' },
        { src: 'clock', systemId: 'clock' },
        { src: 'storage', systemId: 'storage' },
        { src: 'lamps', systemId: 'lamps', input: ({ context }) => context },
        {
          src: 'contract',
          systemId: 'contract',
          input: ({ context }) => ({
            ...self(context),
            filed: context.filed,
            isObserver: context.isObserver,
            agreed: context.stored.contract?.contract ?? null,
          }),
        },
        {
          src: 'membership',
          systemId: 'membership',
          input: ({ context }) => ({
            id: context.id,
            incarnation: context.incarnation,
            outbids: context.outbids,
            store: context.store,
            district: context.district,
            contract: context.contract,
            filed: context.filed,
            agreed: context.stored.contract?.contract ?? null,
            versions: context.versions,
            isObserver: context.isObserver,
            ...(context.intersection && {
              intersection: { id: context.intersection.id, digest: digestOf(context.intersection) },
            }),
          }),
        },
        {
          src: 'genesis',
          systemId: 'genesis',
          input: ({ context }) => ({
            ...self(context),
            district: context.district,
            expect: context.expect,
            isObserver: context.isObserver,
            stored: context.stored.group,
            ballot: context.stored.ballot,
          }),
        },
        {
          src: 'merge',
          systemId: 'merge',
          input: ({ context }) => ({ ...self(context), district: context.district }),
        },
        { src: 'detector', systemId: 'detector', input: ({ context }) => self(context) },
        {
          src: 'election',
          systemId: 'election',
          input: ({ context }) => ({ ...self(context), stored: context.stored.vote }),
        },
        {
          src: 'replica',
          systemId: 'replica',
          input: ({ context }) => ({ ...self(context), stored: context.stored.log }),
        },
        { src: 'lease', systemId: 'lease', input: ({ context }) => self(context) },
        {
          src: 'enrolment',
          systemId: 'enrolment',
          input: ({ context }) => ({
            ...self(context),
            intersection: context.intersection,
            // Plans are made for the district alone, so borders do not belong in its log.
            links: context.links.filter((link) => !('district' in link)),
            isObserver: context.isObserver,
          }),
        },
        { src: 'electorate', systemId: 'electorate', input: ({ context }) => self(context) },
        {
          src: 'timekeeper',
          systemId: 'timekeeper',
          input: ({ context }) => ({ ...self(context), incarnation: context.incarnation }),
        },
        {
          src: 'coordination',
          systemId: 'coordination',
          input: ({ context }) => ({ ...self(context), filed: context.filedPlans }),
        },
        {
          src: 'orders',
          systemId: 'orders',
          input: ({ context }) => ({
            intersection: context.intersection,
            ...(context.forcedMsMax !== undefined && { forcedMsMax: context.forcedMsMax }),
            stored: storedOrders(context.stored.log, context.intersection),
          }),
        },
        {
          src: 'demand',
          systemId: 'demand',
          input: ({ context }) => ({ ...self(context), intersection: context.intersection }),
        },
        { src: 'schedule', systemId: 'schedule', input: ({ context }) => self(context) },
        {
          src: 'holder',
          systemId: 'holder',
          input: ({ context }) => ({
            ...self(context),
            incarnation: context.incarnation,
            filed: context.filed,
            intersection: context.intersection,
            settled: context.stored.settled?.group ?? null,
          }),
        },
        { src: 'arrivals', systemId: 'arrivals', input: ({ context }) => streets(context) },
        {
          src: 'phases',
          systemId: 'phases',
          input: ({ context }) => ({
            ...self(context),
            ...place(context),
            plan: storedPlan(context.stored.log, context.intersection),
          }),
        },
        { src: 'witness', systemId: 'witness', input: ({ context }) => place(context) },
        // After every machine that receives readings.
        { src: 'sensors', systemId: 'sensors', input: ({ context }) => context },
        // The wire comes last, because it lets messages in.
        { src: 'wire', systemId: 'wire', input: ({ context }) => context },
      ],
      on: {
        'xstate.error.actor.*': { target: 'failSafe', actions: 'reportFailure' },
        'node.failed': { target: 'failSafe', actions: 'reportFailure' },
        'node.stop': 'stopped',
      },
    },
    /**
     * Nothing commands the lamps any more. The lamp driver ends its sequence in red and then
     * flashes.
     */
    failSafe: {
      on: {
        'xstate.error.actor.*': { actions: 'reportFailure' },
        'node.failed': { actions: 'reportFailure' },
        'node.stop': 'stopped',
      },
    },
    stopped: { type: 'final' },
  },
});
