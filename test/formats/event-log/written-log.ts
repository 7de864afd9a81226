/** Writes log files to a temporary directory, and reads them back with their warnings. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { mergeLogs } from '../../../formats/event-log/files/events-in-order.ts';
import { CACHE_BYTES, scanLog } from '../../../formats/event-log/files/log-scan.ts';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';

export interface ReadLog {
  readonly events: LogEvent[];
  /** The warnings, with the temporary directory removed from file paths. */
  readonly notes: string[];
}

type Files = Readonly<Record<string, string | Uint8Array>>;

/**
 * Writes the files and reads them as one merged log. Throws `LogError`, with the temporary
 * directory removed from its message.
 */
export const writeAndReadLogs = async (
  files: Files,
  device?: string,
  cacheBytes = CACHE_BYTES,
): Promise<ReadLog> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  const notes: string[] = [];
  const note = (text: string) => void notes.push(text.replaceAll(folder + sep, ''));
  try {
    const logs = [];
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(folder, name), content);
      logs.push(await scanLog(join(folder, name), { device, note, cacheBytes }));
    }
    const events: LogEvent[] = [];
    for await (const some of mergeLogs(logs, { note })) events.push(...some);
    return { events, notes };
  } catch (error) {
    if (error instanceof Error) error.message = error.message.replaceAll(folder + sep, '');
    throw error;
  } finally {
    rmSync(folder, { recursive: true });
  }
};
