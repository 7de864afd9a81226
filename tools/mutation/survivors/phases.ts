/** Mutants that behave exactly like the machine. */
const equivalent = {
  'Does the same: this state is not entered without an intersection or a next stage. The check is for the compiler.':
    [
      'isShared: without intersection !== null',
      'canStillSwitch: without !next',
      'isSensing: without !situation',
    ],
  'Does the same: canStillHold, which is checked first, excludes this already.': [
    'canStillSwitch: without isServing(context, preemption)',
  ],
  'Does the same: the action checks for itself whether a transit vehicle has priority.': [
    'always: guard removed (3)',
    'always: target undecided removed',
  ],
  'Does the same: whoever clears the intersection sees at once that people ordered other lamps.': [
    'orders.changed: .ordered becomes phases.startUp.clearing',
  ],
  'Does the same: the new target is the initial state of the original target.': [
    'lamps.refused: .startUp becomes phases.startUp.waiting',
  ],
  'Does the same: whether a green is shown is read from the lamps alone.': [
    'takeShown: ...context is not assigned',
  ],
};

/** Surviving mutants of the signal controller, by the reason why they survive. */
export const phases = {
  generated: {
    ...equivalent,
    'No row lasts for the minutes after which forecasts are doubted.': [
      'checkForecast: forecasts is not assigned',
      'entry: action checkForecast removed',
    ],
    'No row has the calls to serve change when a green begins.': [
      'calls: ...callsToServe(left, next, event.at) is not assigned',
    ],
    'No row goes on to a green that would show a stage ordered before.': [
      'orders.changed: action takeCall removed (3)',
      'on: action takeCall removed',
      'actions: action takeCall removed',
      'actions: action takeCall removed (2)',
    ],
    'No row has the alarm of another machine while lamps flash by order.': [
      'clock.due: guard removed (3)',
    ],
    'The other state goes on to the same decision at once.': [
      'clock.due: held becomes phases.green.sensing',
    ],
  },
  byHand: {
    ...equivalent,
    'Rows look at the events emitted, not at a state in which there are none.': [
      'hasNoIntersection: is always false',
      'lamps.ready: target awaitingRightOfWay removed',
    ],
    'No row has the alarm of another machine, or another alarm, come just when it would be taken for the right one.':
      [
        'isCall: is always true',

        'clock.due: guard removed',
        'on: guard removed',
        'on: guard removed (2)',
        'on: guard removed (3)',
        'clock.due: guard removed (6)',
      ],
    'No row has a preemption come between a decision and the amber that it begins with.': [
      'canStillHold: is always false',
      'canStillHold: without isReplaceable(context, event.at)',
      'always: target held removed (3)',
      'always: guard removed (9)',
      'always: target decided removed (3)',
      'always: target held removed (4)',
      'always: target decided removed (5)',
    ],
    'The next report of the sensors leads to the same decision within a second.': [
      'isSensing: without standingPreemption(context.calls, event…',
      'arrivals.lost: action takeExpected removed',
      'arrivals.expected: action takeExpected removed (2)',
      'arrivals.expected: action takeExpected removed (3)',
      'arrivals.expected: target undecided removed',
      'arrivals.expected: action takeExpected removed (5)',
      'arrivals.lost: target undecided removed',
      'arrivals.expected: action takeExpected removed (6)',
      'arrivals.expected: action takeExpected removed (7)',
    ],
    'No row looks so far ahead: what is left over is overwritten by the next decision.': [
      'chooseCalls: calls is not assigned',
      'takeShown: shown is not assigned (2)',
      'sendFirstStage: now is not assigned',
      'holdGreen: next is not assigned',
      'walks: calls is not assigned',
      'calls: ...callsToServe(left, next, event.at) is not assigned',
    ],
    'The next alarm or report of the sensors leads to the same decision within a second.': [
      'always: target held removed (2)',
      'always: target decided removed (4)',
    ],
  },
};
