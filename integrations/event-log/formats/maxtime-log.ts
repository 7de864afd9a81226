/**
 * Reads the XML that MAXTIME controllers serve at `/v1/asclog/xml/full`. Each event is an `Event`
 * element with its time, code and parameter as attributes.
 */
import sax from 'sax';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { decodeText } from './csv-log.ts';
import { EventRowParser } from './event-columns.ts';
import type { LogReader } from './log-source.ts';

export const readMaxtimeLog: LogReader = async function* (source, context) {
  const rows = new EventRowParser(context.device, context.dateOrder);
  const parser = sax.parser(true);
  let events: LogEvent[] = [];
  let hasEvents = false;
  let isTruncated = false;
  const getLocation = () => `${source.name}:${parser.line + 1}`;
  parser.onopentag = ({ name, attributes }) => {
    if (name !== 'Event') return;
    hasEvents = true;
    const { TimeStamp, EventTypeID: EventId, Parameter } = attributes;
    const event = rows.parse({ TimeStamp, EventId, Parameter }, getLocation);
    if (event) events.push(event);
  };
  parser.onerror = (error) => {
    isTruncated = true;
    parser.resume();
    const [reason = ''] = error.message.split('\n');
    if (!/^(Unclosed root tag|Unexpected end)/.test(reason)) {
      throw new LogError(
        `${getLocation()} is not valid XML: ${reason}; download it from the controller again`,
      );
    }
  };
  for await (const chunk of decodeText(source)) {
    parser.write(chunk);
    yield events;
    events = [];
  }
  parser.close();
  if (!hasEvents) {
    throw new LogError(
      `${source.name} is XML but has no “Event” element; download /v1/asclog/xml/full from the controller`,
    );
  }
  if (isTruncated) {
    context.note(`${source.name} is truncated in the middle of an event; using the readable part`);
  }
};
