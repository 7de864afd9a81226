/**
 * Collects the warnings of SUMO. Many are of one kind, such as one for each vehicle that is removed:
 * the first of each kind is kept, with their number.
 */

/** A warning, and how many were like it. */
export interface SumoWarning {
  readonly message: string;
  readonly count: number;
}

const KINDS_MAX = 100;
const LINE_CHARACTERS_MAX = 10_000;

export class WarningCollector {
  readonly #kinds = new Map<string, { message: string; count: number }>();
  #line = '';

  /** Takes a piece of SUMO's error output. */
  write(text: string): void {
    const lines = (this.#line + text).split('\n');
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
    const known = this.#kinds.get(kind);
    if (known) known.count += 1;
    else if (this.#kinds.size < KINDS_MAX) this.#kinds.set(kind, { message, count: 1 });
  }
}

export const warningText = ({ message, count }: SumoWarning): string =>
  `SUMO warns: ${message}${count > 1 ? ` (and ${count - 1} more of this kind)` : ''}`;
