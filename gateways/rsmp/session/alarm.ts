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
  description: 'Tracks one RSMP alarm of one component.',
  type: 'parallel',
  states: {
    activity: {
      description: 'Whether the alarm condition is present.',
      initial: 'inactive',
      states: {
        inactive: {
          description: 'The condition is absent.',
          on: {
            'alarm.raise': [
              {
                description: 'Reports the activation to the supervisor.',
                guard: 'isNotSuspended',
                target: 'active',
                actions: 'issue',
              },
              { description: 'A suspended alarm changes without a report.', target: 'active' },
            ],
          },
        },
        active: {
          description: 'The condition is present.',
          on: {
            'alarm.end': [
              {
                description: 'Reports the deactivation to the supervisor.',
                guard: 'isNotSuspended',
                target: 'inactive',
                actions: 'issue',
              },
              { description: 'A suspended alarm changes without a report.', target: 'inactive' },
            ],
          },
        },
      },
    },
    acknowledgement: {
      description: 'Whether the last activation was acknowledged.',
      initial: 'acknowledged',
      states: {
        acknowledged: {
          description: 'No acknowledgement is outstanding.',
          on: {
            'alarm.raise': {
              description: 'Each activation needs a new acknowledgement.',
              guard: 'isInactive',
              target: 'unacknowledged',
            },
          },
        },
        unacknowledged: {
          description: 'Waits for an acknowledgement.',
          on: {
            'alarm.acknowledge': {
              description: 'Confirms the acknowledgement.',
              target: 'acknowledged',
              actions: 'confirm',
            },
          },
        },
      },
    },
    suspension: {
      description: 'Whether reporting is suspended.',
      initial: 'resumed',
      states: {
        resumed: {
          description: 'Activation and deactivation are reported.',
          on: {
            'alarm.suspend': {
              description: 'Confirms the suspension.',
              target: 'suspended',
              actions: 'suspend',
            },
          },
        },
        suspended: {
          description: 'Activation and deactivation are not reported.',
          on: {
            'alarm.resume': {
              description: 'Confirms that reporting resumes.',
              target: 'resumed',
              actions: 'suspend',
            },
          },
        },
      },
    },
  },
});
