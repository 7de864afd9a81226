/**
 * A journal source that reads a JSON Lines file, as printed by `--json` or saved by the web UI. A
 * saved journal starts with a snapshot. For other journals, the street layout is reconstructed from
 * whatever replicated log entries they contain.
 */

import { InputDecoder } from '../../protocol/input-text.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { applyLine } from '../model/apply-line.ts';
import { emptyView, type Streets } from '../model/district-view.ts';
import type { Opening } from '../model/snapshot.ts';
import type { LoggedPhases, Source, SourceListener } from './source.ts';

/** Maximum size of a file that the web UI can load, in bytes. */
export const FILE_BYTES_MAX = 512 * 1024 * 1024;

/**
 * Decodes a journal file to text. Supports UTF-16, which the `>` operator of Windows PowerShell
 * produces. An incomplete final character, left by a writer that was killed, is dropped.
 */
export const decodeJournal = (bytes: Uint8Array): string => new InputDecoder().write(bytes);

/**
 * Parses a journal. Throws an error that identifies the first invalid line. A truncated last line
 * is ignored, because the writer may still be running or may have been killed.
 */
export const readJournal = (text: string, name: string): Opening => {
  const lines: JournalLine[] = [];
  let opening: Opening | undefined;
  const all = text.split('\n');
  if (all.length > 1 && isCutOff(all.at(-1) ?? '')) all.pop();
  for (const [place, line] of all.entries()) {
    if (line.trim() === '') continue;
    const read = readLine(line, place + 1);
    if ('opening' in read) opening = read.opening;
    else lines.push(read);
  }
  if (lines.length === 0) throw new Error('the journal is empty');
  return { name, ...(opening ?? { streets: streetsIn(lines) }), lines };
};

const isCutOff = (line: string): boolean => line.startsWith('{') && !line.trimEnd().endsWith('}');

/** Reconstructs the street layout from the replicated log events anywhere in a journal. */
const streetsIn = (lines: readonly JournalLine[]): Streets => {
  const district = emptyView('', { intersections: [], links: [] });
  for (const line of lines) {
    if (line.kind === 'fact' && line.event.type.startsWith('replica.')) applyLine(district, line);
  }
  return district.streets;
};

const readLine = (text: string, number: number): JournalLine | { opening: Opening } => {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error(`line ${number} is not valid JSON`);
  }
  if (typeof value === 'object' && value !== null) {
    if ('opening' in value) return value as { opening: Opening };
    if ('kind' in value && value.kind === 'summary') return value as JournalLine;
    const isLine =
      't' in value && typeof value.t === 'number' && 'node' in value && 'kind' in value;
    if (isLine) return value as unknown as JournalLine;
  }
  throw new Error(`line ${number} is not a journal line: t, node or kind is missing`);
};

/**
 * Message contents that are stored separately from their journal lines, keyed by sender and message
 * id.
 */
export type SaidContents = ReadonlyMap<string, object>;

/** Serialises a journal in the format that `parseJournal` reads. */
export const journalText = (
  { lines = [], ...opening }: Opening,
  contents: SaidContents = new Map(),
): string => {
  const whole = (line: JournalLine): JournalLine => {
    if (line.kind !== 'said' || line.contents !== undefined) return line;
    const says = contents.get(`${line.node} ${line.id}`);
    return says === undefined ? line : { ...line, contents: says };
  };
  return [{ opening }, ...lines.map(whole)].map((line) => `${JSON.stringify(line)}\n`).join('');
};

export class FileSource implements Source {
  readonly kind = 'file';
  readonly title: string;
  readonly readOnly = 'a saved journal cannot be modified';
  readonly logged?: LoggedPhases;
  readonly #opening: Opening;

  constructor(title: string, opening: Opening, logged?: LoggedPhases) {
    this.title = title;
    this.#opening = opening;
    if (logged) this.logged = logged;
  }

  open(sink: SourceListener): void {
    sink.began(this.#opening);
    sink.link({ state: 'ended' });
  }

  close(): void {}

  can(): boolean {
    return false;
  }

  async act(): Promise<void> {
    throw new Error(this.readOnly);
  }
}
