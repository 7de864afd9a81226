/**
 * Reads a table from JSON or JSON Lines. The rows are the objects that have the required columns,
 * at any depth. They inherit the fields of the objects around them, because Utah's ATSPM groups its
 * events by location: `[{ "locationIdentifier": "7", "data": [ …events… ] }]`.
 */

import { ROW_LENGTH_MAX } from '../../csv/records.ts';
import { LogError } from '../log-error.ts';
import { formatCount, formatDistinct } from '../message-text.ts';
import { quote } from './cells.ts';
import {
  createDepthError,
  createGapError,
  DEPTH_MAX,
  GAP_LENGTH_MAX,
  JsonSegmenter,
  type Segment,
} from './json-segments.ts';
import { assertSize, BATCH_LENGTH, type LogSource } from './log-source.ts';
import {
  type Cells,
  findColumns,
  findMissingColumns,
  type RowBatch,
  type TableReader,
  type TableSpec,
} from './table.ts';
import { decodeText, readLines } from './text-lines.ts';

export const SIZE_LIMIT = {
  megabytes: 256,
  kind: 'a JSON document',
  remedy: 'export a shorter period, or export it as CSV or JSON Lines',
};
/** Maximum number of different sets of field names. A table has one, or a few if nulls are omitted. */
const SHAPES_MAX = 1_000;

/** True if the start of a text looks like a JSON array of objects, or a JSON object. */
export const isJson = (head: string): boolean =>
  /^\s*(\[\s*([[{\]]|null|$)|\{\s*("|\}|$))/.test(head);

export const readJsonTable: TableReader = async function* (source, spec, { note }) {
  const finder = new RowFinder(source.name, spec);
  for await (const documents of readDocuments(source, spec, note)) yield* finder.read(documents);
  if (finder.skipped === 0) return;
  if (finder.count === 0) throw finder.createColumnError();
  note(
    `${source.name}: skipped ${formatCount(finder.skipped, 'object')} without the columns of a row`,
  );
};

interface Document {
  readonly value: unknown;
  /** The line number in a JSON Lines file. */
  readonly line?: number;
  /** The length of that line. */
  readonly length?: number;
}

async function* readDocuments(
  source: LogSource,
  spec: TableSpec,
  note: (text: string) => void,
): AsyncGenerator<Document[]> {
  if (!(await isJsonLines(source))) {
    assertSize(source, SIZE_LIMIT);
    const segmenter = new JsonSegmenter(source.name, spec);
    for await (const chunk of decodeText(source)) {
      const segment = segmenter.write(chunk);
      if (segment) yield [{ value: parseJson(segment, source.name) }];
    }
    yield [{ value: parseJson(segmenter.end(), source.name) }];
    return;
  }
  for await (const { lines, first, isUnterminated } of readLines(source, ROW_LENGTH_MAX)) {
    if (isUnterminated && /[^}\s]\s*$/.test(lines[0]?.trimEnd() ?? '')) {
      note(`${source.name} is truncated at line ${first}; using the readable part`);
      return;
    }
    yield lines.flatMap((text, k) => {
      const line = first + k;
      if (text.trim() === '') return [];
      const value = parseJson({ text, offset: 0 }, `${source.name}:${line}`);
      return [{ value, line, length: text.length }];
    });
  }
}

/** True if the first line is an object, and the next line starts another. */
const isJsonLines = async (source: LogSource): Promise<boolean> => {
  for await (const head of decodeText(source)) {
    return /^\{[^\r\n]*\}[ \t]*[\r\n]\s*\{/.test(head.trimStart());
  }
  return false;
};

const parseJson = ({ text, offset }: Segment, location: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (error) {
    const message = (error as Error).message.replace(
      /position (\d+)( \(line .*\))?/,
      (whole, at) => (offset === 0 ? whole : `position ${offset + Number(at)}`),
    );
    throw new LogError(`${location} is not valid JSON: ${message}; export it again`);
  }
};

type Fields = Readonly<Record<string, unknown>>;

const isNested = (value: unknown): value is object => typeof value === 'object' && value !== null;

interface Shape {
  readonly header: readonly string[];
  readonly isRow: boolean;
  /** The inherited fields that complete the header. */
  readonly inherited: readonly string[];
}

/** Finds the rows in JSON values, and groups them by their field names. */
class RowFinder {
  /** The number of rows found. */
  count = 0;
  /** The number of innermost array elements that are not rows. */
  skipped = 0;
  readonly #file: string;
  readonly #spec: TableSpec;
  readonly #shapes = new Map<string, Shape>();
  #firstSkipped: readonly string[] | undefined;
  /** The length of the lines since the last row. */
  #gapLength = 0;

  constructor(file: string, spec: TableSpec) {
    this.#file = file;
    this.#spec = spec;
  }

  *read(documents: readonly Document[]): Generator<RowBatch> {
    let batch: (RowBatch & { readonly rows: Cells[] }) | undefined;
    let numbers: number[] = [];
    for (const { value, line, length = 0 } of documents) {
      this.#gapLength += length;
      if (this.#gapLength > GAP_LENGTH_MAX) throw createGapError(this.#file, this.#spec);
      for (const [header, cells] of this.#findRows(value, {}, 0)) {
        if (batch?.header !== header || batch.rows.length === BATCH_LENGTH) {
          if (batch) yield batch;
          const [prefix, own] = [line ? `${this.#file}:` : `${this.#file}, entry `, [] as number[]];
          batch = { header, rows: [], locate: (index) => `${prefix}${own[index]}` };
          numbers = own;
        }
        this.count += 1;
        this.#gapLength = 0;
        batch.rows.push(cells);
        numbers.push(line ?? this.count + this.skipped);
      }
    }
    if (batch) yield batch;
  }

  createColumnError(): LogError {
    const names = this.#firstSkipped ?? [];
    const missing = findMissingColumns(names, this.#spec).join(', ');
    return new LogError(
      `${this.#file} has no field ${missing} (found ${formatDistinct(names.map(quote)) || 'none'}); ` +
        `give each object fields such as ${this.#spec.example}`,
    );
  }

  *#findRows(value: unknown, outer: Fields, depth: number): Generator<[readonly string[], Cells]> {
    if (Array.isArray(value) && value.length === 0) return;
    if (depth > DEPTH_MAX) throw createDepthError(this.#file);
    if (Array.isArray(value) && value.some(isNested)) {
      for (const element of value) yield* this.#findRows(element, outer, depth + 1);
      return;
    }
    const fields: Fields = isNested(value) && !Array.isArray(value) ? { ...value } : {};
    const names = Object.keys(fields);
    const { header, isRow, inherited } = this.#shapeOf(names, Object.keys(outer));
    if (isRow) {
      yield [header, [...Object.values(fields), ...inherited.map((name) => outer[name])]];
      return;
    }
    const entries = Object.entries(fields);
    const children = entries.filter(([, child]) => isNested(child));
    const scalars = Object.fromEntries(entries.filter(([, child]) => !isNested(child)));
    for (const [, child] of children) {
      yield* this.#findRows(child, { ...outer, ...scalars }, depth + 1);
    }
    if (children.length > 0) return;
    this.skipped += 1;
    this.#firstSkipped ??= names;
  }

  /** An object inherits only the optional columns that it lacks, such as the device id. */
  #shapeOf(names: readonly string[], outerNames: readonly string[]): Shape {
    const key = `${names.join('\n')}\r${outerNames.join('\n')}`;
    const known = this.#shapes.get(key);
    if (known) return known;
    if (this.#shapes.size === SHAPES_MAX) {
      throw new LogError(
        `${this.#file} exceeds the limit of ${SHAPES_MAX.toLocaleString('en')} kinds of object`,
      );
    }
    const inherited = Object.entries(this.#spec.names)
      .filter(([column]) => !this.#spec.required.includes(column))
      .filter(([, aliases]) => findColumns(names, aliases).length === 0)
      .flatMap(([, aliases]) => findColumns(outerNames, aliases).map((k) => outerNames[k] ?? ''));
    const isRow = findMissingColumns(names, this.#spec).length === 0;
    const shape = { header: [...names, ...inherited], isRow, inherited };
    this.#shapes.set(key, shape);
    return shape;
  }
}
