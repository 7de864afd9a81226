/** Reads event logs in Parquet format, which Oregon DOT's tools and data lakes use. */
import type { LogEvent } from '../log-event.ts';
import { EVENT_COLUMNS, EventRowParser } from './event-columns.ts';
import type { LogReader } from './log-source.ts';
import { readParquet } from './parquet-table.ts';

export const readParquetLog: LogReader = async function* (source, { device, dateOrder }) {
  const rows = new EventRowParser(device, dateOrder);
  for await (const { start, length, values } of readParquet(source, EVENT_COLUMNS)) {
    const events: LogEvent[] = [];
    for (let k = 0; k < length; k += 1) {
      const row = {
        TimeStamp: values.TimeStamp?.[k],
        DeviceId: values.DeviceId?.[k],
        EventId: values.EventId?.[k],
        Parameter: values.Parameter?.[k],
      };
      const event = rows.parse(row, () => `${source.name}, row ${start + k + 1}`);
      if (event) events.push(event);
    }
    yield events;
  }
};
