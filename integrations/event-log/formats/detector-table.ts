/** Parses a detector configuration table in CSV, Parquet or JSON format. */

import { normaliseName } from '../../../protocol/csv-line.ts';
import { type Detector, PURPOSES } from '../detectors.ts';
import { LogError } from '../log-error.ts';
import { findColumns } from './column-names.ts';
import { decodeText } from './csv-log.ts';
import { type ColumnSpec, type CsvLine, CsvReader } from './csv-reader.ts';
import { normaliseDeviceId, parseIntegerCell } from './event-columns.ts';
import { isParquet } from './log-format.ts';
import type { LogSource } from './log-source.ts';
import { readParquet } from './parquet-table.ts';

type Column = 'DeviceId' | 'Phase' | 'Function' | 'Parameter';

const COLUMNS: ColumnSpec<Column> = {
  names: {
    DeviceId: ['Device', 'SignalId', 'Signal', 'LocationIdentifier', 'IntersectionId'],
    Phase: ['PhaseNumber', 'ProtectedPhase'],
    Function: ['Purpose', 'DetectorFunction', 'DetectionType', 'Type'],
    Parameter: ['Detector', 'DetectorChannel', 'Channel', 'DetectorId'],
  },
  required: ['DeviceId', 'Phase', 'Function', 'Parameter'],
};

/** A row of the detector table, with its location for error messages. */
interface Entry {
  readonly location: string;
  readonly values: Readonly<Partial<Record<Column, unknown>>>;
}

/** Parses the detectors in `source`. Throws `LogError` if the table is malformed or empty. */
export const parseDetectors = async (source: LogSource): Promise<Detector[]> => {
  const head = new Uint8Array(await source.slice(0, 4));
  /** Deduplicate rows by their content, because a duplicate row would count each vehicle twice. */
  const detectors = new Map<string, Detector>();
  const entries = isParquet(head) ? parquetEntries(source) : textEntries(source);
  for await (const entry of entries) {
    const detector = parseDetector(entry);
    detectors.set(JSON.stringify(detector), detector);
  }
  if (detectors.size === 0) throw new LogError(`${source.name} lists no detectors`);
  return [...detectors.values()];
};

const parseDetector = ({ location, values }: Entry): Detector => {
  const number = (column: Column): number => {
    const value = parseIntegerCell(values[column]);
    if (Number.isInteger(value) && value >= 0) return value;
    throw new LogError(
      `${location}: ${column} must be an integer, but is “${values[column] ?? ''}”; correct the row`,
    );
  };
  const purpose = String(values.Function ?? '').trim();
  return {
    device: normaliseDeviceId(values.DeviceId),
    phase: number('Phase'),
    purpose: PURPOSES.find((known) => normaliseName(known) === normaliseName(purpose)) ?? purpose,
    channel: number('Parameter'),
  };
};

async function* parquetEntries(source: LogSource): AsyncGenerator<Entry> {
  for await (const { start, length, values } of readParquet(source, COLUMNS)) {
    for (let k = 0; k < length; k += 1) {
      const { DeviceId, Phase, Function: purpose, Parameter } = values;
      yield {
        location: `${source.name}, row ${start + k + 1}`,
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
  for await (const chunk of decodeText(source)) text += chunk;
  if (/^\s*[[{]/.test(text)) yield* jsonEntries(source.name, text);
  else yield* csvEntries(source.name, text);
}

const csvEntries = (name: string, text: string): Entry[] => {
  const csv = new CsvReader(name, COLUMNS);
  const toEntry = ({ number, fields }: CsvLine): Entry => {
    const indexes = Object.entries(csv.columns ?? {});
    const values = Object.fromEntries(indexes.map(([column, index]) => [column, fields[index]]));
    return { location: `${name}:${number}`, values };
  };
  return [...csv.read(text), ...csv.end()].map(toEntry);
};

/** Parses a JSON array of objects, or JSON Lines with one object per line. */
const jsonEntries = (name: string, text: string): Entry[] => {
  const isArray = text.trimStart().startsWith('[');
  const parse = (part: string, location: string) => {
    try {
      return JSON.parse(part) as unknown;
    } catch (error) {
      throw new LogError(`${location} is not valid JSON: ${(error as Error).message}`);
    }
  };
  const lines = text.split('\n').map((line, k) => ({ line, location: `${name}:${k + 1}` }));
  const rows = isArray
    ? (parse(text, name) as unknown[]).map((row, k) => ({
        row,
        location: `${name}, entry ${k + 1}`,
      }))
    : lines
        .filter(({ line }) => line.trim() !== '')
        .map(({ line, location }) => ({ row: parse(line, location), location }));
  return rows.map(({ row, location }) => ({ location, values: extractValues(row) }));
};

const extractValues = (row: unknown): Entry['values'] => {
  const fields = Object.entries(row ?? {});
  const names = fields.map(([name]) => name);
  const indexes = Object.entries(findColumns(names, COLUMNS.names));
  return Object.fromEntries(indexes.map(([column, index]) => [column, fields[index]?.[1]]));
};
