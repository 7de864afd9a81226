/**
 * The WebSocket protocol between the web UI and its server, with one JSON object per message. The
 * server sends the journal. The client sends actions and operations, each with the token of the
 * printed address. It also sends queries, and requests for the definitions and contexts of machines.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Action, ActionKind } from './actions.ts';
import type { CommandLabel, ListedOutcome, Operation, Operator, Outcome } from './operations.ts';
import type { Query } from './queries.ts';
import type { JournalSnapshot } from './snapshot.ts';

/** URL path of the WebSocket endpoint. */
export const STREAM_PATH = '/stream';
/**
 * Maximum size of a client message, in bytes. The limit is small because a message contains only
 * one action.
 */
export const CLIENT_MESSAGE_BYTES_MAX = 16_384;
/** Maximum number of unanswered queries of one client. */
export const OPEN_QUERIES_MAX = 4;

export type ServerMessage =
  /** The first message: a snapshot of the journal so far, and the supported actions. */
  | {
      readonly kind: 'began';
      readonly opening: JournalSnapshot;
      readonly can: readonly ActionKind[];
      /** If set, actions are disabled and this text gives the reason. */
      readonly readOnly?: string;
      /** Set if the server answers queries. */
      readonly hasService?: true;
      /** Set if the server takes operations. */
      readonly operator?: Operator;
      /** The number of retained lines, which follow in `backlog` messages. */
      readonly backlogCount: number;
    }
  /** With a `problem`, the server receives no current reports. The message follows `began`. */
  | { readonly kind: 'contact'; readonly problem: string | undefined }
  /** New `lines` may arrive between two batches of the `backlog`, which precedes them all. */
  | { readonly kind: 'backlog' | 'lines'; readonly lines: readonly JournalLine[] }
  | { readonly kind: 'acted'; readonly ticket: number; readonly problem?: string }
  | {
      readonly kind: 'answer';
      readonly ticket: number;
      readonly answer?: unknown;
      readonly problem?: string;
    }
  /** The progress of an operation. It is sent until the operation has ended. */
  | { readonly kind: 'outcome'; readonly ticket: number; readonly outcome: Outcome }
  /** The same progress for every client. One that connects gets the recent outcomes, oldest first. */
  | { readonly kind: 'listed'; readonly outcome: ListedOutcome }
  /** The response to a `ContextRequest`. It has neither field if the machine is not running. */
  | {
      readonly kind: 'context';
      readonly ticket: number;
      readonly context?: unknown;
      readonly problem?: string;
    }
  /** The response to a `DefinitionsRequest`: the config of each running machine, as JSON. */
  | {
      readonly kind: 'definitions';
      readonly ticket: number;
      readonly definitions?: Readonly<Record<string, string>>;
      readonly problem?: string;
    };

export type ClientMessage =
  ActionRequest | ContextRequest | DefinitionsRequest | QueryRequest | OperationRequest;

export interface QueryRequest {
  readonly kind: 'query';
  readonly ticket: number;
  readonly query: Query;
}

export interface OperationRequest {
  readonly kind: 'operate';
  readonly ticket: number;
  readonly token: string;
  readonly operation: Operation;
  readonly reason: string;
  readonly label?: CommandLabel;
}

export interface DefinitionsRequest {
  readonly kind: 'readDefinitions';
  readonly ticket: number;
  readonly node: string;
}

export interface ContextRequest {
  readonly kind: 'readContext';
  readonly ticket: number;
  readonly node: string;
  readonly machine: string;
}

export interface ActionRequest {
  readonly kind: 'act';
  readonly ticket: number;
  readonly token: string;
  readonly action: Action;
}

/** Returns the address of a stream of the page's server, with the token that a reader may need. */
export const formatStreamUrl = (host: string, path: string, token: string | undefined): string =>
  `ws://${host}${path}${token === undefined ? '' : `?${new URLSearchParams({ token })}`}`;

/** A parameter of the stream's URL, for a page that has no use for the retained lines. */
export const OMITS_BACKLOG = 'omitsBacklog';
