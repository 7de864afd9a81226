/**
 * The log of the fake cluster's leader. As in any Raft log, an index and a term identify exactly
 * one entry, regardless of which peer sends it and when. Entries that a later leader truncates are
 * never committed.
 */

import type { Only } from '../../protocol/cluster/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Command, Entry, State } from '../../protocol/district/log/log-commands.ts';

/** The snapshot that a new member fetches. It covers all entries up to and including `index`. */
export interface LogSnapshot {
  readonly index: number;
  readonly term: number;
  readonly state: State;
}

export class LeaderLog {
  readonly base: LogSnapshot;
  commit: number;
  #entries: Entry[] = [];

  constructor(base: LogSnapshot) {
    this.base = base;
    this.commit = base.index;
  }

  get end(): { readonly lastTerm: number; readonly lastIndex: number } {
    const lastIndex = this.base.index + this.#entries.length;
    return { lastTerm: this.termAt(lastIndex), lastIndex };
  }

  termAt(index: number): number {
    if (index <= this.base.index) return this.base.term;
    return this.#entries[index - this.base.index - 1]?.term ?? 0;
  }

  /** Appends an entry to the log. The command defaults to a no-op. */
  append(term: number, command?: Command): void {
    const id = `conform-${term}-${this.end.lastIndex + 1}`;
    this.#entries.push({ term, command: command ?? { kind: 'preempt.clear', id } });
  }

  /**
   * Discards the entries after `index`, to simulate a new leader that lacks them. Committed entries
   * are never discarded.
   */
  truncate(index: number): void {
    this.#entries = this.#entries.slice(0, Math.max(index, this.commit) - this.base.index);
  }

  /**
   * Builds a `replica.prepare` (Raft AppendEntries) message from the leader of `term`, with `count`
   * entries after `prevIndex`.
   */
  prepare(term: number, prevIndex: number, count: number): Only<Message, 'replica.prepare'> {
    const from = prevIndex - this.base.index;
    return {
      type: 'replica.prepare',
      term,
      prevIndex,
      prevTerm: this.termAt(prevIndex),
      entries: this.#entries.slice(from, from + count),
      commit: this.commit,
    };
  }
}
