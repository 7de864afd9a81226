/**
 * Reports the demand at the cabinet of a node that shares an intersection: the requests from its
 * inputs, and whether its lamps are available. A node that serves a whole intersection uses
 * `phases.ts` instead.
 *
 * - *Pedestrian calls and unavailable lamps* are reported to the leader, which maintains the
 *   schedule. A report is repeated while it applies, because the leader expires old reports.
 *   Reports are not written to the log: a call that is lost in a leader change is resent to the
 *   next leader, and an unnecessary stage wastes time but is never unsafe.
 * - *A preempt input* (such as a fire station's) is proposed as a preemption through the log. It
 *   can have no effect until it is committed, because the conflicting greens are in other nodes'
 *   cabinets, which this node cannot control. It is therefore best effort, and requires a leader
 *   and a majority. Where that is insufficient, a single node must serve the whole intersection.
 *   The preemption has the local rank of its signal group. It is renewed while the input is active,
 *   so it expires within a minute if its node fails.
 *
 * All nodes at a cabinet receive its inputs. The node that controls the signal group acts first,
 * and the other nodes act only if that had no effect.
 *
 * Rejected alternatives:
 * - A log entry for each button press. A majority would have to write entries that are never read.
 * - A log entry for unavailable lamps. The entry would remain after it had become stale.
 * - Ignoring preempt inputs at a shared intersection. An installer who wires a fire station's
 *   contact expects the best available service, and needs to know its limits.
 */
import { assertEvent, assign, enqueueActions, not, or, setup, stateIn } from 'xstate';
import type { Emitted, FactOf } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { sortedKeys } from '../collections/immutable-map.ts';
import {
  applyCabinetInput,
  applyCommandToInputs,
  type CabinetInputs,
  localPreemptionId,
} from './cabinet-inputs.ts';

/**
 * Time after which a preemption triggered by a cabinet's preempt input expires unless it is
 * renewed.
 */
const PREEMPTION_DURATION_S = 60;
const CALL_TICKET = 1;
const CLEAR_TICKET = 2;

export interface DemandInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}

export interface Context extends DemandInput, CabinetInputs {
  readonly leader: string | null;
}

export type Events =
  | FactOf<'lamps.input' | 'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted'>
  | FactOf<'lamps.shown' | 'election.elected' | 'replica.committed' | 'replica.answered'>
  | FactOf<'contract.changed'>;

const areLampsUnavailable = or([
  stateIn({ shared: { driver: 'dark' } }),
  stateIn({ shared: { driver: 'refused' } }),
]);

/**
 * Reports the demand at a node's cabinet at a shared intersection. Sends pedestrian calls and lamp
 * availability to the leader (`demand.tell`), and proposes a preemption for each active preempt
 * input. Does nothing unless the node's intersection is shared.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(demandMachine, { id: 'n1', timing, intersection });
 * ```
 */
export const demandMachine = setup({
  types: {} as { input: DemandInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    retry: ({ context }) => context.timing.retryMs,
    /**
     * If the lamp driver keeps rejecting lamp sequences for this long, the node reports its lamps
     * as unavailable. A single rejection may only mean that one sequence arrived late.
     */
    doubt: ({ context }) => context.timing.heartbeatTimeoutMs,
    /**
     * Time after which lamps that were reported as unavailable are tried again. The leader
     * schedules no greens for such lamps, so the node could not otherwise find out that they work.
     */
    probation: ({ context }) => context.timing.rightHorizonMs,
  },
  guards: {
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    hasCalls: ({ context }) => context.calls.length > 0,
    hasInputs: ({ context: { inputs, endedInputs } }) =>
      sortedKeys(inputs).length > 0 || endedInputs.length > 0,
  },
  actions: {
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    applyInput: assign(({ context, event }) => {
      assertEvent(event, 'lamps.input');
      return applyCabinetInput(context, event);
    }),
    /**
     * Treats all preempt inputs as inactive when the lamp driver disconnects. After reconnecting,
     * the driver reports all active inputs again.
     */
    endAllInputs: assign(({ context: { inputs, endedInputs } }) => ({
      inputs: {},
      endedInputs: [...new Set([...endedInputs, ...sortedKeys(inputs)])].sort(),
      shown: null,
    })),
    recordLampState: assign(({ context, event }) => {
      assertEvent(event, 'lamps.shown');
      const { lamps: shown } = event;
      return { shown, calls: context.calls.filter((group) => shown[group] !== 'green') };
    }),
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return applyCommandToInputs(context, event);
    }),
    /**
     * Stops retrying the cancellation of a preemption once the leader responds that the preemption
     * no longer exists.
     */
    dropEndedInputs: assign(({ event }) => {
      assertEvent(event, 'replica.answered');
      const isRejected =
        event.owner === 'demand' &&
        event.ticket === CLEAR_TICKET &&
        event.problems.length > 0 &&
        !event.transient;
      return isRejected ? { endedInputs: [] } : {};
    }),
    sendDemand: enqueueActions(({ context, enqueue }, { isDark }: { isDark: boolean }) => {
      const { id, leader, intersection } = context;
      const report = { intersection: intersection?.id ?? '', calls: [...context.calls], isDark };
      enqueue.emit({ type: 'demand.changed', ...report });
      if (leader === null || leader === id) return;
      enqueue.emit({ type: 'wire.send', to: leader, message: { type: 'demand.tell', ...report } });
    }),
    proposePreemptions: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, inputs, endedInputs } = context;
      const request = { type: 'replica.request' as const, owner: 'demand' };
      for (const group of sortedKeys(inputs)) {
        if ((inputs[group] ?? 0) > event.at) continue;
        const call = {
          id: localPreemptionId(context, group),
          intersection: intersection?.id ?? '',
          group,
        };
        const command = {
          kind: 'preempt.call' as const,
          ...call,
          forS: PREEMPTION_DURATION_S,
          isLocal: true,
        };
        enqueue.emit({ ...request, ticket: CALL_TICKET, command });
      }
      for (const group of endedInputs) {
        const command = { kind: 'preempt.clear' as const, id: localPreemptionId(context, group) };
        enqueue.emit({ ...request, ticket: CLEAR_TICKET, command });
      }
    }),
  },
}).createMachine({
  id: 'demand',
  context: ({ input }) => ({
    ...input,
    leader: null,
    calls: [],
    inputs: {},
    endedInputs: [],
    shown: null,
  }),
  initial: 'alone',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
  },
  states: {
    /** The intersection is not shared, or this node controls no intersection. */
    alone: { always: { guard: 'isShared', target: 'shared' } },
    shared: {
      type: 'parallel',
      states: {
        knowledge: {
          on: {
            'election.elected': { actions: 'recordLeader' },
            'lamps.input': { actions: 'applyInput' },
            'lamps.lost': { actions: 'endAllInputs' },
            'lamps.shown': { actions: 'recordLampState' },
            'replica.committed': { actions: 'applyEntry' },
            'replica.answered': { actions: 'dropEndedInputs' },
          },
        },
        driver: {
          initial: 'absent',
          states: {
            /**
             * Waits briefly before reporting the lamps as unavailable, because the driver may
             * reconnect immediately.
             */
            absent: { on: { 'lamps.ready': 'present' }, after: { retry: 'dark' } },
            dark: { on: { 'lamps.ready': 'present' } },
            present: { on: { 'lamps.lost': 'absent', 'lamps.refused': 'refusing' } },
            refusing: {
              on: { 'lamps.lost': 'absent', 'lamps.accepted': 'present' },
              after: { doubt: 'refused' },
            },
            /**
             * The lamp driver keeps rejecting sequences, for example because it is latched to
             * flashing.
             */
            refused: {
              on: { 'lamps.lost': 'absent', 'lamps.accepted': 'present' },
              after: { probation: 'present' },
            },
          },
        },
        /**
         * Reports pedestrian calls and unavailable lamps to the leader periodically, and sends a
         * final report when none remain.
         */
        words: {
          initial: 'none',
          on: { 'election.elected': '.none', 'lamps.input': '.none' },
          states: {
            none: {
              always: [
                { guard: areLampsUnavailable, target: 'dark' },
                { guard: 'hasCalls', target: 'calls' },
              ],
            },
            dark: {
              entry: { type: 'sendDemand', params: { isDark: true } },
              always: { guard: not(areLampsUnavailable), target: 'over' },
              after: { retry: { target: 'dark', reenter: true } },
            },
            calls: {
              entry: { type: 'sendDemand', params: { isDark: false } },
              always: [
                { guard: areLampsUnavailable, target: 'dark' },
                { guard: not('hasCalls'), target: 'over' },
              ],
              after: { retry: { target: 'calls', reenter: true } },
            },
            over: { entry: { type: 'sendDemand', params: { isDark: false } }, always: 'none' },
          },
        },
        preempts: {
          initial: 'none',
          on: { 'lamps.input': '.none' },
          states: {
            none: { always: { guard: 'hasInputs', target: 'standing' } },
            standing: {
              entry: 'proposePreemptions',
              always: { guard: not('hasInputs'), target: 'none' },
              after: { retry: { target: 'standing', reenter: true } },
            },
          },
        },
      },
    },
  },
});
