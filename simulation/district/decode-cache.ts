/**
 * Caches decoded messages, so that a datagram is decoded once regardless of the number of
 * receivers. In the in-memory network, all receivers of a datagram share one byte array. The
 * decoded message is frozen, so that no node can modify a message that another node receives.
 *
 * Equal log commands are also interned as one object, whichever message carries them. Nodes memoise
 * the result of a command by object identity, so it is computed once for the whole simulation.
 *
 * Real networks deliver separate bytes to each receiver and would not benefit from this cache.
 * Rejected alternative: simulating with fewer machines or a different bus, which would test a
 * different program.
 */
import { createLruCache } from '../../machines/collections/lru-cache.ts';
import { type Decoded, decode } from '../../protocol/district/events/codec.ts';
import type { InboundMessage, InboundMessageOf } from '../../protocol/district/events/event.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { memoise } from '../../protocol/memoise.ts';

/**
 * Cache capacity, sufficient for the commands of two maximum-length logs. Evicted commands are
 * decoded again.
 */
const COMMANDS_MAX = 512;

const commands = createLruCache<Command>(COMMANDS_MAX);

export const decodeOnce = memoise((bytes: Uint8Array): Decoded => {
  const result = internCommands(decode(bytes));
  deepFreeze(result);
  return result;
});

const internCommands = (result: Decoded): Decoded => {
  if (!('message' in result) || result.message.type !== 'replica.prepare') return result;
  const message = result.message as Omit<InboundMessageOf<'replica.prepare'>, 'at'>;
  const entries = message.entries.map(({ term, command }) => ({
    term,
    command: commands(JSON.stringify(command), () => command),
  }));
  return { ...result, message: { ...message, entries } as Omit<InboundMessage, 'at'> };
};

const deepFreeze = (value: unknown): void => {
  if (value === null || typeof value !== 'object' || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const inner of Object.values(value)) deepFreeze(inner);
};
