/**
 * Decodes equal bytes once, however many nodes receive them. In a memory network, a datagram to
 * five hundred nodes is one object. The decoded message is frozen, so that no node can change what
 * another node receives.
 *
 * Equal log commands also become one object, whichever message carries them. Nodes remember by
 * identity what a command leads to, so it is computed once for the whole city.
 *
 * Real networks deliver separate bytes to each receiver and gain nothing from this cache.
 * Simulations could also run with fewer concerns or another bus, but then they would test another
 * program.
 */
import { lruCache } from '../../machines/collections/lru-cache.ts';
import { type Decoded, decode } from '../../protocol/cluster/codec.ts';
import type { Heard, HeardAs } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';

/** Enough for the commands of the two longest logs. Older commands are decoded again. */
const COMMANDS_MAX = 512;

const decoded = new WeakMap<Uint8Array, Decoded>();
const commands = lruCache<Command>(COMMANDS_MAX);

export const decodeOnce = (bytes: Uint8Array): Decoded => {
  const known = decoded.get(bytes);
  if (known) return known;
  const fresh = withSharedEntries(decode(bytes));
  freeze(fresh);
  decoded.set(bytes, fresh);
  return fresh;
};

const withSharedEntries = (fresh: Decoded): Decoded => {
  if (!('message' in fresh) || fresh.message.type !== 'replica.prepare') return fresh;
  const message = fresh.message as Omit<HeardAs<'replica.prepare'>, 'at'>;
  const entries = message.entries.map(({ term, command }) => ({
    term,
    command: commands(JSON.stringify(command), () => command),
  }));
  return { ...fresh, message: { ...message, entries } as Omit<Heard, 'at'> };
};

const freeze = (value: unknown): void => {
  if (value === null || typeof value !== 'object' || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const inner of Object.values(value)) freeze(inner);
};
