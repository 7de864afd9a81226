/** Input and result types shared by the signal forecast modules. */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import type { ControllerState } from '../signal-control/stages/splits.ts';

/** The controller state of an intersection, together with the state of its lamps. */
export interface ForecastInput extends ControllerState {
  /** The next green that was sent to the lamp driver, or null if it has not been decided yet. */
  readonly next: Green | null;
  /** The signal states last reported by the lamp driver. */
  readonly shown: Lamps | null;
  readonly timing: Pick<Timing, 'sequenceLeadMs'>;
  /** True if the leader may switch the intersection to a plan in which sensors end greens. */
  readonly hasActuatedPlan?: boolean;
  /** True if one of them lets the intersection run free, where a walk may rest. */
  readonly hasFreePlan?: boolean;
}

/**
 * The forecast time of a signal change, in milliseconds on the node's clock. Null means unknown.
 */
export interface Change {
  readonly earliestMs: number;
  readonly latestMs: number | null;
  readonly likelyMs: number | null;
  /** Probability, in percent, that the change occurs within two seconds of `likelyMs`. */
  readonly confidence: number;
}

/** The next start of a signal group's green, and the end of its current or next green. */
export interface Changes {
  readonly start: Change | null;
  readonly end: Change | null;
}
