/** Serialises events in each format that the event log readers support. */
import { deflateSync } from 'node:zlib';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';

const isoText = (at: number): string => new Date(at).toISOString().replace('T', ' ').slice(0, 21);

export const asCsv = (events: readonly LogEvent[]): string =>
  [
    'TimeStamp,DeviceId,EventId,Parameter',
    ...events.map(({ at, device, code, parameter }) =>
      [isoText(at), device, code, parameter].join(','),
    ),
    '',
  ].join('\n');

export const asMaxtimeXml = (events: readonly LogEvent[]): string => {
  const elements = events.map(({ at, code, parameter }, k) => {
    const [, year, month, day, time] = /^(\d+)-(\d+)-(\d+) (.*)$/.exec(isoText(at)) ?? [];
    return `<Event ID="${k}" TimeStamp="${month}-${day}-${year} ${time}" EventTypeID="${code}" Parameter="${parameter}"/>`;
  });
  return `<?xml version="1.0"?>\n<EventResponses><EventResponse>\n${elements.join('\n')}\n</EventResponse></EventResponses>\n`;
};

/**
 * Serialises events as an Econolite `.dat` file. Event times are tenths of a second since `begin`.
 */
export const asEconolite = (begin: number, events: readonly LogEvent[]): Buffer => {
  const [, year, month, day, time] = /^(\d+)-(\d+)-(\d+) (.{8})/.exec(isoText(begin)) ?? [];
  const header = [
    `${`${month}-${day}-${year} ${time}`.padEnd(20)}Version: 1`,
    'ECON_127.0.0.1_2026_05_12_0800.dat',
    'Intersection #: 12',
    'IP Address: 127.0.0.1',
    'MAC Address: 00:00:00:00:00:00',
    `Controller data log beginning:,${month}-${day}-${year} ${time}`,
    'Phases in use:,2,4',
  ];
  const bytes = events.flatMap(({ at, code, parameter }) => {
    const tenths = Math.round((at - begin) / 100) % 65_536;
    return [code, parameter, tenths >> 8, tenths & 255];
  });
  return Buffer.concat([Buffer.from(`${header.join('\r\n')}\r\n`), Buffer.from(bytes)]);
};

export const asEconoliteZ = (begin: number, events: readonly LogEvent[]): Buffer =>
  deflateSync(asEconolite(begin, events));
