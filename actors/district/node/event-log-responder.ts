/**
 * Serves excerpts of the cabinet's event log to observers. The node sends only the part that was
 * requested, and prepares one excerpt at a time. The responder is not a state machine, because no
 * control decision depends on it.
 */

import type { BusEvent, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import {
  EXCERPT_MS_MAX,
  type ExcerptProblem,
  PART_WAIT_MS_MAX,
} from '../../../protocol/district/events/event-log-messages.ts';
import type { Clock } from '../../bus/clock.ts';
import type { Excerpt, ReadExcerpt } from '../io/event-log.ts';
import type { NodeWiring } from './node-wiring.ts';

/** Maximum number of excerpts that are being prepared or fetched. */
export const TRANSFERS_MAX = 4;
/** An excerpt gives way to others if nobody has asked for it for this long. */
export const TRANSFER_IDLE_MS_MAX = 15_000;

type Ask = InboundMessageOf<'node.fetchLog'>;

interface Transfer {
  readonly cancellation: AbortController;
  askedAtMs: number;
  excerpt?: Excerpt;
  /** The request that waits for the excerpt. */
  waiting?: Ask | undefined;
}

export const serveEventLog = (
  wiring: Pick<NodeWiring, 'watch' | 'sendMessage' | 'onStop'>,
  { clock, read }: { readonly clock: Clock; readonly read: ReadExcerpt },
): void => {
  const transfers = new Map<string, Transfer>();
  let reading = Promise.resolve();
  const keyOf = ({ from, ticket }: Ask) => `${from} ${ticket}`;
  const discard = (key: string) => {
    const transfer = transfers.get(key);
    transfers.delete(key);
    if (!transfer) return;
    transfer.waiting = undefined;
    transfer.cancellation.abort();
  };

  const respond = (ask: Ask, excerpt: Excerpt | undefined) => {
    const { district, ticket, offset, charsMax, reply } = ask;
    const part =
      excerpt && 'text' in excerpt
        ? { total: excerpt.text.length, data: excerpt.text.slice(offset, offset + charsMax) }
        : { data: '', ...excerpt };
    wiring.sendMessage({ type: 'node.logPart', district, ticket, offset, ...part }, reply);
    if (excerpt && offset + charsMax >= (part.total ?? 0)) discard(keyOf(ask));
  };
  const release = (transfer: Transfer) => {
    const { waiting, excerpt } = transfer;
    transfer.waiting = undefined;
    if (waiting) respond(waiting, excerpt);
  };

  const begin = (ask: Ask): Transfer | ExcerptProblem => {
    if (ask.offset > 0) return 'expired';
    if (ask.toMs - ask.fromMs > EXCERPT_MS_MAX) return 'tooLarge';
    if (transfers.size >= TRANSFERS_MAX) return 'busy';
    const transfer: Transfer = { cancellation: new AbortController(), askedAtMs: clock.now() };
    const { signal } = transfer.cancellation;
    transfers.set(keyOf(ask), transfer);
    reading = reading.then(async () => {
      if (signal.aborted) return;
      transfer.excerpt = await read(ask, signal).catch((): Excerpt => ({ problem: 'unreadable' }));
      release(transfer);
    });
    return transfer;
  };

  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const ask = emitted as BusEvent;
    if (ask.type !== 'node.fetchLog') return;
    for (const [key, { askedAtMs }] of transfers)
      if (key !== keyOf(ask) && clock.now() - askedAtMs > TRANSFER_IDLE_MS_MAX) discard(key);
    const transfer = transfers.get(keyOf(ask)) ?? begin(ask);
    if (typeof transfer === 'string') return respond(ask, { problem: transfer });
    transfer.askedAtMs = clock.now();
    if (transfer.excerpt) return respond(ask, transfer.excerpt);
    transfer.waiting = ask;
    clock.setTimeout(() => transfer.waiting === ask && release(transfer), PART_WAIT_MS_MAX);
  });
  wiring.onStop(() => {
    for (const key of transfers.keys()) discard(key);
  });
};
