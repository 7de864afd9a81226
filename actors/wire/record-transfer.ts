/**
 * Moves key records between two processes. `machines/cluster/keys/keys.ts` decides when. Each side lists
 * the records that it has, and the other sends the rest.
 */

import type { InboundMessageOf } from '../../protocol/cluster/event.ts';
import { RECORD_CHARS_MAX, type RecordSet } from '../../protocol/cluster/key-records.ts';
import type { Message } from '../../protocol/cluster/messages.ts';
import type { Address } from '../../transport/transport.ts';

interface Sender {
  readonly district: string;
  readonly address: Address;
}

export const buildFetch = (set: RecordSet, { district, address }: Sender) => ({
  type: 'keys.fetch' as const,
  district,
  reply: { host: address.host, port: address.port },
  has: set.records.map(({ id }) => id),
});

/** Returns the messages that answer a fetch: the missing records, and a fetch in return if needed. */
export const answerFetch = (
  set: RecordSet,
  { has, isReturn }: InboundMessageOf<'keys.fetch'>,
  sender: Sender,
): Message[] => {
  const theirs = new Set(has);
  const missing = set.records.filter(({ id }) => !theirs.has(id)).map(({ text }) => text);
  const hasMore = theirs.size > set.records.length - missing.length;
  return [
    ...splitIntoFrames(missing).map((records) => ({
      type: 'keys.records' as const,
      district: sender.district,
      records,
    })),
    ...(hasMore && !isReturn ? [{ ...buildFetch(set, sender), isReturn: true }] : []),
  ];
};

/** Keeps the order, so that each record arrives after the one that appoints its issuer. */
const splitIntoFrames = (texts: readonly string[]): string[][] => {
  const frames: string[][] = [];
  let chars = Number.POSITIVE_INFINITY;
  for (const text of texts) {
    if (chars + text.length > RECORD_CHARS_MAX) {
      frames.push([]);
      chars = 0;
    }
    frames.at(-1)?.push(text);
    chars += text.length;
  }
  return frames;
};
