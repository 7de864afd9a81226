/** `greenwave plan` without a change: prints the timing sheet in force. */

import { Option } from 'commander';
import type { District } from '../../protocol/district/resolved-district.ts';
import {
  buildTimingSheet,
  readSheetSource,
} from '../../runtime/district/timing-sheet/timing-sheet.ts';
import { type CommandOptions, readDistrictState } from '../options/district-connection.ts';
import { formatTimingSheet, formatTimingSheetCsv } from '../output/sheet-text.ts';

export const csvOption = (): Option =>
  new Option('--csv', 'print the timing sheet as CSV, for a spreadsheet').conflicts('json');

interface Options extends CommandOptions {
  /** The district file, as the operator gave it. */
  readonly file: string | undefined;
}

export const printTimingSheet = async (district: District, options: Options): Promise<void> => {
  const { result: sheet, finish } = await readDistrictState(district, options, (session) =>
    buildTimingSheet(readSheetSource(session.state(), district)),
  );
  const { json, csv } = options;
  if (json) return finish(0, sheet);
  return finish(0, sheet, csv ? formatTimingSheetCsv(sheet) : formatTimingSheet(sheet));
};
