/** The messages between the page and the worker that runs a city. */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Action } from '../model/actions.ts';
import type { Opening } from '../model/snapshot.ts';
import type { DistrictName } from './districts.ts';

/**
 * An action and its time. A run depends on these, the seed and the district alone. The names of the
 * fields are part of shared links.
 */
export interface PastAction {
  readonly atMs: number;
  readonly deed: Action;
}

export interface CityPlan {
  readonly seed: number;
  readonly district: DistrictName;
  /**
   * How far the city runs before the page shows it. Past actions are repeated on the way. In
   * virtual milliseconds.
   */
  readonly untilMs: number;
  readonly done: readonly PastAction[];
}

export type ToCity =
  | { readonly kind: 'begin'; readonly plan: CityPlan }
  /** Advances virtual time by so much. Answered by `ran`. */
  | { readonly kind: 'run'; readonly ms: number }
  | { readonly kind: 'act'; readonly ticket: number; readonly action: Action }
  /** Asks for the context of a machine. Answered by `looked`. */
  | {
      readonly kind: 'look';
      readonly ticket: number;
      readonly node: string;
      readonly machine: string;
    }
  /** Asks when the signals of a node will change. Answered by `looked`. */
  | { readonly kind: 'forecast'; readonly ticket: number; readonly node: string }
  /** Asks for the contents of one message. Answered by `looked`. */
  | { readonly kind: 'read'; readonly ticket: number; readonly key: string }
  /** Asks for the contents of all messages. Answered by `looked`. */
  | { readonly kind: 'readAll'; readonly ticket: number };

export type FromCity =
  | { readonly kind: 'began'; readonly opening: Opening }
  | {
      readonly kind: 'ran';
      readonly nowMs: number;
      readonly lines: readonly JournalLine[];
      /** An invariant was violated, and the city has stopped. */
      readonly violation?: string;
    }
  | {
      readonly kind: 'acted';
      readonly ticket: number;
      readonly atMs: number;
      readonly problem?: string;
    }
  | { readonly kind: 'looked'; readonly ticket: number; readonly context: unknown };
