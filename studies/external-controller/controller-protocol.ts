/** The messages between Greenwave and an external controller (`docs/study/own-controller.md`). */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { PedestrianReading, Reading } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link, Stage } from '../../protocol/district/district.ts';

/** Increases only if a field is removed or changes its meaning. */
export const CONTROLLER_PROTOCOL_VERSION = 1;

/** The first message to a controller: the intersections that it controls, and their links. */
export interface ControllerLayout {
  readonly type: 'layout';
  readonly version: number;
  /** The seed of the run, for a controller that uses random numbers. */
  readonly seed: number;
  readonly intersections: readonly {
    readonly id: string;
    readonly groups: Intersection['groups'];
    readonly lanes: NonNullable<Intersection['lanes']>;
    /** The stages that the controller may request. */
    readonly stages: readonly Required<Stage>[];
    readonly maxWaitS: number;
  }[];
  readonly links: readonly Link[];
}

/** The vehicles within sensor range that use one lane and one signal group. */
export interface ControllerQueue {
  readonly lane: string;
  readonly group: string;
  readonly vehicles: number;
  readonly stopped: number;
}

/** The signals and the traffic of one intersection. */
export interface IntersectionState {
  /** The stage that is green or that the signals are changing to; null if it is not in the layout. */
  readonly stage: string | null;
  /** The time for which `stage` has been green; 0 during a stage change. */
  readonly greenS: number;
  readonly lamps: Lamps;
  readonly queues: readonly ControllerQueue[];
  readonly readings: readonly Reading[];
  readonly people: readonly PedestrianReading[];
}

/** The message that a controller receives after each simulation step. */
export interface ControllerStep {
  readonly type: 'step';
  /** The number of the step, from 1. */
  readonly step: number;
  /** The time since the start of the scenario. */
  readonly timeS: number;
  readonly intersections: Readonly<Record<string, IntersectionState>>;
}

/**
 * A controller that runs in the same process. It is called once with the layout, and returns a
 * function that names the wanted stage of each intersection, by id, after each step.
 */
export type CreateController = (
  layout: ControllerLayout,
) => (step: ControllerStep) => Readonly<Record<string, string>>;

/** The reasons for which an intersection falls back to adaptive control. */
export type FallbackReason = 'late' | 'invalid' | 'omitted' | 'exited';

export interface ControllerFailure {
  readonly reason: FallbackReason;
  readonly message: string;
}

/** A controller's answer to a step. `stages` has not been validated. */
export type Answer = { readonly stages: unknown } | ControllerFailure;

export interface ControllerConnection {
  /** Never rejects. */
  ask(step: ControllerStep): Promise<Answer>;
  close(): Promise<void>;
}

const EXCERPT_CHARS_MAX = 80;

/** Quotes the start of a controller's text for a message, without control characters. */
export const quoteExcerpt = (text: string): string =>
  JSON.stringify(text.length > EXCERPT_CHARS_MAX ? `${text.slice(0, EXCERPT_CHARS_MAX)}…` : text);

export interface ControllerSetup {
  /** A shell command, or a controller that runs in this process. */
  readonly source: string | CreateController;
  readonly timeoutS: number;
  /** Called when a fallback begins or ends. */
  readonly onNotice?: ((message: string) => void) | undefined;
}
