/**
 * Reads the XML that MAXTIME controllers serve at `/v1/asclog/xml/full`. Each event is an `Event`
 * element with its time, code and parameter as attributes.
 */
import sax from 'sax';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { textOf } from './csv-log.ts';
import { EventRows } from './event-columns.ts';
import type { LogReader } from './log-source.ts';

export const readMaxtimeLog: LogReader = async function* (source, context) {
  const rows = new EventRows(context.device, context.dateOrder);
  const parser = sax.parser(true);
  let events: LogEvent[] = [];
  let hasEvents = false;
  let isCutOff = false;
  const place = () => `${source.name}:${parser.line + 1}`;
  parser.onopentag = ({ name, attributes }) => {
    if (name !== 'Event') return;
    hasEvents = true;
    const { TimeStamp, EventTypeID: EventId, Parameter } = attributes;
    const event = rows.event({ TimeStamp, EventId, Parameter }, place);
    if (event) events.push(event);
  };
  parser.onerror = (error) => {
    isCutOff = true;
    parser.resume();
    const [reason = ''] = error.message.split('\n');
    if (!/^(Unclosed root tag|Unexpected end)/.test(reason)) {
      throw new LogError(
        `${place()} is not valid XML: ${reason}; download it from the controller again`,
      );
    }
  };
  for await (const piece of textOf(source)) {
    parser.write(piece);
    yield events;
    events = [];
  }
  parser.close();
  if (!hasEvents) {
    throw new LogError(
      `${source.name} is XML but has no “Event” element; download /v1/asclog/xml/full from the controller`,
    );
  }
  if (isCutOff) {
    context.note(`${source.name} is truncated in the middle of an event; using the readable part`);
  }
};
