/**
 * Reads the XML that MAXTIME controllers serve at `/v1/asclog/xml/full`. Each event is an `Event`
 * element with its time, code and parameter as attributes.
 */
import { SAXParser } from 'sax';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import type { Cells, TableReader } from './table.ts';
import { decodeText } from './text-lines.ts';

const HEADER = ['TimeStamp', 'EventId', 'Parameter'];
/** Maximum length of the text before or between events. It ends the search in other XML files. */
export const GAP_LENGTH_MAX = 500_000;

export const readMaxtimeTable: TableReader = async function* (source, _, { note }) {
  const parser = new SAXParser(true);
  let rows: Cells[] = [];
  let lines: number[] = [];
  /** The position of the last event in the text. */
  let lastPosition = 0;
  let isTruncated = false;
  const getLocation = () => `${source.name}:${parser.line + 1}`;
  parser.onopentag = ({ name, attributes }) => {
    if (name !== 'Event') return;
    lastPosition = parser.position;
    const { TimeStamp, EventTypeID, Parameter } = attributes;
    rows.push([TimeStamp, EventTypeID, Parameter]);
    lines.push(parser.line + 1);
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
    if (parser.position - lastPosition > GAP_LENGTH_MAX) {
      throw new LogError(
        `${getLocation()} exceeds the limit of ${formatCount(GAP_LENGTH_MAX, 'character')} without ` +
          'an “Event” element; download /v1/asclog/xml/full from the controller',
      );
    }
    if (rows.length === 0) continue;
    const numbers = lines;
    yield { header: HEADER, rows, locate: (index) => `${source.name}:${numbers[index]}` };
    [rows, lines] = [[], []];
  }
  parser.close();
  if (lastPosition === 0) {
    throw new LogError(
      `${source.name} is XML but has no “Event” element; download /v1/asclog/xml/full from the controller`,
    );
  }
  if (isTruncated) {
    note(`${source.name} is truncated in the middle of an event; using the readable part`);
  }
};
