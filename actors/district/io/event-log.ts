/** What a node needs from its host to serve the cabinet's event log. */
import type {
  ExcerptProblem,
  ExcerptRequest,
} from '../../../protocol/district/events/event-log-messages.ts';

export type Excerpt = { readonly text: string } | { readonly problem: ExcerptProblem };

/** Reads and encodes a period of the event log, without blocking the event loop. */
export type ReadExcerpt = (request: ExcerptRequest, signal: AbortSignal) => Promise<Excerpt>;
