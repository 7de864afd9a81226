/**
 * The root machine of a node: starts the effect actors and the child machines, and enters fail-safe
 * if any of them fails. Only this file imports the child machines; they communicate with each other
 * solely through events. The one exception is explained in `signal-control/mode.ts`.
 */

import { emit, fromCallback, type NonReducibleUnknown, setup } from 'xstate';
import type { BusEvent } from '../protocol/cluster/event.ts';
import { VOLATILE_STORE } from '../protocol/cluster/roster.ts';
import { digestOf } from '../protocol/digest.ts';
import type { Intersection, Link } from '../protocol/district/district.ts';
import type { ConfiguredPlan } from '../protocol/district/plan.ts';
import { followsPlan } from '../protocol/district/queries.ts';
import type { Contract, Timing } from '../protocol/district/timing.ts';
import { contractMachine } from './cluster/consensus/contract.ts';
import { electionMachine } from './cluster/consensus/election.ts';
import { electorateMachine } from './cluster/consensus/electorate.ts';
import { leaseMachine } from './cluster/consensus/lease.ts';
import { progressMachine } from './cluster/consensus/progress.ts';
import { replicaMachine } from './cluster/consensus/replica.ts';
import { findLastUnappliedIndex, replayLog } from './cluster/consensus/stored-log.ts';
import { timekeeperMachine } from './cluster/consensus/timekeeper.ts';
import { keysMachine } from './cluster/keys/keys.ts';
import { detectorMachine } from './cluster/membership/detector.ts';
import { genesisMachine } from './cluster/membership/genesis.ts';
import { membershipMachine } from './cluster/membership/membership.ts';
import { descriptionMachine } from './district/description/description.ts';
import type { AgreedDescription } from './district/description/description-choice.ts';
import { enrolmentMachine } from './district/description/enrolment.ts';
import { reloadMachine } from './district/description/reload.ts';
import { startupMachine } from './district/description/startup.ts';
import { DISTRICT_WAIT_MS } from './district/description/startup-setup.ts';
import { deriveStatus, hasLog, withholdsFile } from './district/description/startup-status.ts';
import { findOrdersAhead } from './district/merge/carried.ts';
import { mergeMachine } from './district/merge/merge.ts';
import { callsMachine } from './district/orders/calls.ts';
import { ordersMachine } from './district/orders/orders.ts';
import { recoverOrders, type StoredOrders } from './district/orders/stored-orders.ts';
import { findStoredEnd } from './district/replicated-state/log-replay.ts';
import { timebaseMachine } from './district/time-base/timebase.ts';
import { coordinationMachine } from './signals/coordination/coordination.ts';
import { recoverStoredPlan } from './signals/coordination/stored-plan.ts';
import { timetableMachine } from './signals/coordination/timetable.ts';
import { fallbackMachine } from './signals/fallback/fallback.ts';
import { demandMachine } from './signals/shared-intersection/demand.ts';
import { holderMachine } from './signals/shared-intersection/holder.ts';
import { scheduleMachine } from './signals/shared-intersection/schedule.ts';
import { witnessMachine } from './signals/shared-intersection/witness.ts';
import { modeMachine } from './signals/signal-control/mode.ts';
import { phasesMachine } from './signals/signal-control/phases.ts';
import { arrivalsMachine } from './signals/vehicle-detection/arrivals.ts';
import type { Stored } from './stored-state.ts';

/**
 * The child machines of a node by name, in the order in which they receive each event. Safety
 * depends on that order where `delivery-order.ts` says so.
 */
export const concerns = {
  contract: contractMachine,
  membership: membershipMachine,
  genesis: genesisMachine,
  merge: mergeMachine,
  detector: detectorMachine,
  election: electionMachine,
  replica: replicaMachine,
  progress: progressMachine,
  lease: leaseMachine,
  enrolment: enrolmentMachine,
  electorate: electorateMachine,
  timekeeper: timekeeperMachine,
  timebase: timebaseMachine,
  coordination: coordinationMachine,
  timetable: timetableMachine,
  orders: ordersMachine,
  calls: callsMachine,
  description: descriptionMachine,
  startup: startupMachine,
  reload: reloadMachine,
  demand: demandMachine,
  schedule: scheduleMachine,
  holder: holderMachine,
  arrivals: arrivalsMachine,
  fallback: fallbackMachine,
  mode: modeMachine,
  phases: phasesMachine,
  witness: witnessMachine,
  keys: keysMachine,
} as const;

/**
 * The child machines of a node, keyed by name. These are either the defaults (`concerns`) or
 * modified copies of them.
 */
export type NodeMachines = typeof concerns;

/** Input of `nodeMachine`: the node's identity, configuration and persisted state. */
export interface NodeInput {
  readonly id: string;
  /** Incarnation number, which increases with every start of this node. */
  readonly incarnation: number;
  /**
   * Number of times that this process has restarted the node because a higher incarnation was
   * reported.
   */
  readonly outbids: number;
  /**
   * Id of the node's store. A node that has lost its disk gets a new store id and counts as a
   * different voter.
   */
  readonly store: string;
  readonly district: string;
  /**
   * The cluster configuration to start with: the one in the store if there is one, otherwise the
   * one in the district file.
   */
  readonly contract: Contract;
  /** Timing parameters from the district file. */
  readonly filed: Timing;
  /** Oldest and newest protocol version that the node supports. */
  readonly versions: readonly [number, number];
  /** The features that the node announces (`protocol/cluster/features.ts`). */
  readonly features?: readonly string[];
  /** Expected number of nodes at cluster bootstrap. */
  readonly expect: number;
  /** True if the node follows the cluster without becoming a member. */
  readonly isObserver: boolean;
  readonly intersection: Intersection | null;
  /** The description that the district has agreed on, if it differs from `intersection`. */
  readonly agreed?: Intersection;
  /** The descriptions from which `intersection` was selected. Both default to `intersection`. */
  readonly description?: { readonly file: Intersection; readonly agreed: AgreedDescription };
  /** The other nodes of the district file. */
  readonly peers?: readonly string[];
  /** True if the node neither follows an unconfirmed description nor bootstraps a cluster. */
  readonly waitForDistrict?: boolean;
  /** How long a node with an unconfirmed description listens for its district. */
  readonly districtWaitMs?: number;
  /**
   * The streets to and from the node's intersection. A link that crosses a district border has a
   * `district` field.
   */
  readonly links: readonly Link[];
  /** Signal plans from the district file, with its timetable as their `hours`. */
  readonly filedPlans: readonly ConfiguredPlan[];
  /** The ids of the intersections in the district file. */
  readonly filedIntersections?: readonly string[];
  /** Maximum duration of an operator override that forces a sensor or an input, in milliseconds. */
  readonly forcedMsMax?: number;
  /** True if the node arms its lamp driver with a fallback cycle. */
  readonly fallbackCycle?: boolean;
  /** State loaded from the node's store. */
  readonly stored: Stored;
  /** The stored overrides that the cabinet has verified. Defaults to all of its intersection. */
  readonly storedOrders?: StoredOrders;
  /** True if the stored log has a flash or dark override that the cabinet must wait for. */
  readonly hasUnverifiedOrder?: boolean;
}

/**
 * Creates a placeholder for an effect actor. It throws on start, so that a missing effect is never
 * silently ignored.
 */
const createMissingEffect = <Input = NonReducibleUnknown>(name: string) =>
  fromCallback<BusEvent, Input>(() => {
    throw new Error(`the effect ${name} is not provided`);
  });

/**
 * Returns the reason for a node failure: the event's `reason`, or the error that a child actor
 * threw.
 */
const reasonOf = (event: { readonly type: string }): string => {
  const { reason, error } = event as { reason?: string; error?: unknown };
  return reason ?? (error instanceof Error ? (error.stack ?? error.message) : String(error));
};

/** Such a cluster has no operator, so it has further rules that keep a leader. */
export const isApplicationMember = ({ isObserver, intersection }: NodeInput): boolean =>
  !isObserver && intersection === null;

const isStoredMember = (input: NodeInput): boolean =>
  isApplicationMember(input) && !input.features?.includes(VOLATILE_STORE);

const baseInput = ({ id, store, contract }: NodeInput) => ({ id, store, timing: contract.timing });
const statusOf = ({ stored, description, waitForDistrict = false }: NodeInput) =>
  deriveStatus({ stored, agreed: description?.agreed, waitForDistrict });
const listStoredRoster = ({ stored }: NodeInput) =>
  replayLog(stored.log).state.members.map(({ node, store }) => ({ node, store }));
const intersectionInput = ({ id, intersection }: NodeInput) => ({ id, intersection });
const memberInput = (context: NodeInput) => ({
  ...baseInput(context),
  ...(isApplicationMember(context) && { isApplicationMember: true }),
});

const storedStateInput = ({ stored: { log } }: NodeInput) => ({
  state: replayLog(log).state,
  storedEnd: findStoredEnd(log),
});
const linksInput = ({ id, intersection, links }: NodeInput) => ({ id, intersection, links });

/**
 * The root machine of a node. Invokes the child machines in `concerns` and the effect actors `bus`,
 * `clock`, `storage`, `wire`, `lamps` and `sensors`, which must be supplied with `provide`. If any
 * actor fails, it emits `node.failed` and enters `failSafe`. Send `node.stop` to stop the node.
 */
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
    bus: createMissingEffect('bus'),
    clock: createMissingEffect('clock'),
    storage: createMissingEffect('storage'),
    wire: createMissingEffect<NodeInput>('wire'),
    lamps: createMissingEffect<NodeInput>('lamps'),
    sensors: createMissingEffect<NodeInput>('sensors'),
  },
}).createMachine({
  id: 'node',
  description: 'Supervises the machines and effect actors of one node.',
  context: ({ input }) => input,
  initial: 'running',
  states: {
    running: {
      description: 'All child actors are running.',
      // The event bus starts first, so that it receives the events that the other actors emit
      // during start-up.
      invoke: [
        { src: 'bus', systemId: 'bus' },
        { src: 'clock', systemId: 'clock' },
        { src: 'storage', systemId: 'storage' },
        { src: 'lamps', systemId: 'lamps', input: ({ context }) => context },
        {
          src: 'contract',
          systemId: 'contract',
          input: ({ context }) => ({
            ...baseInput(context),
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
            ...(context.features && { features: context.features }),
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
            ...memberInput(context),
            district: context.district,
            expect: context.expect,
            // Like an observer, a node that waits for its district only joins an existing cluster.
            isObserver:
              context.isObserver ||
              context.waitForDistrict === true ||
              withholdsFile(statusOf(context)),
            stored: context.stored.group,
            ballot: context.stored.ballot,
          }),
        },
        {
          src: 'merge',
          systemId: 'merge',
          input: ({ context }) => ({
            ...memberInput(context),
            ...(isStoredMember(context) && { isStoredMember: true }),
            district: context.district,
            ...(context.intersection &&
              !context.isObserver && { intersection: context.intersection.id }),
            status: statusOf(context),
            stored: context.stored,
          }),
        },
        { src: 'detector', systemId: 'detector', input: ({ context }) => baseInput(context) },
        {
          src: 'election',
          systemId: 'election',
          input: ({ context }) => ({ ...baseInput(context), stored: context.stored.vote }),
        },
        {
          src: 'replica',
          systemId: 'replica',
          input: ({ context }) => ({
            ...baseInput(context),
            incarnation: context.incarnation,
            stored: context.stored.log,
            planIds: context.filedPlans.map(({ id }) => id),
            isObserver: context.isObserver,
          }),
        },
        { src: 'progress', systemId: 'progress', input: ({ context }) => baseInput(context) },
        { src: 'lease', systemId: 'lease', input: ({ context }) => baseInput(context) },
        {
          src: 'enrolment',
          systemId: 'enrolment',
          input: ({ context }) => ({
            ...baseInput(context),
            intersection: context.agreed ?? context.intersection,
            status: statusOf(context),
            // Plans cover only this district, so links that cross its border are not written to the
            // log.
            links: context.links.filter((link) => !('district' in link)),
            ...(context.features && { features: context.features }),
            isObserver: context.isObserver,
            pendingIndex: findLastUnappliedIndex(context.stored.log),
          }),
        },
        { src: 'electorate', systemId: 'electorate', input: ({ context }) => memberInput(context) },
        {
          src: 'timekeeper',
          systemId: 'timekeeper',
          input: ({ context }) => ({ ...baseInput(context), incarnation: context.incarnation }),
        },
        {
          src: 'timebase',
          systemId: 'timebase',
          input: ({ context }) => ({
            ...storedStateInput(context),
            timing: context.contract.timing,
            followsPlan: followsPlan(context.intersection ?? {}),
          }),
        },
        {
          src: 'timetable',
          systemId: 'timetable',
          input: ({ context }) => ({
            ...storedStateInput(context),
            ...intersectionInput(context),
            filed: context.filedPlans,
            filedIntersections: context.filedIntersections,
          }),
        },
        {
          src: 'coordination',
          systemId: 'coordination',
          input: ({ context }) => ({
            ...baseInput(context),
            filed: context.filedPlans,
            filedIntersections: context.filedIntersections,
          }),
        },
        {
          src: 'orders',
          systemId: 'orders',
          input: ({ context }) => ({
            id: context.id,
            countdowns: context.stored.orders ?? {},
            intersection: context.intersection,
            ...(context.stored.added && { hasAdded: true }),
            ...(context.forcedMsMax !== undefined && { forcedMsMax: context.forcedMsMax }),
            stored:
              context.storedOrders ??
              findOrdersAhead(context.stored) ??
              recoverOrders(context.stored.log, context.intersection),
          }),
        },
        {
          src: 'calls',
          systemId: 'calls',
          input: ({ context }) => ({
            id: context.id,
            intersection: context.intersection?.id ?? null,
            isObserver: context.isObserver,
            storedEnd: findStoredEnd(context.stored.log),
          }),
        },
        {
          src: 'description',
          systemId: 'description',
          input: ({ context: { id, store, incarnation, intersection, description, stored } }) => ({
            id,
            store,
            incarnation,
            file: intersection,
            isRetired: stored.isRetired === true,
            ...description,
          }),
        },
        {
          src: 'startup',
          systemId: 'startup',
          input: ({ context }) => ({
            ...intersectionInput(context),
            district: context.district,
            store: context.store,
            incarnation: context.incarnation,
            peers: context.peers ?? [],
            hasStoredLog: hasLog(context.stored),
            countdowns: context.stored.orders ?? {},
            storedRoster: listStoredRoster(context),
            status: statusOf(context),
            hasUnverifiedOrder: context.hasUnverifiedOrder === true,
            districtWaitMs: context.districtWaitMs ?? DISTRICT_WAIT_MS,
          }),
        },
        { src: 'reload', systemId: 'reload' },
        {
          src: 'demand',
          systemId: 'demand',
          input: ({ context }) => ({ ...baseInput(context), intersection: context.intersection }),
        },
        {
          src: 'schedule',
          systemId: 'schedule',
          input: ({ context }) => ({ ...baseInput(context), awaitsCallStart: true }),
        },
        {
          src: 'holder',
          systemId: 'holder',
          input: ({ context }) => ({
            ...baseInput(context),
            incarnation: context.incarnation,
            filed: context.filed,
            intersection: context.intersection,
            settled: context.stored.settled?.group ?? null,
            awaitsCallStart: true,
          }),
        },
        { src: 'arrivals', systemId: 'arrivals', input: ({ context }) => linksInput(context) },
        {
          src: 'fallback',
          systemId: 'fallback',
          input: ({ context }) => ({
            intersection: context.intersection,
            isEnabled: context.fallbackCycle === true,
            awaitsCallStart: true,
            plan: recoverStoredPlan(context.stored.log, context.intersection),
            storedEnd: findStoredEnd(context.stored.log),
          }),
        },
        { src: 'mode', systemId: 'mode' },
        {
          src: 'phases',
          systemId: 'phases',
          input: ({ context }) => ({
            ...baseInput(context),
            ...intersectionInput(context),
            ...(context.fallbackCycle && { fallbackCycle: true }),
            awaitsCallStart: true,
            plan: recoverStoredPlan(context.stored.log, context.intersection),
            storedEnd: findStoredEnd(context.stored.log),
          }),
        },
        { src: 'witness', systemId: 'witness', input: ({ context }) => intersectionInput(context) },
        {
          src: 'keys',
          systemId: 'keys',
          input: ({ context: { id, district } }) => ({ id, district }),
        },
        // The sensors start after every machine that consumes their readings.
        { src: 'sensors', systemId: 'sensors', input: ({ context }) => context },
        // The network actor (`wire`) starts last, because it begins delivering messages
        // immediately.
        { src: 'wire', systemId: 'wire', input: ({ context }) => context },
      ],
      on: {
        'xstate.error.actor.*': {
          description: 'A child actor has thrown an error.',
          target: 'failSafe',
          actions: 'reportFailure',
        },
        'node.failed': {
          description: 'An actor has reported a fatal failure.',
          target: 'failSafe',
          actions: 'reportFailure',
        },
        'node.stop': { description: 'Stops the node.', target: 'stopped' },
      },
    },
    /**
     * The node sends no more lamp commands. The lamp driver finishes its current sequence in red
     * and then plays its fallback cycle or flashes.
     */
    failSafe: {
      description: 'All child actors have stopped after a failure.',
      on: {
        'xstate.error.actor.*': {
          description: 'Reports a further failure.',
          actions: 'reportFailure',
        },
        'node.failed': { description: 'Reports a further failure.', actions: 'reportFailure' },
        'node.stop': { description: 'Stops the node.', target: 'stopped' },
      },
    },
    stopped: { description: 'The node has stopped.', type: 'final' },
  },
});
