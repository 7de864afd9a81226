/** Reads a table of detectors: CSV, Parquet or JSON. */

import { plain } from '../../../protocol/csv-line.ts';
import { type Detector, PURPOSES } from '../detectors.ts';
import { LogError } from '../log-error.ts';
import { findColumns } from './column-names.ts';
import { textOf } from './csv-log.ts';
import { type CsvLine, CsvReader, type Wanted } from './csv-reader.ts';
import { deviceName, wholeNumberIn } from './event-columns.ts';
import { isParquet } from './log-format.ts';
import type { LogSource } from './log-source.ts';
import { readParquet } from './parquet-table.ts';

type Column = 'DeviceId' | 'Phase' | 'Function' | 'Parameter';

const COLUMNS: Wanted<Column> = {
  names: {
    DeviceId: ['Device', 'SignalId', 'Signal', 'LocationIdentifier', 'IntersectionId'],
    Phase: ['PhaseNumber', 'ProtectedPhase'],
    Function: ['Purpose', 'DetectorFunction', 'DetectionType', 'Type'],
    Parameter: ['Detector', 'DetectorChannel', 'Channel', 'DetectorId'],
  },
  required: ['DeviceId', 'Phase', 'Function', 'Parameter'],
};

/** A row of the file, and where it stands. */
interface Entry {
  readonly place: string;
  readonly values: Readonly<Partial<Record<Column, unknown>>>;
}

/** Throws `LogError`. */
export const detectorsIn = async (source: LogSource): Promise<Detector[]> => {
  const head = new Uint8Array(await source.slice(0, 4));
  /** A line that comes twice would count each vehicle twice. */
  const detectors = new Map<string, Detector>();
  const entries = isParquet(head) ? parquetEntries(source) : textEntries(source);
  for await (const entry of entries) {
    const detector = detectorOf(entry);
    detectors.set(JSON.stringify(detector), detector);
  }
  if (detectors.size === 0) throw new LogError(`${source.name} lists no detectors`);
  return [...detectors.values()];
};

const detectorOf = ({ place, values }: Entry): Detector => {
  const number = (column: Column): number => {
    const value = wholeNumberIn(values[column]);
    if (Number.isInteger(value) && value >= 0) return value;
    throw new LogError(
      `${place}: ${column} must be a whole number, but is “${values[column] ?? ''}”; correct the row`,
    );
  };
  const purpose = String(values.Function ?? '').trim();
  return {
    device: deviceName(values.DeviceId),
    phase: number('Phase'),
    purpose: PURPOSES.find((known) => plain(known) === plain(purpose)) ?? purpose,
    channel: number('Parameter'),
  };
};

async function* parquetEntries(source: LogSource): AsyncGenerator<Entry> {
  for await (const { start, length, values } of readParquet(source, COLUMNS)) {
    for (let k = 0; k < length; k += 1) {
      const { DeviceId, Phase, Function: purpose, Parameter } = values;
      yield {
        place: `${source.name}, row ${start + k + 1}`,
        values: {
          DeviceId: DeviceId?.[k],
          Phase: Phase?.[k],
          Function: purpose?.[k],
          Parameter: Parameter?.[k],
        },
      };
    }
  }
}

async function* textEntries(source: LogSource): AsyncGenerator<Entry> {
  let text = '';
  for await (const piece of textOf(source)) text += piece;
  if (/^\s*[[{]/.test(text)) yield* jsonEntries(source.name, text);
  else yield* csvEntries(source.name, text);
}

const csvEntries = (name: string, text: string): Entry[] => {
  const csv = new CsvReader(name, COLUMNS);
  const entryOf = ({ number, fields }: CsvLine): Entry => {
    const places = Object.entries(csv.columns ?? {});
    const values = Object.fromEntries(places.map(([column, place]) => [column, fields[place]]));
    return { place: `${name}:${number}`, values };
  };
  return [...csv.read(text), ...csv.end()].map(entryOf);
};

/** A list of objects, or an object a line. */
const jsonEntries = (name: string, text: string): Entry[] => {
  const isList = text.trimStart().startsWith('[');
  const parse = (part: string, place: string) => {
    try {
      return JSON.parse(part) as unknown;
    } catch (error) {
      throw new LogError(`${place} is not valid JSON: ${(error as Error).message}`);
    }
  };
  const lines = text.split('\n').map((line, k) => ({ line, place: `${name}:${k + 1}` }));
  const rows = isList
    ? (parse(text, name) as unknown[]).map((row, k) => ({ row, place: `${name}, entry ${k + 1}` }))
    : lines
        .filter(({ line }) => line.trim() !== '')
        .map(({ line, place }) => ({ row: parse(line, place), place }));
  return rows.map(({ row, place }) => ({ place, values: valuesIn(row) }));
};

const valuesIn = (row: unknown): Entry['values'] => {
  const fields = Object.entries(row ?? {});
  const names = fields.map(([name]) => name);
  const places = Object.entries(findColumns(names, COLUMNS.names));
  return Object.fromEntries(places.map(([column, place]) => [column, fields[place]?.[1]]));
};
