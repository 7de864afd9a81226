/**
 * Reads each log once before anything is counted. So mistakes are reported before there is a result,
 * and the logs can then be read in order of time, whatever the order of the files.
 */
import { readerFor } from '../formats/log-format.ts';
import { inProvenOrder } from '../formats/proven-order.ts';
import type { LogEvent } from '../log-event.ts';
import { deviceOfFile, findLog } from './log-file.ts';

/** A log that can be read, and what is known of it. It may have no events. */
export interface SurveyedLog {
  readonly from: number;
  readonly to: number;
  readonly devices: ReadonlySet<string>;
  readonly codes: ReadonlySet<number>;
  /** In order of time. */
  readonly events: () => AsyncIterable<readonly LogEvent[]>;
}

export interface SurveyOptions {
  /** The cabinet of logs that name none, instead of one by the name of the file. */
  readonly device?: string | undefined;
  readonly note: (text: string) => void;
}

/** Throws errors of the file system, and `LogError`. */
export const survey = async (
  path: string,
  { device, note }: SurveyOptions,
): Promise<SurveyedLog> => {
  const open = await findLog(path);
  const source = await open(note);
  const read = await readerFor(source);
  const context = { device: device ?? deviceOfFile(path), note };
  const { found, dateOrder } = await inProvenOrder((order) =>
    look(read(source, { ...context, dateOrder: order })),
  );
  // The log is opened anew, so that nothing of it is in memory until then.
  const again = async function* () {
    const silent = () => {};
    yield* read(await open(silent), { ...context, dateOrder, note: silent });
  };
  return { ...found, events: found.isSorted ? again : () => sorted(again()) };
};

const look = async (batches: AsyncIterable<readonly LogEvent[]>) => {
  const devices = new Set<string>();
  const codes = new Set<number>();
  let [from, to, last, isSorted] = [Infinity, -Infinity, -Infinity, true];
  for await (const batch of batches) {
    for (const { at, device, code } of batch) {
      if (at < last) isSorted = false;
      last = at;
      if (at < from) from = at;
      if (at > to) to = at;
      devices.add(device);
      codes.add(code);
    }
  }
  return { devices, codes, from, to, isSorted };
};

/** Holds the whole log in memory. */
async function* sorted(batches: AsyncIterable<readonly LogEvent[]>): AsyncGenerator<LogEvent[]> {
  const events: LogEvent[] = [];
  for await (const batch of batches) for (const event of batch) events.push(event);
  yield events.sort((one, other) => one.at - other.at);
}
