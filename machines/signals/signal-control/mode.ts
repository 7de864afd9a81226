/**
 * Selects the control mode of one intersection, and states why it is not adaptive.
 *
 * Each region lists its transitions in order of precedence and ends with an unguarded one. The state
 * therefore follows from the latest conditions alone, and no fallback outlasts its cause. Rejected
 * alternative: a mode that an operator sets in the log, which would stay in effect after the sensors
 * that it depends on have failed.
 *
 * The stage controller needs the decision for the event that it is handling, and a response over the
 * bus would come one sensor update late. It therefore runs this statechart through `selectMode`
 * whenever a condition changes. The node's `mode` actor receives the same event, takes the same
 * transitions and reports them. No mode affects a minimum green or a clearance.
 */

import { and, assign, enqueueActions, initialTransition, not, setup, transition } from 'xstate';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { ModeReason, ModeReport } from '../../../protocol/district/status/control-mode.ts';
import { INITIAL_REPORT } from '../../../protocol/district/status/control-mode.ts';
import type { Conditions } from './mode-conditions.ts';

export type Events = FactOf<'phases.assessed'>;

export interface GreenTiming {
  readonly mode: 'external' | 'adaptive' | 'actuated' | 'coordinated' | 'fixed' | 'free';
  /** Set if sensors, not a plan, select the stages. */
  readonly sensorMode?: 'adaptive' | 'actuated';
  /** True if adaptive control runs within the plan's cycle. */
  readonly keepsCycle?: boolean;
  readonly runsProgram?: boolean;
  /** True if the program takes the splits and the offset of a plan that stretches it. */
  readonly followsPlannedProgram?: boolean;
}

export interface Limit {
  readonly reason?: ModeReason;
  readonly ignoresSensors?: boolean;
}

export interface Interrupt {
  readonly mode?: 'shared' | 'flash' | 'dark' | 'manual' | 'preempted';
  readonly reason?: ModeReason;
}

export interface Context {
  readonly greens: GreenTiming;
  readonly limit: Limit;
  readonly interrupt: Interrupt;
  readonly reported: ModeReport;
}

/** What the stage controller must do, and what it reports to operators. */
export interface ModeDecision extends Omit<GreenTiming, 'mode'> {
  readonly ignoresSensors?: boolean;
  readonly report: ModeReport;
}

export const isSameReport = (a: ModeReport, b: ModeReport): boolean =>
  a.mode === b.mode && a.reason === b.reason;

const buildReport = ({ greens, limit, interrupt }: Context): ModeReport => {
  const reason = interrupt.reason ?? limit.reason;
  return { mode: interrupt.mode ?? greens.mode, ...(reason && { reason }) };
};

const hasEstimate = ({ detection }: Conditions): boolean =>
  detection !== 'absent' && detection !== 'lost';

/** True if the estimate or the planner is unfit. An external controller needs neither. */
const isUnreliable = (now: Conditions): boolean =>
  now.detection !== 'external' &&
  (now.hasMispredicted || (hasEstimate(now) && now.detection !== 'good'));

const canUseSensors = (now: Conditions): boolean =>
  hasEstimate(now) && !now.hasFixedOrder && !isUnreliable(now);

const canCoordinate = ({ control, hasPlan, runsFree, isSynced }: Conditions): boolean =>
  (control === 'adaptive' || control === 'coordinated') && hasPlan && !runsFree && isSynced;

const prefersActuation = (now: Conditions): boolean =>
  now.control === 'actuated' ||
  (now.control === 'coordinated' && (!canCoordinate(now) || now.keepsActuation));

/** Creates a guard on the conditions. The machine has no other event. */
const when =
  (holds: (now: Conditions) => boolean) =>
  ({ event }: { event: Events }): boolean =>
    holds(event);

/**
 * State machine that selects the control mode of one intersection.
 *
 * It receives the conditions as `phases.assessed`, and emits `mode.changed` whenever the mode or the
 * reason for it changes. It has no input.
 */
export const modeMachine = setup({
  types: {} as { context: Context; events: Events; emitted: Emitted },
  guards: {
    canAdapt: when((now) => now.control === 'adaptive' && canUseSensors(now)),
    hasStageRequest: when(({ detection }) => detection === 'external'),
    hasExternalController: and(['canAdapt', 'hasStageRequest']),
    canActuate: when((now) => prefersActuation(now) && canUseSensors(now)),
    canCoordinate: when(canCoordinate),
    needsCycle: when(({ needsCycle = false }) => needsCycle),
    mustKeepCycle: and(['canAdapt', 'needsCycle', 'canCoordinate']),
    canLeavePlan: and(['canAdapt', not('needsCycle')]),
    lacksCycleTime: and(['canAdapt', 'needsCycle', not('canCoordinate')]),
    runsFree: when(({ runsFree = false }) => runsFree),
    actuatesFreely: when(
      (now) => now.control === 'coordinated' && !!now.runsFree && hasEstimate(now),
    ),
    /** A program that replaces an unfit estimate is a fallback, even if the plan equals it. */
    isProgramPlanned: when(
      (now) =>
        now.hasProgram &&
        now.keepsTimetable &&
        canCoordinate(now) &&
        (now.hasFixedOrder || !hasEstimate(now) || !isUnreliable(now)),
    ),
    needsProgram: when(
      (now) =>
        now.hasProgram &&
        (now.control === 'fixed' ||
          now.keepsTimetable ||
          isUnreliable(now) ||
          (now.hasFixedOrder && !now.hasPlan)),
    ),
    isPlannerSuspended: when((now) => now.hasMispredicted && now.detection === 'good'),
    runsConfiguredMode: when(
      (now) =>
        now.control === 'fixed' ||
        (now.control === 'actuated' && hasEstimate(now)) ||
        (now.control === 'coordinated' && canCoordinate(now)),
    ),
    lacksPlan: and(['wantsCoordination', not('hasPlan')]),
    isShared: when(({ control }) => control === 'shared'),
    wantsCoordination: when(({ control, runsFree }) => control === 'coordinated' && !runsFree),
    detectsNothing: when(({ detection }) => detection === 'noDetections'),
    detectsTooLittle: when(({ detection }) => detection === 'lowDetectionRate'),
    hasLostSensors: when(({ detection }) => detection === 'lost'),
    hasNoSensors: when(({ detection }) => detection === 'absent'),
    hasFlashOrder: when(({ orderedLamps }) => orderedLamps === 'amber'),
    hasDarkOrder: when(({ orderedLamps }) => orderedLamps === 'dark'),
    awaitsLamps: when(({ lampControl }) => lampControl === 'waiting'),
    hasLostDriver: when(({ lampControl }) => lampControl === 'lost'),
    isRejected: when(({ lampControl }) => lampControl === 'rejected'),
    isStarting: when(({ lampControl }) => lampControl === 'starting'),
    isStopping: when(({ lampControl }) => lampControl === 'released'),
    hasManualCall: when(({ call }) => call === 'manual'),
    hasPreemption: when(({ call }) => call === 'preemption'),
    hasPlan: when(({ hasPlan }) => hasPlan),
    hasFixedOrder: when(({ hasFixedOrder }) => hasFixedOrder),
    isCallServed: when(({ isCallServed }) => isCallServed),
    servesManualCall: and(['hasManualCall', 'isCallServed']),
    isUnreported: ({ context }) => !isSameReport(buildReport(context), context.reported),
  },
  actions: {
    setTiming: assign((_, greens: GreenTiming) => ({ greens })),
    /** Without cycle time, a plan's splits still apply. A fallback runs the program unchanged. */
    keepPlannedProgram: assign(({ context, event }) => ({
      greens: { ...context.greens, followsPlannedProgram: !isUnreliable(event) },
    })),
    setLimit: assign((_, limit: Limit) => ({ limit })),
    setInterrupt: assign((_, interrupt: Interrupt) => ({ interrupt })),
    ignoreSensors: assign(({ context }) => ({
      limit: { ...context.limit, ignoresSensors: true },
    })),
    /** An unfit estimate cannot affect a program, but it must be withheld from a plan. */
    withholdEstimate: assign(({ context, event }) => ({
      limit: { ...context.limit, ignoresSensors: !event.hasProgram || !!event.runsFree },
    })),
    report: enqueueActions(({ context, enqueue }) => {
      const reported = buildReport(context);
      enqueue.assign({ reported });
      enqueue.emit({ type: 'mode.changed', ...reported });
    }),
  },
}).createMachine({
  id: 'mode',
  description: 'Selects the control mode, and reports why it is not adaptive.',
  context: {
    greens: { mode: 'free' },
    limit: {},
    interrupt: {},
    reported: INITIAL_REPORT,
  },
  type: 'parallel',
  always: {
    description: 'The mode or its reason has changed.',
    guard: 'isUnreported',
    actions: 'report',
  },
  states: {
    timing: {
      description: 'How the greens are timed: the best method that is allowed and has its data.',
      initial: 'free',
      on: {
        'phases.assessed': [
          {
            description: 'The sensor frame requests a stage.',
            guard: 'hasExternalController',
            target: '.external',
          },
          {
            description: 'Nothing reports the arrivals of a fast approach.',
            guard: 'mustKeepCycle',
            target: '.adaptiveInCycle',
          },
          {
            description: 'The traffic estimate is usable, and no fast approach needs the plan.',
            guard: 'canLeavePlan',
            target: '.adaptive',
          },
          {
            description: 'Sensors are usable, and no plan takes precedence.',
            guard: 'canActuate',
            target: '.actuated',
          },
          { description: 'The plan has no cycle here.', guard: 'runsFree', target: '.free' },
          {
            description: 'The plan keeps the program’s green intervals.',
            guard: 'isProgramPlanned',
            target: '.timetable',
          },
          {
            description: 'The program takes precedence over the plan.',
            guard: 'needsProgram',
            target: '.program',
          },
          {
            description: 'A plan and cycle time are known.',
            guard: 'canCoordinate',
            target: '.coordinated',
          },
          { description: 'Only the splits are known.', guard: 'hasPlan', target: '.fixed' },
          { description: 'No timing is known.', target: '.free' },
        ],
      },
      states: {
        external: {
          description: 'An external controller selects the stages.',
          entry: { type: 'setTiming', params: { mode: 'external', sensorMode: 'adaptive' } },
        },
        adaptiveInCycle: {
          description: 'The greens adapt within the plan’s cycle.',
          entry: { type: 'setTiming', params: { mode: 'adaptive', keepsCycle: true } },
        },
        adaptive: {
          description: 'The planner selects the stages.',
          entry: { type: 'setTiming', params: { mode: 'adaptive', sensorMode: 'adaptive' } },
        },
        actuated: {
          description: 'Greens end at a gap or at their maximum.',
          entry: { type: 'setTiming', params: { mode: 'actuated', sensorMode: 'actuated' } },
        },
        timetable: {
          description: 'The program runs as part of the plan.',
          entry: {
            type: 'setTiming',
            params: { mode: 'coordinated', runsProgram: true, followsPlannedProgram: true },
          },
        },
        program: {
          description: 'The program runs with its exact times.',
          entry: [
            { type: 'setTiming', params: { mode: 'fixed', runsProgram: true } },
            'keepPlannedProgram',
          ],
        },
        coordinated: {
          description: 'The plan runs on cycle time.',
          entry: { type: 'setTiming', params: { mode: 'coordinated' } },
        },
        fixed: {
          description: 'Fixed splits run without coordination.',
          entry: { type: 'setTiming', params: { mode: 'fixed' } },
        },
        free: {
          description: 'The stages run in turn, for the splits of a free plan or default times.',
          entry: { type: 'setTiming', params: { mode: 'free' } },
        },
      },
    },
    limit: {
      description: 'What rules out adaptive control, or the mode of the district file.',
      initial: 'noSensors',
      on: {
        'phases.assessed': [
          {
            description: 'An operator has ordered fixed-time control.',
            guard: 'hasFixedOrder',
            target: '.override',
          },
          {
            description: 'No approach reports vehicles.',
            guard: 'detectsNothing',
            target: '.noDetections',
          },
          {
            description: 'The sensors miss most vehicles.',
            guard: 'detectsTooLittle',
            target: '.lowDetectionRate',
          },
          {
            description: 'Queues were much longer than predicted.',
            guard: 'isPlannerSuspended',
            target: '.misprediction',
          },
          {
            description: 'The district file sets another mode, which has its data.',
            guard: 'runsConfiguredMode',
            target: '.configured',
          },
          {
            description: 'The plan lets it run free.',
            guard: 'actuatesFreely',
            target: '.freePlan',
          },
          { description: 'Coordination has no plan.', guard: 'lacksPlan', target: '.noPlan' },
          {
            description: 'Coordination has no cycle time.',
            guard: 'wantsCoordination',
            target: '.noClusterTime',
          },
          {
            description: 'The sensors have failed or stopped reporting.',
            guard: 'hasLostSensors',
            target: '.sensorsLost',
          },
          {
            description: 'No sensor has worked since the start.',
            guard: 'hasNoSensors',
            target: '.noSensors',
          },
          {
            description: 'The sensor frame requests a stage.',
            guard: 'hasExternalController',
            target: '.externalController',
          },
          {
            description: 'A fast approach needs the plan’s cycle, which has no cycle time.',
            guard: 'lacksCycleTime',
            target: '.noClusterTime',
          },
          { description: 'Nothing restricts the mode.', target: '.none' },
        ],
      },
      states: {
        override: {
          description: 'Sensors are ignored until the override ends.',
          entry: [{ type: 'setLimit', params: { reason: 'override' } }, 'ignoreSensors'],
        },
        noDetections: {
          description: 'Waits for a detected vehicle.',
          entry: [{ type: 'setLimit', params: { reason: 'noDetections' } }, 'withholdEstimate'],
        },
        lowDetectionRate: {
          description: 'Waits for a better detection rate.',
          entry: [{ type: 'setLimit', params: { reason: 'lowDetectionRate' } }, 'withholdEstimate'],
        },
        misprediction: {
          description: 'The planner is suspended, and is retried later.',
          entry: [{ type: 'setLimit', params: { reason: 'misprediction' } }, 'withholdEstimate'],
        },
        configured: {
          description: 'The mode of the district file runs.',
          entry: { type: 'setLimit', params: { reason: 'configured' } },
        },
        freePlan: {
          description: 'Actuated control runs until the plan changes.',
          entry: { type: 'setLimit', params: { reason: 'freePlan' } },
        },
        noPlan: {
          description: 'Waits for a plan.',
          entry: { type: 'setLimit', params: { reason: 'noPlan' } },
        },
        noClusterTime: {
          description: 'Waits for clock synchronisation.',
          entry: { type: 'setLimit', params: { reason: 'noClusterTime' } },
        },
        sensorsLost: {
          description: 'Waits for the sensors to recover.',
          entry: { type: 'setLimit', params: { reason: 'sensorsLost' } },
        },
        noSensors: {
          description: 'Waits for the first traffic estimate.',
          entry: { type: 'setLimit', params: { reason: 'noSensors' } },
        },
        externalController: {
          description: 'The planner resumes when the requests end.',
          entry: { type: 'setLimit', params: { reason: 'externalController' } },
        },
        none: {
          description: 'Adaptive control is available.',
          entry: { type: 'setLimit', params: {} },
        },
      },
    },
    interrupt: {
      description: 'What takes precedence over the timing of the greens.',
      initial: 'awaitingLamps',
      on: {
        'phases.assessed': [
          {
            description: 'An operator has ordered flash.',
            guard: 'hasFlashOrder',
            target: '.flash',
          },
          {
            description: 'An operator has ordered dark lamps.',
            guard: 'hasDarkOrder',
            target: '.dark',
          },
          {
            description: 'The node has not taken control yet.',
            guard: 'awaitsLamps',
            target: '.awaitingLamps',
          },
          {
            description: 'The lamp driver has disconnected.',
            guard: 'hasLostDriver',
            target: '.lampDriverLost',
          },
          {
            description: 'The lamp driver has rejected a sequence.',
            guard: 'isRejected',
            target: '.commandRejected',
          },
          {
            description: 'The node is taking control of the lamps.',
            guard: 'isStarting',
            target: '.startUp',
          },
          { description: 'The node is stopping.', guard: 'isStopping', target: '.stopping' },
          {
            description: 'Several nodes share the intersection.',
            guard: 'isShared',
            target: '.shared',
          },
          {
            description: 'The stage that an operator ordered is green.',
            guard: 'servesManualCall',
            target: '.manual',
          },
          {
            description: 'An operator has ordered another stage.',
            guard: 'hasManualCall',
            target: '.enteringManual',
          },
          {
            description: 'The called signal group is green.',
            guard: 'isCallServed',
            target: '.preempted',
          },
          {
            description: 'A preemption needs another stage.',
            guard: 'hasPreemption',
            target: '.enteringPreemption',
          },
          { description: 'Nothing interrupts the timing.', target: '.none' },
        ],
      },
      states: {
        shared: {
          description: 'Right-of-way leases time the greens.',
          entry: {
            type: 'setInterrupt',
            params: { mode: 'shared', reason: 'sharedIntersection' },
          },
        },
        flash: {
          description: 'The lamps flash.',
          entry: { type: 'setInterrupt', params: { mode: 'flash', reason: 'override' } },
        },
        dark: {
          description: 'The lamps are off.',
          entry: { type: 'setInterrupt', params: { mode: 'dark', reason: 'override' } },
        },
        awaitingLamps: {
          description: 'Waits for the lamp driver and the start-up checks.',
          entry: { type: 'setInterrupt', params: { reason: 'awaitingLamps' } },
        },
        lampDriverLost: {
          description: 'Waits for the lamp driver to reconnect.',
          entry: { type: 'setInterrupt', params: { reason: 'lampDriverLost' } },
        },
        commandRejected: {
          description: 'Start-up is retried until a green begins.',
          entry: { type: 'setInterrupt', params: { reason: 'commandRejected' } },
        },
        startUp: {
          description: 'Waits for the first green.',
          entry: { type: 'setInterrupt', params: { reason: 'startUp' } },
        },
        stopping: {
          description: 'The lamp driver has been released.',
          entry: { type: 'setInterrupt', params: { reason: 'stopping' } },
        },
        manual: {
          description: 'The green is held for an operator.',
          entry: { type: 'setInterrupt', params: { mode: 'manual', reason: 'override' } },
        },
        enteringManual: {
          description: 'Changes to the ordered stage.',
          entry: { type: 'setInterrupt', params: { reason: 'override' } },
        },
        preempted: {
          description: 'The green is held for a preemption.',
          entry: { type: 'setInterrupt', params: { mode: 'preempted', reason: 'preemption' } },
        },
        enteringPreemption: {
          description: 'Changes to the called stage.',
          entry: { type: 'setInterrupt', params: { reason: 'preemption' } },
        },
        none: {
          description: 'Normal operation.',
          entry: { type: 'setInterrupt', params: {} },
        },
      },
    },
  },
});

const [initialSnapshot] = initialTransition(modeMachine);

/** Returns the decision that the statechart reaches on an event. */
export const selectMode = (event: Events): ModeDecision => {
  const [{ context }] = transition(modeMachine, initialSnapshot, event);
  const { mode: _, ...greens } = context.greens;
  const { ignoresSensors } = context.limit;
  return { ...greens, ...(ignoresSensors && { ignoresSensors }), report: context.reported };
};
