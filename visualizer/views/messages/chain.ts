/** Follows causal chains of messages across nodes. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { messageKeyOf } from './exchange.ts';

/** Maximum number of messages to follow in one causal chain. */
const MAX_CHAIN_SIZE = 2000;

/** Maps the key of each message to the keys of the messages that it caused. */
export const indexEffects = (lines: readonly JournalLine[]): ReadonlyMap<string, string[]> => {
  const effects = new Map<string, string[]>();
  for (const line of lines) {
    if (line.kind !== 'said' || line.cause === undefined) continue;
    effects.getOrInsert(line.cause, []).push(messageKeyOf(line));
  }
  return effects;
};

/** Returns the keys of a message and of all its transitive causes and effects. */
export const findCausalChain = (
  key: string,
  causes: ReadonlyMap<string, string | undefined>,
  effects: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> => {
  const chain = new Set([key]);
  for (let cause = causes.get(key); cause !== undefined; cause = causes.get(cause)) {
    if (chain.has(cause)) break;
    chain.add(cause);
  }
  const pending = [key];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    for (const effect of effects.get(next) ?? []) {
      if (chain.has(effect) || chain.size >= MAX_CHAIN_SIZE) continue;
      chain.add(effect);
      pending.push(effect);
    }
  }
  return chain;
};

export type Effect = Extract<JournalLine, { kind: 'said' | 'fact' | 'state' }>;

/** Returns the journal lines that a message caused directly, in journal order. */
export const findDirectEffects = (key: string, lines: readonly JournalLine[]): Effect[] =>
  lines.filter((line): line is Effect => 'cause' in line && line.cause === key);
