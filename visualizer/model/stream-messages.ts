/**
 * The messages between the page and its server, over a WebSocket: one JSON object a message. The
 * server sends the journal; the page sends actions, each with the token that `greenwave up`
 * printed.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Action, ActionKind } from './actions.ts';
import type { Opening } from './snapshot.ts';

/** The path of the WebSocket. */
export const STREAM_PATH = '/stream';
/** The longest message from a page. It contains one action, so it is short. In bytes. */
export const PAGE_MESSAGE_BYTES_MAX = 16_384;

export type ServerMessage =
  /** The first message: what is known so far, and which actions are possible. */
  | {
      readonly kind: 'began';
      readonly opening: Opening;
      readonly can: readonly ActionKind[];
      /** Why no actions are possible, if so. */
      readonly readOnly?: string;
    }
  | { readonly kind: 'lines'; readonly lines: readonly JournalLine[] }
  | { readonly kind: 'acted'; readonly ticket: number; readonly problem?: string };

export interface PageMessage {
  readonly kind: 'act';
  readonly ticket: number;
  readonly token: string;
  readonly action: Action;
}
