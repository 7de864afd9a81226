/** Follows causal chains of messages across nodes. */
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { keyOf } from './exchange.ts';

/** Maximum number of messages to follow in one causal chain. */
const LINKS_MAX = 2000;

/** Maps the key of each message to the keys of the messages that it caused. */
export const effectsOf = (lines: readonly JournalLine[]): ReadonlyMap<string, string[]> => {
  const effects = new Map<string, string[]>();
  for (const line of lines) {
    if (line.kind !== 'said' || line.cause === undefined) continue;
    const known = effects.get(line.cause);
    if (known) known.push(keyOf(line));
    else effects.set(line.cause, [keyOf(line)]);
  }
  return effects;
};

/** Returns the keys of a message and of all its transitive causes and effects. */
export const chainOf = (
  key: string,
  causes: ReadonlyMap<string, string | undefined>,
  effects: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> => {
  const chain = new Set([key]);
  for (let cause = causes.get(key); cause !== undefined; cause = causes.get(cause)) {
    if (chain.has(cause)) break;
    chain.add(cause);
  }
  const waiting = [key];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    for (const effect of effects.get(next) ?? []) {
      if (chain.has(effect) || chain.size >= LINKS_MAX) continue;
      chain.add(effect);
      waiting.push(effect);
    }
  }
  return chain;
};

export type Effect = Extract<JournalLine, { kind: 'said' | 'fact' | 'state' }>;

/** Returns the journal lines that a message caused directly, in journal order. */
export const cameOf = (key: string, lines: readonly JournalLine[]): Effect[] =>
  lines.filter((line): line is Effect => 'cause' in line && line.cause === key);
