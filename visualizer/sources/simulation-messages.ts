/** The messages between the web UI's main thread and the worker that runs the simulation. */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Action } from '../model/actions.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import type { DistrictName } from './districts.ts';

/**
 * An action and the time at which it was performed. A run is fully determined by these actions, the
 * seed and the district. The field names are part of the shared link format.
 */
export interface PastAction {
  readonly atMs: number;
  readonly deed: Action;
}

export interface SimulationSpec {
  readonly seed: number;
  readonly district: DistrictName;
  /**
   * Virtual time to fast-forward to before the simulation is displayed, in milliseconds. Recorded
   * actions are replayed at their original times.
   */
  readonly untilMs: number;
  readonly done: readonly PastAction[];
}

export type WorkerRequest =
  | { readonly kind: 'begin'; readonly plan: SimulationSpec }
  /** Advances virtual time by `ms` milliseconds. The worker responds with a `ran` message. */
  | { readonly kind: 'run'; readonly ms: number }
  | { readonly kind: 'act'; readonly ticket: number; readonly action: Action }
  /** Requests the context of a machine. The worker responds with a `looked` message. */
  | {
      readonly kind: 'look';
      readonly ticket: number;
      readonly node: string;
      readonly machine: string;
    }
  /** Requests the signal forecast of a node. The worker responds with a `looked` message. */
  | { readonly kind: 'forecast'; readonly ticket: number; readonly node: string }
  /** Requests the contents of one cluster message. The worker responds with a `looked` message. */
  | { readonly kind: 'read'; readonly ticket: number; readonly key: string }
  /**
   * Requests the contents of all cached cluster messages. The worker responds with a `looked`
   * message.
   */
  | { readonly kind: 'readAll'; readonly ticket: number };

export type WorkerResponse =
  | { readonly kind: 'began'; readonly opening: JournalSnapshot }
  | {
      readonly kind: 'ran';
      readonly nowMs: number;
      readonly lines: readonly JournalLine[];
      /** Set if an invariant was violated, which stops the simulation. */
      readonly violation?: string;
    }
  | {
      readonly kind: 'acted';
      readonly ticket: number;
      readonly atMs: number;
      readonly problem?: string;
    }
  | { readonly kind: 'looked'; readonly ticket: number; readonly context: unknown };
