/** Generates the table of docs/reference/limits.md from the constants that the readers enforce. */

import { ROW_LENGTH_MAX } from '../../formats/csv/records.ts';
import { UNSORTED_EVENTS_MAX } from '../../formats/event-log/files/event-sorter.ts';
import * as detectors from '../../formats/event-log/formats/detector-table.ts';
import * as econolite from '../../formats/event-log/formats/econolite-log.ts';
import { DEVICES_MAX } from '../../formats/event-log/formats/event-table.ts';
import * as journal from '../../formats/event-log/formats/journal-log.ts';
import * as jsonLog from '../../formats/event-log/formats/json-segments.ts';
import * as jsonTable from '../../formats/event-log/formats/json-table.ts';
import { DECOMPRESSED_MEGABYTES_MAX } from '../../formats/event-log/formats/log-source.ts';
import * as maxtime from '../../formats/event-log/formats/maxtime-table.ts';
import * as parquet from '../../formats/event-log/formats/parquet-table.ts';
import { LINES_WITHOUT_ROW_MAX } from '../../formats/event-log/formats/text-lines.ts';
import { CONFIG_BYTES_MAX, NETWORK_CHARACTERS_MAX } from '../../formats/sumo/io/files.ts';
import * as xml from '../../formats/sumo/io/xml.ts';
import { INCLUDE_DEPTH_MAX } from '../../formats/sumo/scenario.ts';
import { UTDF_BYTES_MAX, UTDF_LINES_MAX } from '../../formats/synchro/utdf/utdf-decoding.ts';
import { PART_BYTES_MAX } from '../../protocol/district/check-sizes.ts';
import * as district from '../../protocol/district/district.ts';
import { JSON_LIMITS, type JsonKind } from '../../protocol/district/file-limits.ts';
import {
  JSON_ENTRIES_MAX,
  JSON_LEVELS_MAX,
  MEGABYTE,
  SMALL_FILE_BYTES_MAX,
} from '../../protocol/file-limits.ts';
import { PIPE_BYTES_MAX } from '../../runtime/files/pipe-copy.ts';
import { EXPANSION_MAX, FREE_EXPANSION_BYTES } from '../../runtime/files/text-stream.ts';

/** A limit that is omitted does not exist, or follows from the size. */
interface Row {
  readonly file: string;
  readonly size?: string;
  readonly line?: string;
  readonly nesting?: number | string;
  readonly counts?: readonly string[];
}

const formatCount = (count: number, unit: string): string =>
  count % 1e6 === 0 ? `${count / 1e6} million ${unit}` : `${count.toLocaleString('en')} ${unit}`;
const formatMegabytes = (megabytes: number): string => formatCount(Math.round(megabytes), 'MB');
const formatBytes = (bytes: number): string => formatMegabytes(bytes / MEGABYTE);
const formatLength = (length: number): string => formatCount(length, 'characters');

const jsonRow = (file: string, kind: JsonKind, ...counts: string[]): Row => {
  const { bytes, values, list } = JSON_LIMITS[kind];
  return {
    file,
    size: formatBytes(bytes),
    nesting: JSON_LEVELS_MAX,
    counts: [
      formatCount(values, 'values'),
      formatCount(JSON_ENTRIES_MAX, 'in one list'),
      ...(list ? [formatCount(list.entriesMax, list.key)] : []),
      ...counts,
    ],
  };
};

const xmlRow = (file: string, bytes: number): Row => ({
  file,
  size: formatBytes(bytes),
  line: `${formatLength(xml.VALUE_CHARACTERS_MAX)} in a value, ${formatCount(xml.GAP_CHARACTERS_MAX, 'between tags')}`,
  nesting: xml.DEPTH_MAX,
  counts: [formatCount(xml.ATTRIBUTES_MAX, 'attributes of an element')],
});

const ROWS: readonly Row[] = [
  jsonRow(
    'District',
    'district',
    formatCount(district.LINKS_MAX, 'links'),
    formatCount(district.PLANS_MAX, 'plans'),
  ),
  {
    file: 'One intersection with its links',
    size: formatCount(PART_BYTES_MAX, 'bytes without spaces'),
    counts: [
      formatCount(district.GROUPS_MAX, 'signal groups'),
      formatCount(district.STAGES_MAX, 'stages'),
      formatCount(district.LANES_MAX, 'lanes'),
      formatCount(district.INTERSECTION_LINKS_MAX, 'links'),
    ],
  },
  {
    file: 'One plan, or the timetable',
    size: formatCount(PART_BYTES_MAX, 'bytes without spaces'),
  },
  jsonRow('City', 'city'),
  jsonRow('Plan', 'plan'),
  jsonRow('Status, for `export`', 'status'),
  jsonRow('Wiring of inputs', 'wiring'),
  jsonRow('Places of districts', 'places'),
  jsonRow('Key', 'key'),
  { file: 'Certificate, secret or MAP message', size: formatBytes(SMALL_FILE_BYTES_MAX) },
  {
    ...xmlRow('SUMO network, routes or additional file', NETWORK_CHARACTERS_MAX),
    nesting: `${xml.DEPTH_MAX}, and ${INCLUDE_DEPTH_MAX} of includes`,
  },
  xmlRow('SUMO configuration', CONFIG_BYTES_MAX),
  xmlRow('OpenStreetMap', NETWORK_CHARACTERS_MAX),
  {
    file: 'Synchro file, timing sheet or counts',
    size: formatBytes(UTDF_BYTES_MAX),
    line: formatLength(ROW_LENGTH_MAX),
    counts: [formatCount(UTDF_LINES_MAX, 'lines')],
  },
  {
    file: 'Any file in gzip',
    size: `${EXPANSION_MAX} times its compressed size, but at least ${formatBytes(FREE_EXPANSION_BYTES)}`,
  },
  { file: 'Any input from a pipe or a device', size: formatBytes(PIPE_BYTES_MAX) },
  {
    file: 'Any event log',
    counts: [
      formatCount(DEVICES_MAX, 'devices'),
      formatCount(UNSORTED_EVENTS_MAX, 'events if not sorted by time'),
    ],
  },
  {
    file: 'Event log in CSV',
    line: formatLength(ROW_LENGTH_MAX),
    counts: [formatCount(LINES_WITHOUT_ROW_MAX, 'consecutive lines without an event')],
  },
  {
    file: 'Event log in JSON',
    size: `${formatMegabytes(jsonTable.SIZE_LIMIT.megabytes)}, or ${formatMegabytes(DECOMPRESSED_MEGABYTES_MAX)} in gzip`,
    line: `${formatLength(jsonLog.GAP_LENGTH_MAX)} between events`,
    nesting: jsonLog.DEPTH_MAX,
    counts: [formatCount(jsonLog.NAMES_MAX, 'different field names')],
  },
  {
    file: 'Event log in JSON Lines',
    line: formatLength(ROW_LENGTH_MAX),
    nesting: jsonLog.DEPTH_MAX,
  },
  { file: 'Event log in XML', line: `${formatLength(maxtime.GAP_LENGTH_MAX)} between events` },
  {
    file: 'Event log in Parquet',
    size:
      `${formatMegabytes(parquet.GROUP_MEGABYTES_MAX)} in a row group, ` +
      `${formatMegabytes(parquet.METADATA_MEGABYTES_MAX)} of metadata, ` +
      `${formatMegabytes(DECOMPRESSED_MEGABYTES_MAX)} in gzip`,
    counts: [formatCount(parquet.GROUP_ROWS_MAX, 'rows in a row group')],
  },
  { file: 'Econolite log', size: formatMegabytes(econolite.SIZE_LIMIT.megabytes) },
  { file: 'Journal', line: formatLength(journal.LINE_LENGTH_MAX) },
  {
    file: 'Detector table',
    size: formatMegabytes(detectors.DETECTOR_TABLE_MEGABYTES_MAX),
    line: `${formatLength(ROW_LENGTH_MAX)} in CSV`,
    counts: [formatCount(detectors.ROWS_MAX, 'rows')],
  },
];

export const fileLimits = (): string =>
  [
    '| File | Size | Line length | Levels of nesting | Count |',
    '|---|---|---|---|---|',
    ...ROWS.map(
      ({ file, size = '', line = '', nesting = '', counts = [] }) =>
        `| ${[file, size, line, nesting, counts.join('; ')].join(' | ')} |`,
    ),
  ].join('\n');
