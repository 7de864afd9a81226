/**
 * The WebSocket protocol between the web UI and its server, with one JSON object per message. The
 * server sends the journal. The client sends actions, each with the token that `greenwave up`
 * printed.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Action, ActionKind } from './actions.ts';
import type { JournalSnapshot } from './snapshot.ts';

/** URL path of the WebSocket endpoint. */
export const STREAM_PATH = '/stream';
/**
 * Maximum size of a client message, in bytes. The limit is small because a message contains only
 * one action.
 */
export const CLIENT_MESSAGE_BYTES_MAX = 16_384;

export type ServerMessage =
  /** The first message: a snapshot of the journal so far, and the supported actions. */
  | {
      readonly kind: 'began';
      readonly opening: JournalSnapshot;
      readonly can: readonly ActionKind[];
      /** If set, actions are disabled and this text gives the reason. */
      readonly readOnly?: string;
    }
  | { readonly kind: 'lines'; readonly lines: readonly JournalLine[] }
  | { readonly kind: 'acted'; readonly ticket: number; readonly problem?: string };

export interface ClientMessage {
  readonly kind: 'act';
  readonly ticket: number;
  readonly token: string;
  readonly action: Action;
}
