/**
 * Makes a steered intersection a member of its district. The member is an ordinary node, which
 * votes, replicates the log and estimates the traffic. Only its stage controller is replaced: the
 * replacement passes the plan, cycle time and the traffic estimate on to the steering statechart,
 * and reports the controller's stages. The node has no lamp driver.
 */

import { fromCallback } from 'xstate';
import type { LampHandlers, OpenLamps } from '../../actors/district/io/lamps.ts';
import type { OpenSensors, SensorListener } from '../../actors/district/io/sensors.ts';
import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import {
  createSubscriber,
  type StatusMessage,
  type Subscriber,
  statusMessages,
  withSubscriber,
} from '../../machines/district/operator/status-subscribers.ts';
import type { Events, PhasesInput } from '../../machines/signals/signal-control/phases.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { planOf } from '../../protocol/district/log/free-plans.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { ModeReport } from '../../protocol/district/status/control-mode.ts';
import type { DistrictInputs } from './steering/steering.ts';
import type { ControlMode } from './steering/steering-loop.ts';

export interface MemberOptions {
  readonly intersection: string;
  /** The digest of the description by which the controller is steered. */
  readonly digest: string;
  /** Called at each start of the node: true if it runs another description of the intersection. */
  readonly onDescription: (isDifferent: boolean) => void;
  readonly now: () => number;
  readonly update: (inputs: Partial<DistrictInputs>) => void;
}

/** The I/O of a member's node. It outlives the node's incarnations. */
export class Member {
  readonly #options: MemberOptions;
  #lampHandlers: LampHandlers | undefined;
  #sensorListener: SensorListener | undefined;
  #emit: ((event: Emitted) => void) | undefined;
  #subscribers: readonly Subscriber[] = [];
  #mode: ControlMode = 'monitoring';
  #suspensionCause: string | undefined;
  #prefersPlan = false;
  #lamps: Lamps = {};
  #hasShownLamps = false;
  #isDescribed = false;
  #stage: string | undefined;
  #plan: string | undefined;

  constructor(options: MemberOptions) {
    this.#options = options;
  }

  /** The node is never told that lamps are ready, so it never commands any. */
  readonly lamps: OpenLamps = (_, handlers) => {
    this.#lampHandlers = handlers;
    this.#hasShownLamps = false;
    const close = () => {
      if (this.#lampHandlers === handlers) this.#lampHandlers = undefined;
    };
    return { show: () => {}, leave: () => {}, close };
  };

  readonly sensors: OpenSensors = (_, listener) => {
    this.#sensorListener = listener;
    return {
      close: () => {
        if (this.#sensorListener === listener) this.#sensorListener = undefined;
      },
    };
  };

  /** The actor that replaces the node's `phases` machine. */
  readonly signalControl = fromCallback<Events, PhasesInput, Emitted>(
    ({ input, emit, receive }) => {
      this.#emit = emit;
      this.#isDescribed = digestOf(input.intersection) === this.#options.digest;
      this.#options.onDescription(!this.#isDescribed);
      this.#storePlan(input.plan ?? null);
      this.#prefersPlan = input.intersection?.control === 'coordinated';
      emit({ type: 'mode.changed', ...this.#buildReport() });
      receive((event) => this.#handle(event));
      return () => {
        this.#emit = undefined;
        this.#options.update({ expected: null, offsetMs: null });
      };
    },
  );

  readonly onLamps = (lamps: Lamps): void => {
    this.#lamps = lamps;
    if (Object.keys(lamps).length === 0) this.#stage = undefined;
    this.#hasShownLamps = true;
    this.#lampHandlers?.shown(lamps);
  };

  readonly onFrame = (frame: SensorFrame): void => {
    if (!this.#hasShownLamps) this.onLamps(this.#lamps);
    this.#sensorListener?.(frame);
  };

  readonly onMode = (mode: ControlMode, suspensionCause?: string): void => {
    this.#mode = mode;
    this.#suspensionCause = suspensionCause;
    this.#emit?.({ type: 'mode.changed', ...this.#buildReport() });
    this.#notify(this.#subscribers, { moment: 'asked', ...this.#describe() });
  };

  readonly onStage = (stage: string): void => {
    this.#stage = stage;
    const plan = this.#mode === 'coordinated' && this.#plan !== undefined && { plan: this.#plan };
    this.#emit?.({ type: 'phases.changed', stage, mode: this.#mode, greenS: 0, ...plan });
    this.#notify(this.#subscribers, { moment: 'lit', stage, ...plan });
  };

  #handle(event: Events): void {
    const { intersection } = this.#options;
    if (event.type === 'arrivals.expected') this.#update({ expected: event });
    else if (event.type === 'arrivals.lost') this.#update({ expected: null });
    else if (event.type === 'timebase.changed') {
      this.#update({ offsetMs: event.offsetMs ?? null });
    } else if (event.type === 'timetable.selected') {
      this.#storePlan(event.plan);
    } else if (event.type === 'replica.restored' && event.state.plan) {
      this.#storePlan(runningPlanOf(event.state) ?? null);
    } else if (event.type === 'replica.committed' && event.command.kind === 'plan.adopt') {
      this.#storePlan(planOf(event.command));
      const { id: plan, intersections } = event.command.plan;
      const isPlanned = intersections.some(({ id }) => id === intersection);
      if (isPlanned) this.#notify(this.#subscribers, { moment: 'taken', plan });
    } else if (event.type === 'phases.ask') {
      const subscriber = createSubscriber(event);
      this.#subscribers = withSubscriber(this.#subscribers, subscriber, event.at);
      this.#notify([subscriber], { moment: 'asked', ...this.#describe() }, event.at);
    }
  }

  /** Plans and estimates refer to the node's description, and are useless with another one. */
  #update(inputs: Partial<DistrictInputs>): void {
    if (this.#isDescribed) this.#options.update(inputs);
  }

  #storePlan(plan: Plan | null): void {
    const { intersection } = this.#options;
    this.#plan = plan?.id;
    this.#update({ plan: plan?.intersections.find(({ id }) => id === intersection) ?? null });
  }

  #buildReport(): ModeReport {
    const mode = this.#mode;
    if (mode === 'adaptive') return { mode };
    if (mode === 'coordinated')
      return { mode, reason: this.#prefersPlan ? 'configured' : 'noSensors' };
    return { mode, reason: this.#suspensionCause ?? 'notSteering' };
  }

  #describe() {
    return {
      ...(this.#plan !== undefined && { plan: this.#plan }),
      ...(this.#stage !== undefined && { stage: this.#stage }),
    };
  }

  #notify(
    subscribers: readonly Subscriber[],
    fields: Omit<StatusMessage, 'type' | 'intersection' | 'mode'>,
    at = this.#options.now(),
  ): void {
    const status = { intersection: this.#options.intersection, ...this.#buildReport(), ...fields };
    for (const message of statusMessages(subscribers, at, status)) this.#emit?.(message);
  }
}
