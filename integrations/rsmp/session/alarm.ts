/**
 * The state of one alarm of one component, as defined by the RSMP core specification: active,
 * acknowledged and suspended. The machine emits the changes that must be reported to the
 * supervisor.
 *
 * An alarm becomes unacknowledged whenever it becomes active. While it is suspended, its activation
 * and deactivation are not reported.
 */
import { emit, not, setup, stateIn } from 'xstate';

export type AlarmEvent = {
  readonly type:
    | 'alarm.raise'
    | 'alarm.end'
    | 'alarm.acknowledge'
    | 'alarm.suspend'
    | 'alarm.resume';
};

/**
 * A change of alarm state, with the RSMP alarm specialisation (`aSp`) that identifies the kind of
 * change.
 */
export interface AlarmChange {
  readonly type: 'alarm.changed';
  readonly by: 'Issue' | 'Acknowledge' | 'Suspend';
}

export const alarmMachine = setup({
  types: {} as { events: AlarmEvent; emitted: AlarmChange },
  guards: {
    isNotSuspended: not(stateIn({ suspension: 'suspended' })),
    isInactive: stateIn({ activity: 'inactive' }),
  },
  actions: {
    issue: emit({ type: 'alarm.changed', by: 'Issue' }),
    confirm: emit({ type: 'alarm.changed', by: 'Acknowledge' }),
    suspend: emit({ type: 'alarm.changed', by: 'Suspend' }),
  },
}).createMachine({
  id: 'alarm',
  type: 'parallel',
  states: {
    activity: {
      initial: 'inactive',
      states: {
        inactive: {
          on: {
            'alarm.raise': [
              { guard: 'isNotSuspended', target: 'active', actions: 'issue' },
              { target: 'active' },
            ],
          },
        },
        active: {
          on: {
            'alarm.end': [
              { guard: 'isNotSuspended', target: 'inactive', actions: 'issue' },
              { target: 'inactive' },
            ],
          },
        },
      },
    },
    acknowledgement: {
      initial: 'acknowledged',
      states: {
        acknowledged: { on: { 'alarm.raise': { guard: 'isInactive', target: 'unacknowledged' } } },
        unacknowledged: {
          on: { 'alarm.acknowledge': { target: 'acknowledged', actions: 'confirm' } },
        },
      },
    },
    suspension: {
      initial: 'resumed',
      states: {
        resumed: { on: { 'alarm.suspend': { target: 'suspended', actions: 'suspend' } } },
        suspended: { on: { 'alarm.resume': { target: 'resumed', actions: 'suspend' } } },
      },
    },
  },
});
