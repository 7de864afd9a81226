/**
 * Keeps the lamp driver armed with a fallback cycle, which the driver plays when the node is gone.
 *
 * *Safety.* The cycle must never replace something that an operator was told is in force. It is
 * therefore withdrawn during a flash, dark or manual order, during a preemption, and while the
 * description allows no greens. This machine receives each event before `phases.ts`
 * (`delivery-order.ts`), so the withdrawal precedes any sequence or confirmation that the event
 * causes. A starting node withdraws too, because an earlier incarnation may have armed the driver.
 *
 * *Takeover.* A cycle that is playing continues until `phases.ts` resumes from it. A withdrawal
 * makes the driver end its greens and wait in red, and so does any request to a driver without the
 * feature `handover`. The request is repeated with every green, because a driver disarms itself after
 * a latch or a suspension.
 *
 * Rejected alternative: a neighbour that takes over the lamps. It would open the driver to the
 * network, and would not help when the host dies, because the driver dies with it.
 */
import { and, assertEvent, assign, emit, enqueueActions, not, or, setup } from 'xstate';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { type CallTiming, findExpiredCalls } from '../../district/orders/active-calls.ts';
import { findNewPlan } from '../../district/replicated-state/log-replay.ts';
import {
  type CycleTime,
  type CycleTimeEvent,
  readCycleTime,
} from '../../district/time-base/cycle-time.ts';
import {
  applyCallEvent,
  type Call,
  type CallEvent,
} from '../signal-control/stages/preemption-calls.ts';
import { fallbackCycleOf } from './fallback-cycle.ts';

const TAKEOVER_RETRY_MS = 2_000;
/** Smaller corrections of cycle time are not passed on to the driver. */
const OFFSET_TOLERANCE_MS = 100;
const NO_CYCLE = 'no timing of the intersection repeats and serves every signal group';

export interface FallbackInput extends CallTiming {
  readonly intersection: Intersection | null;
  /** The setting `fallbackCycle` of the district file. */
  readonly isEnabled: boolean;
  /** The initial plan, loaded from the node's store. */
  readonly plan: Plan | null;
  /** The end of the stored log. The plans and calls before it have been superseded. */
  readonly storedEnd?: LogPosition;
}

export interface Context extends FallbackInput, CycleTime {
  /** True if the plan or cycle time has changed since the cycle was sent. */
  readonly isStale: boolean;
  /** The manual order and the preemptions, including those that have not started yet. */
  readonly calls: readonly Call[];
  readonly hasOrderedLamps: boolean;
  /** Null until the node has confirmed that its id is unique, and has checked its description. */
  readonly allowsGreen: boolean | null;
  readonly hasDriver: boolean;
}

export type Events =
  | CallEvent
  | FactOf<'lamps.ready' | 'lamps.refused' | 'description.checked' | 'phases.changed'>
  | CycleTimeEvent
  | FactOf<'timetable.selected' | 'node.stopping'>;

const hasMoved = ({ offsetMs: fromMs }: CycleTime, { offsetMs: toMs }: CycleTime): boolean =>
  toMs !== null && (fromMs === null || Math.abs(toMs - fromMs) > OFFSET_TOLERANCE_MS);

/**
 * Arms and withdraws the fallback cycle of the node's lamp driver, with `fallback.requested`. Its
 * input is the intersection, the district's setting and the initial plan.
 */
export const fallbackMachine = setup({
  types: {} as { input: FallbackInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: TAKEOVER_RETRY_MS },
  guards: {
    isSoleController: ({ context: { intersection } }) =>
      intersection !== null && !isShared(intersection),
    isEnabled: ({ context }) => context.isEnabled,
    isChecked: ({ context }) => context.allowsGreen !== null,
    /** A starting node cannot serve a preemption yet, and may only be replaying a past one. */
    isOverridden: ({ context: { hasOrderedLamps, hasDriver, calls } }) =>
      hasOrderedLamps || calls.some(({ kind }) => hasDriver || kind === 'manual'),
    allowsGreen: ({ context }) => context.allowsGreen === true,
    hasDriver: ({ context }) => context.hasDriver,
    isStale: ({ context }) => context.isStale,
    isNotSoleController: not('isSoleController'),
    isCycleForbidden: or(['isOverridden', not('allowsGreen')]),
    isCycleAllowed: and(['allowsGreen', not('isOverridden')]),
    cannotStayArmed: or(['isOverridden', not('allowsGreen'), not('hasDriver')]),
  },
  actions: {
    storePlan: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored', 'timetable.selected']);
      const plan = findNewPlan(event, context.storedEnd);
      return plan ? { plan, isStale: true } : {};
    }),
    storeClockOffset: assign(({ context, event }) => {
      assertEvent(event, ['timebase.changed', 'timekeeper.synced']);
      const time = readCycleTime(context, event);
      return hasMoved(context, time)
        ? { ...time, isStale: true }
        : { ...time, offsetMs: context.offsetMs };
    }),
    storeOrders: assign(({ event }) => {
      assertEvent(event, 'orders.changed');
      return { hasOrderedLamps: orderedLamps(event.orders) !== undefined };
    }),
    storeCheck: assign(({ event }) => {
      assertEvent(event, 'description.checked');
      return { allowsGreen: event.allowsGreen };
    }),
    recordDriver: assign({ hasDriver: true }),
    recordDriverLoss: assign({ hasDriver: false }),
    updateCalls: assign(({ context, event }) => {
      const { calls, intersection } = context;
      assertEvent(event, [
        'calls.started',
        'lamps.input',
        'lamps.lost',
        'orders.changed',
        'replica.committed',
        'replica.restored',
      ]);
      const updated = intersection ? applyCallEvent(calls, event, intersection, context) : calls;
      return { calls: updated.filter(({ kind }) => kind !== 'transit') };
    }),
    /** A node without a leader never receives the log entry that clears an expired preemption. */
    removeExpiredCalls: assign(({ context: { calls }, event }) => {
      const expired = findExpiredCalls(calls, event.at);
      return { calls: calls.filter((call) => !expired.includes(call)) };
    }),
    arm: enqueueActions(({ context: { intersection, plan, offsetMs }, enqueue }) => {
      const cycle = intersection && fallbackCycleOf(intersection, plan);
      const origin = offsetMs !== null && { originMs: 0 - offsetMs };
      enqueue.assign({ isStale: false });
      enqueue.emit({
        type: 'fallback.requested',
        ...(cycle && { cycle: { ...cycle, ...origin } }),
      });
      if (!cycle) enqueue.emit({ type: 'fallback.checked', reason: NO_CYCLE });
    }),
    withdraw: emit({ type: 'fallback.requested' as const }),
  },
}).createMachine({
  id: 'fallback',
  description: 'Arms the lamp driver with a cycle to play if the node fails.',
  context: ({ input }) => ({
    ...input,
    offsetMs: null,
    isStale: false,
    calls: [],
    hasOrderedLamps: false,
    allowsGreen: null,
    hasDriver: false,
  }),
  initial: 'starting',
  states: {
    starting: {
      description: 'Checks whether a fallback cycle applies.',
      always: [
        {
          description: 'The node has no intersection, or shares it.',
          guard: 'isNotSoleController',
          target: 'idle',
        },
        {
          description: 'The district enables fallback cycles.',
          guard: 'isEnabled',
          target: 'enabled',
        },
        { description: 'The district does not enable fallback cycles.', target: 'disabled' },
      ],
    },
    disabled: {
      description: 'The setting is off, but may have been on for an earlier incarnation.',
      on: {
        'description.checked': {
          description: 'Withdraws any cycle of an earlier incarnation.',
          target: 'idle',
          actions: 'withdraw',
        },
      },
    },
    enabled: {
      description: 'Arms the cycle whenever no override or preemption is in force.',
      initial: 'unsettled',
      on: {
        'replica.committed': {
          description: 'Updates the plan and the preemptions.',
          actions: ['storePlan', 'updateCalls'],
        },
        'replica.restored': {
          description: 'Updates the plan and the preemptions.',
          actions: ['storePlan', 'updateCalls'],
        },
        'timetable.selected': {
          description: 'Stores the plan that the node has selected without a leader.',
          actions: 'storePlan',
        },
        'timebase.changed': {
          description: 'Records the offset of cycle time.',
          actions: 'storeClockOffset',
        },
        'calls.started': { description: 'Updates the preemptions.', actions: 'updateCalls' },
        'timekeeper.synced': {
          description: 'Without a time base, cycles count in cluster time.',
          actions: 'storeClockOffset',
        },
        'orders.changed': {
          description: 'Records the active operator overrides.',
          actions: ['storeOrders', 'updateCalls'],
        },
        'description.checked': {
          description: 'Records whether the intersection description allows greens.',
          actions: 'storeCheck',
        },
        'lamps.input': {
          description: 'Updates the preemptions from a cabinet input.',
          actions: 'updateCalls',
        },
        'lamps.ready': { description: 'The lamp driver has connected.', actions: 'recordDriver' },
        'lamps.lost': {
          description: 'The lamp driver has disconnected.',
          actions: ['recordDriverLoss', 'updateCalls'],
        },
        'node.stopping': { description: 'The node is stopping.', target: 'idle' },
      },
      states: {
        unsettled: {
          description: 'The node may be a duplicate, which must not command the driver.',
          always: {
            description: "The node's id and description have been checked.",
            guard: 'isChecked',
            target: 'waiting',
          },
        },
        waiting: {
          description: 'The node cannot command the lamps yet. A cycle that is playing continues.',
          always: [
            {
              description: 'An override, a preemption or the description forbids it.',
              guard: 'isCycleForbidden',
              target: 'withdrawn',
            },
            { description: 'The lamp driver is connected.', guard: 'hasDriver', target: 'armed' },
          ],
        },
        withdrawn: {
          description: 'The signals flash if the node fails.',
          entry: 'withdraw',
          always: {
            description: 'Nothing forbids the cycle any more.',
            guard: 'isCycleAllowed',
            target: 'waiting',
          },
          on: {
            'phases.changed': {
              description: 'A green starts: removes expired preemptions.',
              actions: 'removeExpiredCalls',
            },
          },
        },
        armed: {
          description: 'The signals keep cycling if the node fails.',
          initial: 'takingOver',
          always: [
            {
              description: 'The cycle is forbidden, or the driver has disconnected.',
              guard: 'cannotStayArmed',
              target: 'waiting',
            },
            {
              description: 'The plan or cycle time changed: sends a new cycle.',
              guard: 'isStale',
              actions: 'arm',
            },
          ],
          on: {
            'phases.changed': {
              description: 'A green starts: arms the driver again.',
              target: '.inControl',
              actions: 'arm',
            },
          },
          states: {
            takingOver: {
              description: 'Repeats the request until the node starts a green.',
              entry: 'arm',
              after: {
                retry: {
                  description: 'Retry interval: repeats the request.',
                  target: 'takingOver',
                  reenter: true,
                },
              },
            },
            inControl: {
              description: 'The node commands the lamps.',
              on: {
                'lamps.refused': {
                  description: 'The lamp driver has rejected a sequence.',
                  target: 'takingOver',
                },
              },
            },
          },
        },
      },
    },
    idle: { description: 'Sends nothing. A node that stops leaves its driver armed.' },
  },
});
