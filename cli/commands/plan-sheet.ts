/** `greenwave plan` without a change: prints the timing sheet in force. */

import { Option } from 'commander';
import type { District } from '../../protocol/district/resolved-district.ts';
import {
  buildTimingSheet,
  readSheetSource,
  selectSheetPlan,
} from '../../runtime/district/timing-sheet/timing-sheet.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { type CommandOptions, readDistrictState } from '../options/district-connection.ts';
import { formatTimingSheet, formatTimingSheetCsv } from '../output/sheet-text.ts';

export const csvOption = (): Option =>
  new Option('--csv', 'print the timing sheet as CSV, for a spreadsheet').conflicts('json');

interface Options extends CommandOptions {
  /** The district file, as the operator gave it. */
  readonly file: string | undefined;
  readonly plan?: string | undefined;
}

export const printTimingSheet = async (district: District, options: Options): Promise<void> => {
  const { result, finish } = await readDistrictState(district, options, (session) =>
    buildTimingSheet(readSheetSource(session.state(), district)),
  );
  const { plan, json, csv } = options;
  const names = new Set(result.signals.flatMap(({ plans }) => plans.map((one) => one.plan)));
  if (plan !== undefined && !names.has(plan)) {
    throw new OperatorError(
      `unknown plan ${plan}; the district has ${[...names].join(', ') || 'none'}`,
    );
  }
  const sheet = plan === undefined ? result : selectSheetPlan(result, plan);
  if (json) return finish(0, sheet);
  return finish(0, sheet, csv ? formatTimingSheetCsv(sheet) : formatTimingSheet(sheet));
};
