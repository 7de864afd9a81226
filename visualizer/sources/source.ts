/** The interface of a source of journal lines: a city in the page, a live district, or a file. */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { GroupForecast } from '../../protocol/signal-forecast.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import type { GreenEnd } from '../model/measures/green-ends.ts';
import type { Opening } from '../model/snapshot.ts';

export type Link =
  | { readonly state: 'connecting' | 'open' | 'ended' }
  /** Disconnected for now; `why` is a text for people. The source tries again. */
  | { readonly state: 'lost'; readonly why: string };

/** What a source reports. `began` comes first, and again when the source starts over. */
export interface SourceListener {
  began(opening: Opening): void;
  lines(lines: readonly JournalLine[]): void;
  /** The present time, when no line contains it. In milliseconds. */
  reached(atMs: number): void;
  link(link: Link): void;
}

/** The virtual time of a city in the page. */
export interface CityClock {
  /** Virtual seconds a second; 0 pauses. */
  setSpeed(times: number): void;
  /** Advances virtual time once. In milliseconds. */
  step(ms: number): void;
}

/** Of each signal group, in order of time. */
export interface LoggedPhase {
  /** When its detectors saw vehicles come. */
  readonly arrivals: readonly number[];
  /** Why its greens ended. */
  readonly ends: readonly GreenEnd[];
}
export type LoggedPhases = ReadonlyMap<string, ReadonlyMap<string, LoggedPhase>>;

export interface Source {
  readonly kind: 'city' | 'live' | 'file';
  /** A short name for people. */
  readonly title: string;
  /** Starts reporting. Called once. */
  open(sink: SourceListener): void;
  close(): void;
  /** Whether the action is possible now. */
  can(kind: ActionKind): boolean;
  /** Why no actions are possible, if so. */
  readonly readOnly: string | undefined;
  /** Performs an action. Rejects with an error that says why not. */
  act(action: Action): Promise<void>;
  /** Only a city in the page has one. */
  readonly pump?: CityClock;
  /**
   * The present context of a node's machine, where the machines run in the page. Journals contain
   * no contexts, which would be most of their size.
   */
  contextOf?(node: string, machine: string): Promise<unknown>;
  /** When the signals of a node will change, where the machines run in the page. */
  forecastOf?(node: string): Promise<readonly GroupForecast[] | null>;
  /** The contents of a message, by sender and id, where they are kept outside the journal. */
  contentsOf?(key: string): Promise<object | undefined>;
  /** The contents of all messages, by sender and id, for a journal that is saved. */
  allContents?(): Promise<ReadonlyMap<string, object>>;
  /** What event logs of controllers tell beside their lamps, by signal group and intersection. */
  readonly logged?: LoggedPhases;
  /** A link to an instant that others can open, if there can be one. */
  linkTo?(atMs: number): string;
}
