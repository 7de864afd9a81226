/** Equivalent mutants, which behave exactly like the signal controller machine. */
const equivalent = {
  'Equivalent: the intersection and the next stage are always defined in this state. The check only narrows the type for the compiler.':
    [
      'isShared: without intersection !== null',
      'canStillSwitch: without !next',
      'isSensorControlled: without !state',
      'missesWaitingLimit: without !state?.current',
    ],
  'Equivalent: the guard for holding the current green is checked first and already excludes this case.':
    ['canStillSwitch: without isServing(context, preemption)'],
  'Equivalent: the action itself checks whether a transit vehicle has priority.': [
    'green undecided always: guard removed (3)',
    'green undecided always: target undecided removed',
  ],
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
      [
        'checkForecast: forecasts is not assigned',
        'green sensing entry: action checkForecast removed',
        'green decided entry: action refreshMode removed',
      ],
    'No test case receives an estimate while only a priority call rules out sensor control.': [
      'isSensorControlled: without !activePriority(context.calls, event.at)',
    ],
    'No test case requests a stage in the event that ends an operator’s flash.': [
      'ordered orders.changed: action updateCalls removed (2)',
    ],
    'No test case fires a timer of another machine while the lamps flash under an operator override.':
      ['ordered clock.due: guard removed (2)'],
    'No test case fires a timer of another machine while a lamp sequence awaits its renewal.': [
      'isRenewalTimer: is always true',
      'clock.due: guard removed (2)',
    ],
    'One test case covers this outcome of the guard, and its node has no intersection.': [
      'hasNothingToRun: without findSequenceWarnings(intersection).leng…',
    ],
    'No test case leaves actuated control while the sensors report.': [
      'storeEstimate: vehicleCallsMs is not assigned (2)',
    ],
    'No test case has a priority call during a sensor-timed green near the waiting limit.': [
      'missesWaitingLimit: without isSensorDriven(state)',
    ],
    'No test case takes over from the fallback cycle while it shows amber.': [
      'storeLampStates: shown is not assigned',
      'storeLampStates: takeoverAmberMs is not assigned',
    ],
    'The mutant’s target state leads to the original one within the same event, in every test case.':
      [
        'startUp asking clock.due: clearing becomes phases.startUp.assessing',
        'ordered orders.changed: ordered becomes phases.startUp.assessing',
        'green undecided always: held becomes phases.green.switching',
        'green switching always: held becomes phases.green.undecided',
      ],
  },
  byHand: {
    ...equivalent,
    'Only the reports of the control mode change. Their tests are not in this suite.': [
      'storeStartUpCause: lampControl is not assigned',
      'storeEstimate: hasLostSensors is not assigned',
      'flashLamps: lampControl is not assigned',
      'entry: action refreshMode removed',
      'startUp entry: action storeStartUpCause removed',

      'dark lamps.ready: target awaitingRightOfWay removed',
      'awaitingRightOfWay orders.changed: action storeOrders removed',
    ],
    'No test case loses its sensors while the adaptive planner is suspended.': [
      'green decided entry: action refreshMode removed',
    ],
    'The test cases check only emitted events, and the affected state emits none.': [
      'hasNothingToRun: is always false',
    ],
    'No test case fires an unrelated timer at a time when it could be mistaken for the expected one.':
      [
        'isCallTimer: is always true',

        'clock.due: guard removed',
        'startUp waiting clock.due: guard removed',
        'allRed clock.due: guard removed',
        'green switching clock.due: guard removed',
      ],
    'No test case has a preemption arrive between the decision to change stage and the start of amber.':
      [
        'canStillHold: is always false',
        'canStillHold: without isReplaceable(context, event.at)',
        'green switching always: target held removed',
        'green switching always: guard removed (2)',
        'green switching always: target decided removed',
        'green decided always: target held removed',
        'green decided always: target decided removed',
      ],
    'The next sensor report leads to the same decision within a second.': [
      'isSensorControlled: without activePreemption(context.calls, event.a…',
      'arrivals.lost: action storeEstimate removed',
      'green undecided arrivals.expected: action storeEstimate removed',
      'green undecided arrivals.expected: action storeEstimate removed (2)',
      'green sensing arrivals.expected: target undecided removed',
      'green sensing arrivals.expected: action storeEstimate removed (2)',
      'green sensing arrivals.lost: target undecided removed',
      'amber arrivals.expected: action storeEstimate removed',
      'redClearance arrivals.expected: action storeEstimate removed',
    ],
    'The next decision overwrites the stale value, and no test case runs long enough to observe it.':
      [
        'selectCalls: calls is not assigned',
        'storeLampStates: shown is not assigned (2)',

        'holdGreen: next is not assigned',
        'beginGreen: ...callsToServe({ ...context, calls: re… is not assigned',
      ],
    'The next timer or sensor report leads to the same decision within a second.': [
      'green sensing always: target held removed',
      'green held always: target decided removed',
    ],
  },
};
