/**
 * Reports the demand at the cabinet of a node that shares an intersection: what its inputs ask for,
 * and whether its lamps can be lit at all. A node that serves a whole intersection does not need
 * this (`phases.ts`).
 *
 * - *Pedestrian calls, and lamps that cannot be lit,* are sent to the leader, which keeps the
 * schedule. They are repeated while they last, because the leader forgets what is not repeated.
 * They are not in the log: a call that is lost with its leader is sent to the next one, and a stage
 * that was granted in vain costs time, never safety. *Not taken:* a log entry for each press, which
 * a majority would write and nobody read; an entry for lamps that cannot be lit, which would
 * outlive its truth.
 * - *A preempt input* (rail, fire) is proposed as a preemption of the district. Without a commit it
 * could achieve nothing, because other nodes light the conflicting greens in cabinets that this
 * node cannot reach. So it is best effort: it needs a leader and a majority. Where that is not
 * enough (rail), one node has to serve the whole intersection. The call goes before all calls that
 * do not come from a cabinet. It is renewed while the input is active, so it runs out within a
 * minute after its node dies.
 *
 * All nodes at one cabinet receive its inputs. The node that commands the group acts first, and the
 * others only if that had no effect.
 *
 * Rejected: ignoring a preempt input at a shared intersection. Whoever wires the contact of a fire
 * station wants what is possible, and wants to know what that is.
 */
import { assertEvent, assign, enqueueActions, not, or, setup, stateIn } from 'xstate';
import type { Emitted, FactAs } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { sortedKeys } from '../collections/immutable-map.ts';
import { callId, type Inputs, withCommand, withInput } from './cabinet-inputs.ts';

/** How long an input preempts if it is not renewed. */
const FOR_S = 60;
const CALL = 1;
const CLEAR = 2;

export interface DemandInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}

export interface Context extends DemandInput, Inputs {
  readonly leader: string | null;
}

export type Events =
  | FactAs<'lamps.input' | 'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted'>
  | FactAs<'lamps.shown' | 'election.elected' | 'replica.committed' | 'replica.answered'>
  | FactAs<'contract.changed'>;

const cannotLight = or([
  stateIn({ shared: { driver: 'dark' } }),
  stateIn({ shared: { driver: 'refused' } }),
]);

export const demandMachine = setup({
  types: {} as { input: DemandInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    retry: ({ context }) => context.timing.retryMs,
    /** The driver may have rejected a single sequence that came late; it accepts the next one. */
    doubt: ({ context }) => context.timing.heartbeatTimeoutMs,
    /**
     * Then it is tried once more, because a node without a grant cannot show that its lamps work.
     */
    probation: ({ context }) => context.timing.rightHorizonMs,
  },
  guards: {
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    hasCalls: ({ context }) => context.calls.length > 0,
    hasInputs: ({ context: { inputs, over } }) => sortedKeys(inputs).length > 0 || over.length > 0,
  },
  actions: {
    noteLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    takeInput: assign(({ context, event }) => {
      assertEvent(event, 'lamps.input');
      return withInput(context, event);
    }),
    /** A cabinet that is gone reports no inputs. When it is back it reports all active ones. */
    dropInputs: assign(({ context: { inputs, over } }) => ({
      inputs: {},
      over: [...new Set([...over, ...sortedKeys(inputs)])].sort(),
      shown: null,
    })),
    noteShown: assign(({ context, event }) => {
      assertEvent(event, 'lamps.shown');
      const { lamps: shown } = event;
      return { shown, calls: context.calls.filter((group) => shown[group] !== 'green') };
    }),
    followLog: assign(({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return withCommand(context, event);
    }),
    /** The log has no call that could be cleared. */
    forgetOver: assign(({ event }) => {
      assertEvent(event, 'replica.answered');
      const isRefused =
        event.owner === 'demand' &&
        event.ticket === CLEAR &&
        event.problems.length > 0 &&
        !event.transient;
      return isRefused ? { over: [] } : {};
    }),
    sendDemand: enqueueActions(({ context, enqueue }, { isDark }: { isDark: boolean }) => {
      const { id, leader, intersection } = context;
      const said = { intersection: intersection?.id ?? '', calls: [...context.calls], isDark };
      enqueue.emit({ type: 'demand.changed', ...said });
      if (leader === null || leader === id) return;
      enqueue.emit({ type: 'wire.send', to: leader, message: { type: 'demand.tell', ...said } });
    }),
    proposePreemptions: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, inputs, over } = context;
      const ask = { type: 'replica.request' as const, owner: 'demand' };
      for (const group of sortedKeys(inputs)) {
        if ((inputs[group] ?? 0) > event.at) continue;
        const place = { id: callId(context, group), intersection: intersection?.id ?? '', group };
        const command = { kind: 'preempt.call' as const, ...place, forS: FOR_S, isLocal: true };
        enqueue.emit({ ...ask, ticket: CALL, command });
      }
      for (const group of over) {
        const command = { kind: 'preempt.clear' as const, id: callId(context, group) };
        enqueue.emit({ ...ask, ticket: CLEAR, command });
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
    over: [],
    shown: null,
  }),
  initial: 'alone',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
  },
  states: {
    /** One node serves the whole intersection, or this node serves none. */
    alone: { always: { guard: 'isShared', target: 'shared' } },
    shared: {
      type: 'parallel',
      states: {
        knowledge: {
          on: {
            'election.elected': { actions: 'noteLeader' },
            'lamps.input': { actions: 'takeInput' },
            'lamps.lost': { actions: 'dropInputs' },
            'lamps.shown': { actions: 'noteShown' },
            'replica.committed': { actions: 'followLog' },
            'replica.answered': { actions: 'forgetOver' },
          },
        },
        driver: {
          initial: 'absent',
          states: {
            /** The driver may be back at once. */
            absent: { on: { 'lamps.ready': 'present' }, after: { retry: 'dark' } },
            dark: { on: { 'lamps.ready': 'present' } },
            present: { on: { 'lamps.lost': 'absent', 'lamps.refused': 'refusing' } },
            refusing: {
              on: { 'lamps.lost': 'absent', 'lamps.accepted': 'present' },
              after: { doubt: 'refused' },
            },
            /** For example, latched to flashing. */
            refused: {
              on: { 'lamps.lost': 'absent', 'lamps.accepted': 'present' },
              after: { probation: 'present' },
            },
          },
        },
        /**
         * Sends the demand to the leader while there is any, and once when there is none any more.
         */
        words: {
          initial: 'none',
          on: { 'election.elected': '.none', 'lamps.input': '.none' },
          states: {
            none: {
              always: [
                { guard: cannotLight, target: 'dark' },
                { guard: 'hasCalls', target: 'calls' },
              ],
            },
            dark: {
              entry: { type: 'sendDemand', params: { isDark: true } },
              always: { guard: not(cannotLight), target: 'over' },
              after: { retry: { target: 'dark', reenter: true } },
            },
            calls: {
              entry: { type: 'sendDemand', params: { isDark: false } },
              always: [
                { guard: cannotLight, target: 'dark' },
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
