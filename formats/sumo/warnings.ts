/**
 * Collects SUMO's warnings. Many are of the same kind, such as one per removed vehicle, so only the
 * first warning of each kind is kept, with a count.
 */

/** A SUMO warning, and the number of warnings of the same kind. */
export interface SumoWarning {
  readonly message: string;
  readonly count: number;
}

const KINDS_MAX = 100;
const LINE_CHARACTERS_MAX = 10_000;

export class WarningCollector {
  readonly #kinds = new Map<string, { message: string; count: number }>();
  #line = '';

  /** Consumes a chunk of SUMO's standard error. */
  write(text: string): void {
    const lines = (this.#line + text).split(/\r?\n/);
    this.#line = (lines.pop() ?? '').slice(0, LINE_CHARACTERS_MAX);
    for (const line of lines) {
      const [, message] = /^Warning: (.*)$/.exec(line) ?? [];
      if (message !== undefined) this.#add(message.trim());
    }
  }

  list(): SumoWarning[] {
    return [...this.#kinds.values()];
  }

  #add(message: string): void {
    const kind = message.replaceAll(/'[^']*'|-?\d+(\.\d+)?/g, '#');
    const existing = this.#kinds.get(kind);
    if (existing) existing.count += 1;
    else if (this.#kinds.size < KINDS_MAX) this.#kinds.set(kind, { message, count: 1 });
  }
}

export const formatSumoWarning = ({ message, count }: SumoWarning): string =>
  `SUMO warning: ${message}${count > 1 ? ` (and ${count - 1} more of this kind)` : ''}`;
