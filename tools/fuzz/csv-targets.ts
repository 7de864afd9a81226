/** Fuzz targets for the readers of CSV: its decoding, its records, Synchro files and counts. */
import { createCsvDecoder } from '../../formats/csv/code-page.ts';
import { formatCsv } from '../../formats/csv/csv-text.ts';
import { readRecords, SEPARATORS, splitRecord, splitRecords } from '../../formats/csv/records.ts';
import { createCellEditor } from '../../formats/synchro/cell-editor.ts';
import { applyPeakHour } from '../../formats/synchro/counts/peak-hour.ts';
import { parseVolumeFile } from '../../formats/synchro/counts/volume-file.ts';
import { createLineError, readTables, SynchroError } from '../../formats/synchro/utdf/tables.ts';
import { assert } from '../../protocol/assert.ts';
import { EncodingError } from '../../protocol/input-text.ts';
import type { FuzzTarget } from './fuzz-target.ts';

const UTDF = [
  '[Nodes]\nINTID,TYPE,X,Y\n1,0,0,0',
  '[Links]\nRECORDNAME,INTID,NB,SB\nName,1,"Main, ""North""\nSide",Peña',
  '[Lanes]\nRECORDNAME,INTID,NBT\nLanes,1,1\nVolume,1,"1,200"',
  '[Timeplans]\nRECORDNAME,INTID,DATA\nOffset,1,5',
  '[Phases]\nRECORDNAME,INTID,D2\nStart,1,0\n',
].join('\n');
const COUNTS = [
  '30 Minute Counts\nDATE,TIME,INTID,NBT,SBT',
  '10/13/2026,0700,1,5,*\n10/13/2026,="0730",1,"6",*',
  'Date;Time;IntID;NBT\n14.10.2026;7:00;1;7\n14.10.2026;7:30 AM;1;8\n',
].join('\r\n');

/** Decodes the bytes in two chunks, and ignores the errors that a command reports. */
const createTarget = (name: string, seed: string, read: (text: string) => void): FuzzTarget => ({
  name,
  corpus: [Buffer.from(seed), Buffer.from(seed, 'latin1'), Buffer.from(`\ufeff${seed}`, 'utf16le')],
  run: (bytes) => {
    const decoder = createCsvDecoder();
    const half = bytes.length >> 1;
    try {
      read(
        decoder.write(bytes.subarray(0, half)) +
          decoder.write(bytes.subarray(half)) +
          decoder.end(),
      );
    } catch (error) {
      if (!(error instanceof SynchroError || error instanceof EncodingError)) throw error;
    }
  },
});

export const csvTargets: readonly FuzzTarget[] = [
  createTarget('csv', UTDF + COUNTS, (text) => {
    const records = [...readRecords(text, createLineError)].flat();
    for (const separator of SEPARATORS) {
      const single = records.map((record) => splitRecord(record.text, separator));
      const batch = splitRecords(records, separator);
      assert(formatCsv(single) === formatCsv(batch), 'a record must not depend on its batch');
    }
  }),
  createTarget('synchro', UTDF, (text) => {
    const tables = readTables(text);
    const row = tables.timeplans.get('1')?.get('offset');
    if (!row?.has('data')) return;
    const editor = createCellEditor(text, tables);
    editor.write(row, 'data', 77);
    const written = readTables(editor.toText()).timeplans.get('1')?.get('offset')?.get('data');
    assert(written === '77', 'an edited cell must be read back');
  }),
  createTarget('counts', COUNTS, (text) => {
    const counts = { files: [parseVolumeFile(text)], nodes: ['1'] };
    for (const days of [undefined, ['busiest']])
      applyPeakHour(readTables(UTDF), { ...counts, days }, () => {});
  }),
];
