/**
 * The settings and results of controllers and vehicle calls in a SUMO run. They are separate from the
 * simulation, so that the declarations of `greenwave/sumo` do not depend on XState's.
 */

import type { ControllerSetup } from '../external-controller/controller-protocol.ts';
import type { ControllerSummary } from '../external-controller/fallback-log.ts';
import type { CallOptions, CallSummary } from './priority/call-types.ts';

export interface RequestSetup {
  readonly controller?: ControllerSetup | undefined;
  /** The kinds of call that vehicles make. Default: none. */
  readonly calls?: CallOptions | undefined;
}

export interface RequestOutcome {
  /** How much of the run the external controller was in control of, if there was one. */
  readonly controller?: ControllerSummary;
  /** The calls of transit and emergency vehicles, if they were enabled. */
  readonly calls?: CallSummary;
}
