/** The messages between the web UI's main thread and the worker that runs the simulation. */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Action } from '../model/actions.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import type { DistrictChoice } from './districts.ts';

/**
 * A user action and the virtual time at which it was performed. These actions, the seed and the
 * district fully determine a simulation run. The field names are part of the format of shareable
 * links.
 */
export interface PastAction {
  readonly atMs: number;
  readonly deed: Action;
}

export interface SimulationSpec {
  readonly seed: number;
  readonly district: DistrictChoice;
  /**
   * Virtual time to fast-forward to before the simulation is displayed, in milliseconds. Recorded
   * actions are replayed at their original times.
   */
  readonly untilMs: number;
  readonly done: readonly PastAction[];
}

export type WorkerRequest =
  | { readonly kind: 'begin'; readonly plan: SimulationSpec }
  /**
   * Advances virtual time by `ms`, or by less if that takes more than `budgetMs` of real time. The
   * worker then sends a response of type `ran`.
   */
  | { readonly kind: 'run'; readonly ms: number; readonly budgetMs?: number }
  | { readonly kind: 'act'; readonly ticket: number; readonly action: Action }
  /**
   * Requests the context of a state machine. The worker returns it in a response of type `looked`.
   */
  | {
      readonly kind: 'look';
      readonly ticket: number;
      readonly node: string;
      readonly machine: string;
    }
  /**
   * Requests a node's forecast of its signal changes. The worker returns it in a response of type
   * `looked`.
   */
  | { readonly kind: 'forecast'; readonly ticket: number; readonly node: string }
  /**
   * Requests the contents of one cluster message. The worker returns them in a response of type
   * `looked`.
   */
  | { readonly kind: 'read'; readonly ticket: number; readonly key: string }
  /**
   * Requests the contents of all cached cluster messages. The worker returns them in a response of
   * type `looked`.
   */
  | { readonly kind: 'readAll'; readonly ticket: number };

export type WorkerResponse =
  | { readonly kind: 'began'; readonly opening: JournalSnapshot }
  | {
      readonly kind: 'ran';
      readonly nowMs: number;
      readonly lines: readonly JournalLine[];
      /** True if an invariant was violated, which stops the simulation. */
      readonly hasStopped?: boolean;
    }
  | {
      readonly kind: 'acted';
      readonly ticket: number;
      readonly atMs: number;
      readonly problem?: string;
    }
  | { readonly kind: 'queryResult'; readonly ticket: number; readonly context: unknown };
