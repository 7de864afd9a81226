/** Equivalent mutants, which behave exactly like the signal controller machine. */
const equivalent = {
  'Equivalent: the intersection and the next stage are always defined in this state. The check only narrows the type for the compiler.':
    [
      'isShared: without intersection !== null',
      'canStillSwitch: without !next',
      'isSensorControlled: without !state',
    ],
  'Equivalent: the guard for holding the current green is checked first and already excludes this case.':
    ['canStillSwitch: without isServing(context, preemption)'],
  'Equivalent: the action itself checks whether a transit vehicle has priority.': [
    'always: guard removed (3)',
    'always: target undecided removed',
  ],
  'Equivalent: the `clearing` state immediately detects the operator override, with the same result.':
    ['orders.changed: .ordered becomes phases.startUp.clearing'],
  'Equivalent: the new target is the initial state of the original target.': [
    'lamps.refused: .startUp becomes phases.startUp.waiting',
  ],
  'Equivalent: whether a green is displayed is derived from the lamp states alone.': [
    'storeLampStates: ...context is not assigned',
  ],
};

/** Surviving mutants of the signal controller machine, grouped by reason. */
export const phases = {
  generated: {
    ...equivalent,
    'No test case runs long enough (several minutes) for inaccurate predictions to disable the adaptive planner.':
      ['checkForecast: forecasts is not assigned', 'entry: action checkForecast removed'],
    'No test case changes the set of calls to serve at the start of a green.': [
      'calls: ...callsToServe({ ...context, calls: re… is not assigned',
    ],
    'No test case runs until a stage that an operator requested earlier turns green.': [
      'orders.changed: action updateCalls removed (3)',
      'on: action updateCalls removed',
      'actions: action updateCalls removed',
      'actions: action updateCalls removed (2)',
    ],
    'No test case fires a timer of another machine while the lamps flash under an operator override.':
      ['clock.due: guard removed (3)'],
    'The mutant’s target state immediately makes the same decision as the original one.': [
      'clock.due: held becomes phases.green.sensing',
    ],
  },
  byHand: {
    ...equivalent,
    'The test cases check only emitted events, and the affected state emits none.': [
      'hasNoIntersection: is always false',
      'lamps.ready: target awaitingRightOfWay removed',
    ],
    'No test case fires an unrelated timer at a time when it could be mistaken for the expected one.':
      [
        'isCallTimer: is always true',

        'clock.due: guard removed',
        'on: guard removed',
        'on: guard removed (2)',
        'on: guard removed (3)',
        'clock.due: guard removed (6)',
      ],
    'No test case has a preemption arrive between the decision to change stage and the start of amber.':
      [
        'canStillHold: is always false',
        'canStillHold: without isReplaceable(context, event.at)',
        'always: target held removed (3)',
        'always: guard removed (9)',
        'always: target decided removed (3)',
        'always: target held removed (4)',
        'always: target decided removed (5)',
      ],
    'The next sensor report leads to the same decision within a second.': [
      'isSensorControlled: without activePreemption(context.calls, event.a…',
      'arrivals.lost: action storeEstimate removed',
      'arrivals.expected: action storeEstimate removed (2)',
      'arrivals.expected: action storeEstimate removed (3)',
      'arrivals.expected: target undecided removed',
      'arrivals.expected: action storeEstimate removed (5)',
      'arrivals.lost: target undecided removed',
      'arrivals.expected: action storeEstimate removed (6)',
      'arrivals.expected: action storeEstimate removed (7)',
    ],
    'The next decision overwrites the stale value, and no test case runs long enough to observe it.':
      [
        'selectCalls: calls is not assigned',
        'storeLampStates: shown is not assigned (2)',
        'sendFirstStage: current is not assigned',
        'holdGreen: next is not assigned',
        'calls: ...callsToServe({ ...context, calls: re… is not assigned',
      ],
    'The next timer or sensor report leads to the same decision within a second.': [
      'always: target held removed (2)',
      'always: target decided removed (4)',
    ],
  },
};
