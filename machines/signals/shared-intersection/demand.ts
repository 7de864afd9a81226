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
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { sortedKeys } from '../../collections/immutable-map.ts';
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
    areLampsUnavailable: or([
      stateIn({ shared: { driver: 'dark' } }),
      stateIn({ shared: { driver: 'refused' } }),
    ]),
    areLampsAvailable: not('areLampsUnavailable'),
    hasNoCalls: not('hasCalls'),
    hasNoInputs: not('hasInputs'),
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
  description: 'Reports calls and lamp availability at a shared intersection to the leader.',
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
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
  },
  states: {
    alone: {
      description: 'The intersection is not shared, or this node controls no intersection.',
      always: {
        description: 'Several nodes share the intersection.',
        guard: 'isShared',
        target: 'shared',
      },
    },
    shared: {
      description: "Reports the demand at this node's cabinet.",
      type: 'parallel',
      states: {
        knowledge: {
          description: 'Tracks the leader, the calls and the preempt inputs.',
          on: {
            'election.elected': { description: 'Records the new leader.', actions: 'recordLeader' },
            'lamps.input': {
              description: 'Records a pedestrian call or a preempt input.',
              actions: 'applyInput',
            },
            'lamps.lost': {
              description: 'The lamp driver has disconnected: ends all preempt inputs.',
              actions: 'endAllInputs',
            },
            'lamps.shown': {
              description: 'Clears the calls of signal groups that are green.',
              actions: 'recordLampState',
            },
            'replica.committed': {
              description: 'Records which preemption requests are committed.',
              actions: 'applyEntry',
            },
            'replica.answered': {
              description: 'Stops cancelling a preemption that no longer exists.',
              actions: 'dropEndedInputs',
            },
          },
        },
        driver: {
          description: 'Whether the lamps are available.',
          initial: 'absent',
          states: {
            absent: {
              description: 'No driver is connected, but it may reconnect at once.',
              on: {
                'lamps.ready': { description: 'The lamp driver has connected.', target: 'present' },
              },
              after: {
                retry: {
                  description: 'Reconnection timeout: the lamps are unavailable.',
                  target: 'dark',
                },
              },
            },
            dark: {
              description: 'The lamps are unavailable: no driver is connected.',
              on: {
                'lamps.ready': { description: 'The lamp driver has connected.', target: 'present' },
              },
            },
            present: {
              description: 'The lamps are available.',
              on: {
                'lamps.lost': {
                  description: 'The lamp driver has disconnected.',
                  target: 'absent',
                },
                'lamps.refused': {
                  description: 'The lamp driver has rejected a sequence.',
                  target: 'refusing',
                },
              },
            },
            refusing: {
              description: 'One rejection may only mean that a sequence was late.',
              on: {
                'lamps.lost': {
                  description: 'The lamp driver has disconnected.',
                  target: 'absent',
                },
                'lamps.accepted': {
                  description: 'The lamp driver has accepted a sequence.',
                  target: 'present',
                },
              },
              after: {
                doubt: {
                  description: 'Timeout: no sequence has been accepted since.',
                  target: 'refused',
                },
              },
            },
            refused: {
              description: 'The driver keeps rejecting sequences, as in latched flash.',
              on: {
                'lamps.lost': {
                  description: 'The lamp driver has disconnected.',
                  target: 'absent',
                },
                'lamps.accepted': {
                  description: 'The lamp driver has accepted a sequence.',
                  target: 'present',
                },
              },
              after: {
                probation: {
                  description: 'Retry delay: offers the lamps to the leader again.',
                  target: 'present',
                },
              },
            },
          },
        },
        words: {
          description: 'Reports pedestrian calls and unavailable lamps to the leader.',
          initial: 'none',
          on: {
            'election.elected': {
              description: 'Reports to the new leader at once.',
              target: '.none',
            },
            'lamps.input': { description: 'Reports a changed input at once.', target: '.none' },
          },
          states: {
            none: {
              description: 'There is nothing to report.',
              always: [
                {
                  description: 'The lamps have become unavailable.',
                  guard: 'areLampsUnavailable',
                  target: 'dark',
                },
                {
                  description: 'A pedestrian call is waiting.',
                  guard: 'hasCalls',
                  target: 'calls',
                },
              ],
            },
            dark: {
              description: 'Reports that the lamps are unavailable.',
              entry: { type: 'sendDemand', params: { isDark: true } },
              always: {
                description: 'The lamps are available again.',
                guard: 'areLampsAvailable',
                target: 'over',
              },
              after: {
                retry: {
                  description: 'Retry interval: repeats the report.',
                  target: 'dark',
                  reenter: true,
                },
              },
            },
            calls: {
              description: 'Reports the waiting pedestrian calls.',
              entry: { type: 'sendDemand', params: { isDark: false } },
              always: [
                {
                  description: 'The lamps have become unavailable.',
                  guard: 'areLampsUnavailable',
                  target: 'dark',
                },
                { description: 'All calls have been served.', guard: 'hasNoCalls', target: 'over' },
              ],
              after: {
                retry: {
                  description: 'Retry interval: repeats the report.',
                  target: 'calls',
                  reenter: true,
                },
              },
            },
            over: {
              description: 'Sends a final report that replaces the previous one.',
              entry: { type: 'sendDemand', params: { isDark: false } },
              always: { description: 'The final report has been sent.', target: 'none' },
            },
          },
        },
        preempts: {
          description: "Proposes preemptions for the cabinet's preempt inputs.",
          initial: 'none',
          on: {
            'lamps.input': { description: 'Handles a changed input at once.', target: '.none' },
          },
          states: {
            none: {
              description: 'No preempt input needs a log entry.',
              always: {
                description: 'A preempt input is active or has just ended.',
                guard: 'hasInputs',
                target: 'standing',
              },
            },
            standing: {
              description: 'Proposes, renews or cancels the preemptions.',
              entry: 'proposePreemptions',
              always: {
                description: 'All inputs have ended and are cancelled.',
                guard: 'hasNoInputs',
                target: 'none',
              },
              after: {
                retry: {
                  description: 'Retry interval: sends the proposals that are due.',
                  target: 'standing',
                  reenter: true,
                },
              },
            },
          },
        },
      },
    },
  },
});
