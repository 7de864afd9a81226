/**
 * The interface for sources of journal lines: an in-browser simulation, a live district or a file.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import type { ConvertedLogs } from '../model/event-log/logged-journal.ts';
import type {
  ListedOutcome,
  Operation,
  OperationOptions,
  Operator,
  Outcome,
} from '../model/operations.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';

export type ConnectionState =
  | { readonly state: 'connecting' | 'open' | 'ended' }
  /**
   * The source is disconnected, and `reason` is a human-readable explanation. A live source
   * reconnects automatically.
   */
  | { readonly state: 'lost'; readonly reason: string };

/**
 * How the displayed state relates to the district's own. A page that is `disconnected` or shows the
 * `past` says so, and offers no action.
 */
export type Currency = 'present' | 'past' | 'disconnected';

/**
 * Callbacks that a journal source invokes. `onSnapshot` is called first, and again whenever the
 * source restarts.
 */
export interface SourceListener {
  onSnapshot(snapshot: JournalSnapshot): void;
  onLines(lines: readonly JournalLine[]): void;
  /** Reports the current time in milliseconds, which may be later than the last journal line. */
  onTimeAdvanced(atMs: number): void;
  onConnectionState(connection: ConnectionState): void;
  /** Reports the progress of a command that any page of the same server has given. */
  onOutcome?(outcome: ListedOutcome): void;
}

/** Controls the virtual time of an in-browser simulation. */
export interface SimulationClock {
  /** Sets the speed in virtual seconds per real second. A speed of 0 pauses the simulation. */
  setSpeed(speed: number): void;
  /** Advances virtual time by a single step of `ms` milliseconds. */
  step(ms: number): void;
}

/** The queries and operations of a live district. */
export interface ServiceClient {
  /** False if the server has no connection to the district, as that of an inspector. */
  readonly isAvailable: boolean;
  /** Undefined if the server is read-only, or the page has no token. */
  readonly operator: Operator | undefined;
  query<K extends QueryKind>(query: Query<K>, signal?: AbortSignal): Promise<QueryAnswers[K]>;
  /** Resolves to the last outcome, and never rejects. */
  operate(operation: Operation, options: OperationOptions): Promise<Outcome>;
}

export interface Source {
  readonly kind: 'city' | 'live' | 'file';
  /** Short display name of the source. */
  readonly title: string;
  /** Starts delivering data to the listener. Called once. */
  open(listener: SourceListener): void;
  close(): void;
  /** True if the source currently supports this kind of action. */
  can(kind: ActionKind): boolean;
  /** The reason why actions are disabled, or undefined if they are allowed. */
  readonly readOnly: string | undefined;
  /** Performs an action. On failure, rejects with an error that gives the reason. */
  act(action: Action): Promise<void>;
  readonly service?: ServiceClient;
  /** The virtual clock. Present only for an in-browser simulation. */
  readonly clock?: SimulationClock;
  /**
   * Returns the current context of a node's machine, or rejects with the reason why it cannot be
   * read. Not available for a file, because journals omit contexts to save space.
   */
  contextOf?(node: string, machine: string): Promise<unknown>;
  /** Returns the config of each machine that a live node runs, as JSON, or rejects. */
  definitionsOf?(node: string): Promise<Readonly<Record<string, string>>>;
  /**
   * Returns a node's forecast of its signal changes. Available only for an in-browser simulation.
   */
  forecastOf?(node: string): Promise<readonly GroupForecast[] | null>;
  /**
   * Returns the contents of a message, given its sender and message id. Provided by data sources
   * that store message contents outside the journal.
   */
  contentsOf?(key: string): Promise<object | undefined>;
  /**
   * Returns the contents of all messages, keyed by sender and message id, for inclusion in a saved
   * journal.
   */
  allContents?(): Promise<ReadonlyMap<string, object>>;
  /** Present if the journal was converted from event logs, which have more than its lamps. */
  readonly logged?: ConvertedLogs;
  /** The time at which playback pauses when the first snapshot arrives. Default: it follows the end. */
  readonly startMs?: number | undefined;
  /** Returns a shareable URL for a point in time. Present only if the source supports links. */
  linkTo?(atMs: number): string;
}
