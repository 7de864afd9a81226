/**
 * A journal from a file: JSON lines, as `--json` prints them or as the page saved them. A saved
 * journal begins with a snapshot. In others, the streets come from the log, as far as it contains
 * them.
 */

import { InputDecoder } from '../../protocol/input-text.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { applyLine } from '../model/apply-line.ts';
import { emptyView, type Streets } from '../model/district-view.ts';
import type { Opening } from '../model/snapshot.ts';
import type { LoggedPhases, Source, SourceListener } from './source.ts';

/** The largest file that a page can hold. In bytes. */
export const FILE_BYTES_MAX = 512 * 1024 * 1024;

/**
 * The text of a saved journal. `>` of Windows PowerShell saves UTF-16. A journal whose writer was
 * killed may end within a character, which is left out.
 */
export const decodeJournal = (bytes: Uint8Array): string => new InputDecoder().write(bytes);

/**
 * Parses a journal. Throws an error that names the first invalid line. A last line that is cut off,
 * because its writer still runs or was killed, is left out.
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
  if (lines.length === 0) throw new Error('it holds no line');
  return { name, ...(opening ?? { streets: streetsIn(lines) }), lines };
};

const isCutOff = (line: string): boolean => line.startsWith('{') && !line.trimEnd().endsWith('}');

/** The streets in the log of a journal, wherever they are. */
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
    throw new Error(`line ${number} is not JSON`);
  }
  if (typeof value === 'object' && value !== null) {
    if ('opening' in value) return value as { opening: Opening };
    if ('kind' in value && value.kind === 'summary') return value as JournalLine;
    const isLine =
      't' in value && typeof value.t === 'number' && 'node' in value && 'kind' in value;
    if (isLine) return value as unknown as JournalLine;
  }
  throw new Error(`line ${number} is no line of a journal: it lacks t, node or kind`);
};

/** The contents of messages whose lines have none, by sender and id. */
export type SaidContents = ReadonlyMap<string, object>;

/** The text of a journal, as `readJournal` reads it. */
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
  readonly readOnly = 'a saved journal cannot be changed';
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
