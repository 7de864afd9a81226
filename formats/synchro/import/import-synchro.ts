/** Imports Synchro's UTDF files from disk. `import-utdf.ts` converts their content. */

import type { Timetable } from '../../../protocol/district/plan-timetable.ts';
import { checkTimeZone, describeMissingTimeZone } from '../../../protocol/district/time-zone.ts';
import { parseTimetable } from '../../../runtime/district/operator/timetable-rows.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { readFirstChunk } from '../../../runtime/files/text-stream.ts';
import { createLineReporter, type ReportLine } from '../../csv/lines.ts';
import {
  defaultDistrictName,
  type ImportResult,
  validateImport,
  withImportErrors,
} from '../../import/import-result.ts';
import type { ImportedDistrict, Warning } from '../../import/imported-district.ts';
import { isStreetMap } from '../../import/map-format.ts';
import { readControllers } from '../utdf/controller-reader.ts';
import { listingAllDefects } from '../utdf/defects.ts';
import { isUtdf, readTables, SynchroError, type Tables } from '../utdf/tables.ts';
import { createEmptyFileError } from '../utdf/utdf-decoding.ts';
import { readUtdfText } from '../utdf/utdf-text.ts';
import { chooseLaterSignals, chooseSignals, keepSignals } from './chosen-signals.ts';
import { importFileTables } from './import-utdf.ts';
import { nameAfterDirectories, nameAfterFiles, type PlanFile } from './plan-names.ts';
import { locatePlan, makeIdsUnique, type TimingPlan } from './timing-plans.ts';

/** Options of {@link importSynchro}. */
export interface SynchroImportOptions {
  /** The name of the district. Default: the file name without its extension. */
  readonly name?: string | undefined;
  /**
   * If set, only the timing plan with this id is imported. By default, all plans are.
   */
  readonly plan?: string | undefined;
  /** UTDF files with more timing plans for the same streets. Cannot be combined with `plan`. */
  readonly planFiles?: readonly string[] | undefined;
  /** Imports the signals on these streets, and those in `signals`. Default: all signals. */
  readonly street?: readonly string[] | undefined;
  /** Node numbers of signals to import, or ranges such as `5..9`. */
  readonly signals?: readonly string[] | undefined;
  /** The IANA time zone of the district, such as `America/Phoenix`. `timetable` requires it. */
  readonly timeZone?: string | undefined;
  /** When each plan starts, as rows of days, time and plan, such as `mon-fri 07:00 am`. */
  readonly timetable?: readonly string[] | undefined;
  /** Called repeatedly with the current activity, such as `converting signal 12 of 400`. */
  readonly onProgress?: ((activity: string) => void) | undefined;
}

/**
 * Converts the signal controllers of a Synchro UTDF file into a district, as `greenwave import`
 * does.
 *
 * @param file - The path of a combined UTDF file (`.csv`), which may be compressed with gzip.
 * @param options - The district name, the signals and timing plans to import, and their schedule.
 * @returns The content of a district file, and warnings about what was changed or omitted.
 * @throws `OperatorError` if the options conflict, a file cannot be read, or it does not yield a
 * valid district.
 * @example
 * ```ts
 * import { importSynchro } from 'greenwave/synchro';
 *
 * const { district, warnings } = await importSynchro('am.csv', { planFiles: ['pm.csv'] });
 * ```
 */
export const importSynchro = async (
  file: string,
  options: SynchroImportOptions = {},
): Promise<ImportResult> => {
  const {
    name = defaultDistrictName(file),
    plan,
    timeZone,
    timetable: rows = [],
    onProgress,
  } = options;
  assertPlanOptions(options);
  const zoneProblem = timeZone === undefined ? undefined : checkTimeZone(timeZone);
  if (zoneProblem) throw new OperatorError(zoneProblem);
  const { first, later, warnings } = await readFiles(file, options);
  // Timetables and scripts refer to the plans of an import that has none of these options.
  const hasOptions = isSelective(options) || timeZone !== undefined || rows.length > 0;
  const plans = (hasOptions ? nameAfterDirectories : nameAfterFiles)([first, ...later]);
  const imported = await withImportErrors(file, [SynchroError], async () =>
    importFileTables(first.tables, { name, plan, plans, isScheduled: rows.length > 0, onProgress }),
  );
  const timetable = rows.length > 0 ? parseSchedule(rows, plans, imported) : undefined;
  const remedy = 'add --time-zone, such as --time-zone America/Phoenix';
  const missingZone = timetable && describeMissingTimeZone(options, timetable, remedy);
  if (missingZone) throw new OperatorError(missingZone);
  const district = {
    ...imported.district,
    ...(timeZone !== undefined && { timeZone }),
    ...(timetable && { timetable }),
  };
  onProgress?.('validating the district');
  return validateImport(file, {
    ...imported,
    district,
    warnings: [...warnings, ...imported.warnings],
  });
};

/** Parses the timetable. Throws `OperatorError` with the reasons if it starts a skipped plan. */
const parseSchedule = (
  rows: readonly string[],
  original: readonly TimingPlan[],
  { district: { plans = [] }, warnings }: ImportedDistrict,
): Timetable => {
  const skipped = makeIdsUnique(original).flatMap(({ id }) => {
    const reasons = warnings.flatMap(({ place, message }) =>
      place === locatePlan(id) ? message : [],
    );
    return reasons.length > 0 && !plans.some((plan) => plan.id === id) ? { id, reasons } : [];
  });
  const timetable = parseTimetable(rows, { plans: [...plans, ...skipped] });
  const switches = timetable.tables.flatMap((table) => table.switches);
  const missing = skipped.find(({ id }) => switches.some(({ plan }) => plan === id));
  if (!missing) return timetable;
  throw new OperatorError(
    [
      `the timetable starts the plan ${missing.id}, which cannot be imported; correct its file, or omit the plan`,
      ...missing.reasons,
    ].join('\n  '),
  );
};

/** Throws `OperatorError` if both a single plan and additional plan files are requested. */
export const assertPlanOptions = ({ plan, planFiles = [] }: SynchroImportOptions): void => {
  if (plan === undefined || planFiles.length === 0) return;
  throw new OperatorError(
    '--plan cannot be used with several files; omit --plan, or specify one file',
  );
};

/** Detects a UTDF file by its content. Throws `OperatorError` if it is empty or unreadable. */
export const isUtdfFile = (file: string): Promise<boolean> =>
  withImportErrors(file, [SynchroError], async () => {
    if (await isStreetMap(file)) return false;
    const head = await readFirstChunk(file);
    if (head === '') throw createEmptyFileError();
    return isUtdf(head);
  });

/** Creates the error for a multi-file import that includes a file that is not in UTDF format. */
export const notUtdfError = (file: string): OperatorError =>
  new OperatorError(
    `only Synchro UTDF files can be imported together, and ${file} is not a UTDF file; ` +
      'specify one input file, and set the output file with -o',
  );

const isSelective = ({ street = [], signals = [] }: SynchroImportOptions): boolean =>
  street.length + signals.length > 0;

/** Reads the tables of all files, reduced to the chosen signals. */
const readFiles = async (file: string, options: SynchroImportOptions) => {
  const { plan, planFiles = [], street: streets, signals, onProgress } = options;
  const selection = isSelective(options) ? { streets, signals } : undefined;
  const guesses: Warning[] = [];
  const { tables, warnings, chosen } = await withImportErrors(file, [SynchroError], async () => {
    const text = await readUtdfText(file, (guess) => guesses.push(guess));
    const original = readTables(text, plan, createLineReporter(file, onProgress));
    if (!selection) return { tables: original, warnings: [], chosen: [] };
    const found = chooseSignals(original, selection);
    return { ...keepSignals(original, found), chosen: found };
  });
  const reduce = (original: Tables) =>
    selection
      ? keepSignals(original, [...chosen, ...chooseLaterSignals(original, selection)]).tables
      : original;
  const later: PlanFile[] = [];
  for (const path of planFiles) {
    const onLine = createLineReporter(path, onProgress);
    later.push({ path, tables: await readLaterTables(path, reduce, onLine) });
  }
  return { first: { path: file, tables }, later, warnings: [...guesses, ...warnings] };
};

const readLaterTables = async (
  file: string,
  reduce: (original: Tables) => Tables,
  onLine: ReportLine,
): Promise<Tables> => {
  if (!(await isUtdfFile(file))) throw notUtdfError(file);
  return withImportErrors(file, [SynchroError], async () => {
    const original = readTables(await readUtdfText(file), undefined, onLine);
    const tables = reduce(original);
    if (listingAllDefects(tables, () => readControllers(tables)).length > 0) return tables;
    throw new SynchroError(
      `the file has ${tables === original ? 'no signal controllers' : 'none of the chosen signals'}`,
    );
  });
};
