/**
 * The log of the fake cluster's leader. For one index and term there is only one entry, whichever
 * peer sends it and when, as in any replicated log. Entries that a later leader truncates are never
 * committed.
 */

import type { Message, Only } from '../../protocol/cluster/event.ts';
import type { Command, Entry, State } from '../../protocol/cluster/log-commands.ts';

/** The state that a new member fetches. It includes everything up to this entry. */
export interface Base {
  readonly index: number;
  readonly term: number;
  readonly state: State;
}

export class LeaderLog {
  readonly base: Base;
  commit: number;
  #entries: Entry[] = [];

  constructor(ground: Base) {
    this.base = ground;
    this.commit = ground.index;
  }

  get end(): { readonly lastTerm: number; readonly lastIndex: number } {
    const lastIndex = this.base.index + this.#entries.length;
    return { lastTerm: this.termAt(lastIndex), lastIndex };
  }

  termAt(index: number): number {
    if (index <= this.base.index) return this.base.term;
    return this.#entries[index - this.base.index - 1]?.term ?? 0;
  }

  /** Appends a command. Without one, it appends a command that has no effect. */
  append(term: number, command?: Command): void {
    const id = `conform-${term}-${this.end.lastIndex + 1}`;
    this.#entries.push({ term, command: command ?? { kind: 'preempt.clear', id } });
  }

  /**
   * Removes the entries after `index`, as a new leader that does not have them. Committed entries
   * stay.
   */
  truncate(index: number): void {
    this.#entries = this.#entries.slice(0, Math.max(index, this.commit) - this.base.index);
  }

  /** A message with `count` entries after `prevIndex`, from the leader of `term`. */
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
