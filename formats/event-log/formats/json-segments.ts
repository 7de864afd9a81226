/**
 * Applies the limits of a JSON document while it arrives, and cuts a top-level array into segments.
 * `JSON.parse` cannot be interrupted, and takes seconds and gigabytes for a large file of the wrong
 * kind. An object is never cut, because its rows may inherit a field that follows them.
 */
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { normaliseColumn, type TableSpec } from './table.ts';

export const DEPTH_MAX = 16;
/** Maximum length of the text before or between rows. It ends the search in other JSON files. */
export const GAP_LENGTH_MAX = 1_000_000;
/** Maximum number of different field names. A document may have one for each device. */
export const NAMES_MAX = 50_000;
const SEGMENT_LENGTH = 1_000_000;

/** A valid JSON text if the document is valid. */
export interface Segment {
  readonly text: string;
  /** The position in the document of the first character. */
  readonly offset: number;
}

export const createDepthError = (file: string): LogError =>
  new LogError(`${file} exceeds the limit of ${DEPTH_MAX} levels of nesting`);

export const createGapError = (file: string, { required, example }: TableSpec): LogError =>
  new LogError(
    `${file} exceeds the limit of ${formatCount(GAP_LENGTH_MAX, 'character')} without the fields ` +
      `${required.join(', ')}; give each object fields such as ${example}`,
  );

export class JsonSegmenter {
  readonly #file: string;
  readonly #spec: TableSpec;
  /** The required column that each field name stands for, by normalised name and as it was found. */
  readonly #aliases: ReadonlyMap<string, string>;
  readonly #names = new Map<string, string | undefined>();
  /** The required columns that have been named since the last row. */
  readonly #named = new Set<string>();
  #text = '';
  #offset = 0;
  #gapLength = 0;
  #depth = 0;
  #isArray = false;
  #isInString = false;
  #isEscaped = false;

  constructor(file: string, spec: TableSpec) {
    this.#file = file;
    this.#spec = spec;
    this.#aliases = new Map(
      spec.required.flatMap((column) =>
        (spec.names[column] ?? []).map((name) => [normaliseColumn(name), column] as const),
      ),
    );
  }

  /** Returns a segment if the chunk completes one. Throws `LogError` beyond a limit. */
  write(chunk: string): Segment | undefined {
    this.#gapLength += chunk.length;
    const comma = this.#scan(chunk);
    if (this.#gapLength > GAP_LENGTH_MAX) throw createGapError(this.#file, this.#spec);
    if (comma < 0 || this.#text.length < SEGMENT_LENGTH) {
      this.#text += chunk;
      return undefined;
    }
    const segment = { text: `${this.#text}${chunk.slice(0, comma)}]`, offset: this.#offset };
    this.#offset += segment.text.length - 1;
    this.#text = `[${chunk.slice(comma + 1)}`;
    return segment;
  }

  end(): Segment {
    return { text: this.#text, offset: this.#offset };
  }

  /** Returns the position of the last comma between elements of a top-level array, or -1. */
  #scan(chunk: string): number {
    let comma = -1;
    // A name that began in the previous chunk is missed, which the next row makes up for.
    let [stringStart, stringEnd] = [-1, -1];
    for (let at = 0; at < chunk.length; at += 1) {
      const character = chunk[at];
      if (this.#isInString) {
        this.#isInString = character !== '"' || this.#isEscaped;
        stringEnd = at;
        this.#isEscaped = character === '\\' && !this.#isEscaped;
      } else if (character === '"') {
        this.#isInString = true;
        stringStart = at + 1;
      } else if (character === ':') {
        if (stringStart >= 0) this.#addName(chunk.slice(stringStart, stringEnd), chunk.length - at);
      } else if (character === ',') {
        if (this.#depth === 1 && this.#isArray) comma = at;
      } else if (character === '[' || character === '{') {
        if (this.#depth === 0) this.#isArray = character === '[';
        this.#depth += 1;
        if (this.#depth > DEPTH_MAX) throw createDepthError(this.#file);
      } else if (character === ']' || character === '}') this.#depth -= 1;
    }
    return comma;
  }

  #addName(name: string, restLength: number): void {
    if (!this.#names.has(name)) {
      if (this.#names.size === NAMES_MAX) {
        const limit = formatCount(NAMES_MAX, 'different field name');
        throw new LogError(`${this.#file} exceeds the limit of ${limit}`);
      }
      this.#names.set(name, this.#aliases.get(normaliseColumn(name)));
    }
    const column = this.#names.get(name);
    if (column === undefined || this.#named.add(column).size < this.#spec.required.length) return;
    this.#named.clear();
    this.#gapLength = restLength;
  }
}
