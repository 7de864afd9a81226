/** Writes an event log as one file per hour, as Econolite controllers do. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeWritableFolder } from '../../../runtime/files/system-errors.ts';
import type { LogEvent } from '../log-event.ts';
import {
  econoliteBytes,
  econoliteHeader,
  econoliteName,
  hourOf,
} from '../writing/econolite-bytes.ts';
import type { CabinetLog } from './read-cabinet-log.ts';

/** Writes the hourly files to `folder`. An existing file for the same hour is overwritten. */
export const writeEconolite = async (
  { device, phases, read }: CabinetLog,
  { folder, since }: { readonly folder: string; readonly since: number },
): Promise<void> => {
  makeWritableFolder(folder);
  let hour = Number.NaN;
  let events: LogEvent[] = [];
  const write = () => {
    if (events.length === 0) return;
    const bytes = [econoliteHeader(device, hour, phases), econoliteBytes(events, hour)];
    writeFileSync(join(folder, econoliteName(device, hour)), Buffer.concat(bytes));
    events = [];
  };
  for await (const some of read({ since })) {
    for (const event of some) {
      if (hourOf(event.at) !== hour) write();
      hour = hourOf(event.at);
      events.push(event);
    }
  }
  write();
};
