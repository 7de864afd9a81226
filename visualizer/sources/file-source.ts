/**
 * A journal source that reads a JSON Lines file, as printed by `--json` or saved by the web UI. A
 * saved journal starts with a snapshot. For other journals, the street layout is reconstructed from
 * whatever replicated log entries they contain.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { InputDecoder } from '../../protocol/input-text.ts';
import { tryParseJson } from '../../protocol/json.ts';
import { applyLine } from '../model/apply-line.ts';
import { createEmptyView } from '../model/district-view.ts';
import type { ConvertedLogs } from '../model/event-log/logged-journal.ts';
import { type JournalSnapshot, restoreView } from '../model/snapshot.ts';
import { explainUnusableLine, findLineProblem } from './line-problems.ts';
import type { Source, SourceListener } from './source.ts';

/**
 * Decodes a journal file to text. Supports UTF-16, which the `>` operator of Windows PowerShell
 * produces. An incomplete final character, left by a writer that was killed, is dropped.
 */
export const decodeJournal = (bytes: Uint8Array): string => new InputDecoder().write(bytes);

/**
 * Parses a journal. Throws an error that identifies the first invalid line. A truncated last line
 * is ignored, because the writer may still be running or may have been killed.
 */
export const parseJournal = (text: string, name: string): JournalSnapshot => {
  const lines: JournalLine[] = [];
  let opening: JournalSnapshot | undefined;
  // Applying each line here finds one that cannot be shown while its number is known.
  let district = createEmptyView('', { intersections: [], links: [] });
  const rawLines = text.split('\n');
  if (rawLines.length > 1 && isTruncated(rawLines.at(-1) ?? '')) rawLines.pop();
  for (const [index, line] of rawLines.entries()) {
    if (line.trim() === '') continue;
    const parsed = parseLine(line, index + 1);
    if (!parsed) continue;
    try {
      if ('opening' in parsed) {
        ({ opening } = parsed);
        district = restoreView(opening);
      } else {
        applyLine(district, parsed);
        lines.push(parsed);
      }
    } catch (cause) {
      const problem = 'opening' in parsed ? 'opening is malformed' : explainUnusableLine(parsed);
      throw new Error(`line ${index + 1} is not a journal line: ${problem}`, { cause });
    }
  }
  if (lines.length === 0) throw new Error('the journal is empty');
  return { name, ...(opening ?? { streets: district.streets }), lines };
};

const isTruncated = (line: string): boolean =>
  line.startsWith('{') && !line.trimEnd().endsWith('}');

/** Returns undefined for the summary of `greenwave simulate`, which has no time. */
const parseLine = (
  text: string,
  lineNumber: number,
): JournalLine | { opening: JournalSnapshot } | undefined => {
  const value = tryParseJson(text);
  if (value === undefined) throw new Error(`line ${lineNumber} is not valid JSON`);
  if (typeof value === 'object' && value !== null) {
    if ('opening' in value) return value as { opening: JournalSnapshot };
    if ('kind' in value && value.kind === 'summary' && !('t' in value)) return undefined;
  }
  const problem = findLineProblem(value);
  if (problem === undefined) return value as JournalLine;
  throw new Error(`line ${lineNumber} is not a journal line: ${problem}`);
};

/**
 * Message contents that are stored separately from their journal lines, keyed by sender and message
 * id.
 */
export type MessageContents = ReadonlyMap<string, object>;

/** Serialises a journal in the format that `parseJournal` reads. */
export const serialiseJournal = (
  { lines = [], ...opening }: JournalSnapshot,
  contents: MessageContents = new Map(),
): string => {
  const attachContents = (line: JournalLine): JournalLine => {
    if (line.kind !== 'said' || line.contents !== undefined) return line;
    const cached = contents.get(`${line.node} ${line.id}`);
    return cached === undefined ? line : { ...line, contents: cached };
  };
  return [{ opening }, ...lines.map(attachContents)]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
};

export class FileSource implements Source {
  readonly kind = 'file';
  readonly title: string;
  readonly readOnly = 'a saved journal cannot be modified';
  readonly logged?: ConvertedLogs;
  readonly #snapshot: JournalSnapshot;

  constructor(title: string, snapshot: JournalSnapshot, logged?: ConvertedLogs) {
    this.title = title;
    this.#snapshot = snapshot;
    if (logged) this.logged = logged;
  }

  open(listener: SourceListener): void {
    listener.onSnapshot(this.#snapshot);
    listener.onConnectionState({ state: 'ended' });
  }

  close(): void {}

  can(): boolean {
    return false;
  }

  async act(): Promise<void> {
    throw new Error(this.readOnly);
  }
}
