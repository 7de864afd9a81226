/**
 * One alarm of one component, as the core of RSMP describes it: whether it is active, acknowledged
 * and suspended. It emits what the supervisor has to be told.
 *
 * An alarm is unacknowledged whenever it becomes active. While it is suspended, its beginning and end
 * are not told.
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

/** What changed, by the names of the protocol. */
export interface AlarmChange {
  readonly type: 'alarm.changed';
  readonly by: 'Issue' | 'Acknowledge' | 'Suspend';
}

export const alarmMachine = setup({
  types: {} as { events: AlarmEvent; emitted: AlarmChange },
  guards: {
    isTold: not(stateIn({ suspension: 'suspended' })),
    isNew: stateIn({ activity: 'inactive' }),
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
              { guard: 'isTold', target: 'active', actions: 'issue' },
              { target: 'active' },
            ],
          },
        },
        active: {
          on: {
            'alarm.end': [
              { guard: 'isTold', target: 'inactive', actions: 'issue' },
              { target: 'inactive' },
            ],
          },
        },
      },
    },
    acknowledgement: {
      initial: 'acknowledged',
      states: {
        acknowledged: { on: { 'alarm.raise': { guard: 'isNew', target: 'unacknowledged' } } },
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
