/**
 * The stage controller of one intersection. It chooses which stage is wanted and when;
 * `transition.ts` then times each signal group. The states `amber` and `redClearance` cover a whole
 * stage change, during which the signal groups change at different times.
 *
 * It never commands a colour directly, only timed sequences that end in red. Because timers can
 * fire late, it decides the next stage and sends it to the lamp driver `sequenceLeadMs` before the
 * current stage ends. The lamps follow the sequence already sent, so a late decision does not
 * change the current signal states.
 *
 * *Coordination.* With a plan and cycle time (`time-base/cycle-time.ts`), each stage ends at its
 * force-off point in the plan's cycle (NTCIP 1202). A node that is out of sync lengthens or shortens
 * its greens within their bounds until it is synchronised again. Without a plan or cycle time, it
 * runs the same stages in free operation. The controller depends on no other node.
 *
 * *Preemption.* A call comes from the log or from a cabinet input. Cabinet inputs do not need the
 * log and take precedence. The called signal group gets green as soon as it is safe: the current
 * green completes its minimum green, amber and red clearance, and a stage with the called group
 * follows. That stage is *held* by repeated short extensions, so the sequence expires on its own if
 * the node crashes. With one sequence for the whole call, only the lamp driver could end the green.
 * After the call, the stages resume in plan order and resynchronise as after any other delay.
 *
 * *Replacing a sequence.* A sequence that has been sent can be replaced until the lamps reach the
 * point where the old and new sequences differ. The lamp driver rejects a late replacement, and
 * this machine then starts again.
 *
 * *Handovers.* With a fallback cycle, a start continues from the driver's schedule if there is one
 * (`resumption.ts`), and each sequence carries its way into the cycle (`fallback-bridge.ts`).
 *
 * *Deciding once.* The calls to serve are selected when a timer fires and are stored in the context
 * (`preemption`, `priority`). Guards read that decision, and actions turn it into a sequence.
 *
 * *Operator overrides.* While a flashing or dark override is active, this machine sends no
 * sequences. The lamp driver ends all greens and maintains the requested state for a few minutes
 * per command, so the override survives a node restart. A stage requested by an operator is held
 * like a preemption stage, but has lower priority than all preemptions.
 *
 * *Control mode.* `mode.ts` decides how the greens are timed. Every action that can change one of its
 * conditions calls `assignWithMode`, and everything else reads the stored decision.
 *
 * *Sensors.* At every sensor update, this machine calls `sensor-control.ts` to decide whether the
 * green ends. A planner in a separate machine would plan from a stale stage instead of the current
 * one.
 *
 * The guards and actions are in `phases-setup.ts`, and the context in `phases-context.ts`.
 */

import { assign } from 'xstate';
import { initialForecastCheck } from './adaptive/forecast-check.ts';
import { INITIAL_MODE } from './phases-mode.ts';
import { phasesSetup } from './phases-setup.ts';

export {
  type Context,
  controllerStateOf,
  type Events,
  type PhasesInput,
} from './phases-context.ts';

/**
 * State machine that controls the signals of one intersection.
 *
 * It runs the stages under fixed-time, coordinated, actuated or adaptive control, and serves
 * preemptions, transit priority and operator overrides. It emits timed lamp sequences as
 * `lamps.show` and reports the start of each green as `phases.changed`. Its input is the node id,
 * the timing parameters, the intersection and an optional initial plan.
 */
export const phasesMachine = phasesSetup.createMachine({
  id: 'phases',
  description: 'Stage controller: chooses the stages and sends timed sequences to the lamp driver.',
  context: ({ input }) => ({
    ...input,
    plan: input.plan ?? null,
    offsetMs: null,
    current: null,
    next: null,
    shown: null,
    calls: [],
    preemption: null,
    priority: null,
    walks: [],
    walkCallsMs: {},
    connectedMs: 0,
    startedMs: 0,
    expected: null,
    forecasts: initialForecastCheck,
    hasLostSensors: false,
    lampControl: 'waiting',
    mode: INITIAL_MODE,
    subscribers: [],
    orders: [],
  }),
  entry: 'refreshMode',
  initial: 'dark',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'replica.committed': {
      description: 'Updates the plan and the calls, and acknowledges operator commands.',
      actions: ['storePlan', 'updateCalls', 'acknowledge'],
    },
    'replica.restored': {
      description: 'Reads the plan and the calls from a snapshot.',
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
    'calls.started': {
      description: 'Records and acknowledges a call whose age is known.',
      actions: ['updateCalls', 'acknowledge'],
    },
    'timekeeper.synced': {
      description: 'Without a time base, cycles count in cluster time.',
      actions: 'storeClockOffset',
    },
    'arrivals.expected': { description: 'Stores the traffic estimate.', actions: 'storeEstimate' },
    'arrivals.lost': {
      description: 'Vehicle detection has failed: discards the traffic estimate.',
      actions: 'storeEstimate',
    },
    'lamps.shown': {
      description: 'Records the signal states, and reports why each green has ended.',
      actions: ['reportTerminations', 'storeLampStates'],
    },
    'lamps.input': {
      description: 'Records a call or a preempt input from the cabinet.',
      actions: ['updateCalls', 'storePedestrianCall'],
    },
    'lamps.lost': {
      description: 'The lamp driver has disconnected.',
      target: '.dark',
      actions: ['updateCalls', { type: 'storeLampControl', params: { lampControl: 'lost' } }],
    },
    'lamps.refused': {
      description: 'The lamp driver has rejected a sequence: starts again.',
      target: '.startUp',
    },
    'orders.changed': [
      {
        description: 'An operator override requests flash or dark.',
        guard: 'hasOrderedLamps',
        target: '.ordered',
        actions: ['storeOrders', 'updateCalls'],
      },
      {
        description: 'Records the active operator overrides.',
        actions: ['storeOrders', 'updateCalls'],
      },
    ],
    'clock.due': [
      {
        description: 'Selects the preemption or priority call to serve.',
        guard: 'isCallTimer',
        actions: 'selectCalls',
      },
      {
        description: "Renews a sequence that was cut at the lamp driver's horizon.",
        guard: 'isRenewalTimer',
        actions: 'renewSequence',
      },
    ],
    'phases.ask': {
      description: 'Status request: responds, and subscribes the operator.',
      actions: 'addSubscriber',
    },
    'node.stopping': {
      description: 'The node is stopping: releases the lamp driver.',
      target: '.stopped',
      actions: ['releaseLamps', { type: 'storeLampControl', params: { lampControl: 'released' } }],
    },
  },
  states: {
    dark: {
      description: 'No lamp driver is connected, so this node controls no lamps.',
      on: {
        'lamps.ready': [
          {
            description: 'The node has no intersection that it can run.',
            guard: 'hasNothingToRun',
          },
          {
            description: 'Several nodes share the intersection.',
            guard: 'isShared',
            target: 'awaitingRightOfWay',
          },
          {
            description: 'The lamp driver has connected.',
            target: 'startUp',
            actions: 'storeConnectionTime',
          },
        ],
        // The lamp driver rejected this node, for example because the driver and the node have
        // different descriptions of the intersection. Ignore the event, because the controller
        // cannot restart without a driver connection.
        'lamps.refused': { description: 'Ignored without a driver connection.' },
        'orders.changed': {
          description: 'Records the active operator overrides.',
          actions: ['storeOrders', 'updateCalls'],
        },
      },
    },
    awaitingRightOfWay: {
      description: 'At a shared intersection, the holder machine controls the lamps.',
      entry: { type: 'storeLampControl', params: { lampControl: 'running' } },
      on: {
        'lamps.refused': { description: 'Left to the holder machine.' },
        'orders.changed': {
          description: 'Only affects the reported mode.',
          actions: 'storeOrders',
        },
      },
    },
    startUp: {
      description: 'Prepares the start-up sequence.',
      entry: 'storeStartUpCause',
      initial: 'waiting',
      on: {
        'orders.changed': {
          description: 'Records the active operator overrides.',
          actions: ['storeOrders', 'updateCalls'],
        },
      },
      states: {
        waiting: {
          description: 'Waits, so that a rejected sequence is not retried immediately.',
          entry: 'scheduleStart',
          on: {
            'clock.due': [
              {
                description: 'The retry delay has elapsed, and a fallback cycle may be playing.',
                guard: 'mustAskDriver',
                target: 'asking',
              },
              {
                description: 'The retry delay has elapsed.',
                guard: 'isStartTimer',
                target: 'clearing',
              },
            ],
          },
        },
        asking: {
          description: 'Asks the lamp driver for its recent and scheduled greens.',
          entry: ['requestSchedule', 'scheduleStart'],
          always: {
            description: 'An operator override requests flash or dark.',
            guard: 'hasOrderedLamps',
            target: '#phases.ordered',
          },
          on: {
            'lamps.scheduleReported': {
              description: 'Finds the running stage in the schedule.',
              target: 'assessing',
              actions: 'assessSchedule',
            },
            'clock.due': {
              description: 'The lamp driver has not answered in time.',
              guard: 'isStartTimer',
              target: 'clearing',
            },
          },
        },
        assessing: {
          description: 'Chooses between the running stage and all-red.',
          always: [
            {
              description: 'A stage is green or scheduled: continues from it.',
              guard: 'isGreenRunning',
              target: '#phases.redClearance',
              actions: 'sendRunningStage',
            },
            {
              description: 'All greens have ended, and no cycle follows.',
              guard: 'isCleared',
              target: '#phases.allRed',
            },
            {
              description: 'The last greens are ending, or the cycle is about to start.',
              guard: 'isChanging',
              target: 'waiting',
              actions: 'discardSchedule',
            },
            { description: 'The lamp driver has no green to continue from.', target: 'clearing' },
          ],
        },
        clearing: {
          description: 'Waits for the greens and ambers of an earlier sequence to end.',
          always: [
            {
              description: 'An operator override requests flash or dark.',
              guard: 'hasOrderedLamps',
              target: '#phases.ordered',
            },
            {
              description: 'All signals are red, flashing or dark.',
              guard: 'isAllRed',
              target: '#phases.allRed',
            },
          ],
        },
      },
    },
    ordered: {
      description: 'An operator override for flashing or dark lamps is active.',
      entry: 'flashLamps',
      on: {
        'clock.due': [
          {
            description: 'Renews the flash or dark command.',
            guard: 'isFlashTimer',
            target: 'ordered',
            reenter: true,
          },
          {
            description: 'Selects the preemption or priority call to serve.',
            guard: 'isCallTimer',
            actions: 'selectCalls',
          },
        ],
        'orders.changed': [
          {
            description: 'The changed overrides still request flash or dark.',
            guard: 'hasOrderedLamps',
            target: 'ordered',
            reenter: true,
            actions: ['storeOrders', 'updateCalls'],
          },
          {
            description: 'The flash or dark override has ended.',
            target: 'startUp',
            actions: ['storeOrders', 'updateCalls'],
          },
        ],
      },
    },
    allRed: {
      description: 'Start-up all-red, before the first stage.',
      entry: 'sendFirstStage',
      on: {
        'clock.due': {
          description: 'The start-up all-red has ended.',
          guard: 'isChangeTimer',
          target: 'green',
        },
      },
    },
    green: {
      description: 'A stage is green.',
      entry: 'beginGreen',
      initial: 'undecided',
      states: {
        undecided: {
          description: 'The green runs to its planned end; no next stage is chosen yet.',
          always: [
            {
              description: 'This stage serves a preemption: holds it.',
              guard: 'isPreemptionServed',
              target: 'held',
            },
            {
              description: 'A preemption needs another stage.',
              guard: 'needsPreemptionStage',
              target: 'decided',
            },
            {
              description: 'Transit signal priority: extends or shortens the green.',
              guard: 'hasPriority',
              target: 'undecided',
              reenter: true,
              actions: 'applyPriority',
            },
            {
              description: 'The end that sensors have left would break the waiting limit.',
              guard: 'missesWaitingLimit',
              target: 'decided',
            },
          ],
          on: {
            'clock.due': {
              description: 'The green is about to reach its planned end.',
              guard: 'isDecisionTimer',
              target: 'decided',
            },
            'arrivals.expected': [
              {
                description: 'Vehicle detection takes over the timing of the green.',
                guard: 'isSensorControlled',
                target: 'sensing',
                actions: 'storeEstimate',
              },
              { description: 'Stores the traffic estimate.', actions: 'storeEstimate' },
            ],
          },
        },
        sensing: {
          description:
            'Actuated or adaptive control: each sensor update either extends or ends the green.',
          entry: ['checkForecast', 'adaptGreen'],
          always: [
            {
              description: 'This stage serves a preemption: holds it.',
              guard: 'isPreemptionServed',
              target: 'held',
            },
            {
              description: 'A preemption needs another stage.',
              guard: 'needsPreemptionStage',
              target: 'decided',
            },
            {
              description: 'A transit vehicle requests priority.',
              guard: 'hasPriority',
              target: 'undecided',
            },
            {
              description: 'Gap-out, max-out or force-off: the next stage is chosen.',
              guard: 'hasNext',
              target: 'switching',
            },
          ],
          on: {
            'arrivals.expected': [
              {
                description: 'Sensor update: extends or ends the green.',
                guard: 'isSensorControlled',
                target: 'sensing',
                reenter: true,
                actions: 'storeEstimate',
              },
              {
                description: 'Vehicle detection no longer times the green.',
                target: 'undecided',
                actions: 'storeEstimate',
              },
            ],
            'arrivals.lost': {
              description: 'Vehicle detection has failed.',
              target: 'undecided',
              actions: 'storeEstimate',
            },
            // Sensor updates normally trigger the decision to end the green. This timer is the
            // fallback if no readings arrive in time.
            'clock.due': {
              description: 'No sensor update has extended the green in time.',
              guard: 'isDecisionTimer',
              target: 'decided',
            },
          },
        },
        switching: {
          description: 'Actuated or adaptive control has sent the next stage.',
          always: [
            {
              description: 'A preemption needs this green: cancels the change.',
              guard: 'canStillHold',
              target: 'held',
            },
            {
              description: 'A preemption needs another next stage: replaces it.',
              guard: 'canStillSwitch',
              target: 'decided',
            },
          ],
          on: {
            'clock.due': {
              description: 'The green has ended.',
              guard: 'isChangeTimer',
              target: '#phases.amber',
            },
          },
        },
        held: {
          description: 'The current green is held for a preemption.',
          entry: ['reportHeld', 'holdGreen'],
          always: {
            description: 'A preemption needs another stage.',
            guard: 'needsPreemptionStage',
            target: 'decided',
          },
          on: {
            'clock.due': [
              {
                description: 'The preemption continues: extends the green.',
                guard: 'mustExtendHold',
                target: 'held',
                reenter: true,
              },
              {
                description: 'The preemption has ended.',
                guard: 'isDecisionTimer',
                target: 'decided',
              },
              {
                description: 'Selects the calls, and reports a new one that this green serves.',
                guard: 'isCallTimer',
                actions: ['selectCalls', 'reportHeld'],
              },
            ],
          },
        },
        decided: {
          description: 'The next stage has been sent to the lamp driver.',
          entry: ['refreshMode', 'sendNextStage'],
          always: [
            {
              description: 'A preemption needs this green: cancels the change.',
              guard: 'canStillHold',
              target: 'held',
            },
            {
              description: 'A preemption needs another next stage: replaces it.',
              guard: 'canStillSwitch',
              target: 'decided',
              reenter: true,
            },
          ],
          on: {
            'clock.due': {
              description: 'The green has ended.',
              guard: 'isChangeTimer',
              target: '#phases.amber',
            },
          },
        },
      },
    },
    amber: {
      description: 'Yellow change interval of the signal groups that end.',
      entry: ['redirectChange', 'scheduleAmberEnd'],
      on: {
        'clock.due': [
          {
            description: 'The yellow change interval has ended.',
            guard: 'isChangeTimer',
            target: 'redClearance',
          },
          {
            description: 'Selects the calls; a preemption may replace the next stage.',
            guard: 'isCallTimer',
            target: 'amber',
            reenter: true,
            actions: 'selectCalls',
          },
        ],
        'arrivals.expected': {
          description: 'Sensor update: adjusts the stage change in progress.',
          actions: ['storeEstimate', 'adjustChange'],
        },
      },
    },
    redClearance: {
      description: 'Red clearance interval before the next stage.',
      entry: ['redirectChange', 'scheduleGreenStart'],
      on: {
        'clock.due': [
          {
            description: 'The red clearance interval has ended.',
            guard: 'isChangeTimer',
            target: 'green',
          },
          {
            description: 'Selects the calls; a preemption may replace the next stage.',
            guard: 'isCallTimer',
            target: 'redClearance',
            reenter: true,
            actions: 'selectCalls',
          },
        ],
        'arrivals.expected': {
          description: 'Sensor update: adjusts the stage change in progress.',
          actions: ['storeEstimate', 'adjustChange', 'scheduleGreenStart'],
        },
      },
    },
    stopped: {
      description: 'The node sends no more lamp commands.',
      on: {
        'lamps.lost': { description: 'Ignored after the stop.' },
        'lamps.refused': { description: 'Ignored after the stop.' },
        'node.stopping': { description: 'Ignored after the stop.' },
        'orders.changed': { description: 'Ignored after the stop.' },
      },
    },
  },
});
