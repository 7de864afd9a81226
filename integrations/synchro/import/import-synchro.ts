/** Imports Synchro's UTDF files from disk. `import-utdf.ts` converts their content. */
import { basename } from 'node:path';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { readFirstChunk } from '../../../runtime/files/text-stream.ts';
import {
  defaultDistrictName,
  type ImportResult,
  validateImport,
  withImportErrors,
} from '../../../runtime/import/import-result.ts';
import { isStreetMap } from '../../../runtime/import/map-format.ts';
import { readControllers } from '../utdf/controllers.ts';
import { listingAllDefects } from '../utdf/defects.ts';
import { isUtdf, readTables, SynchroError } from '../utdf/tables.ts';
import { readUtdfText } from '../utdf/utdf-text.ts';
import { importUtdf } from './import-utdf.ts';
import { listTimingPlans, type TimingPlan } from './timing-plans.ts';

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
}

/**
 * Converts the signal controllers of a Synchro UTDF file into a district, as `greenwave import`
 * does.
 *
 * @param file - The path of a combined UTDF file (`.csv`), which may be compressed with gzip.
 * @param options - The district name, and the timing plans to import.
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
  const { name = defaultDistrictName(file), plan, planFiles = [] } = options;
  assertPlanOptions(options);
  const plans: TimingPlan[] = [];
  for (const planFile of planFiles) plans.push(...(await readTimingPlans(planFile)));
  const imported = await withImportErrors(file, [SynchroError], async () =>
    importUtdf(await readUtdfText(file), {
      name,
      more: { ownId: defaultPlanId(file), plans },
      ...(plan !== undefined && { plan }),
    }),
  );
  return validateImport(file, imported);
};

/** Throws `OperatorError` if both a single plan and additional plan files are requested. */
export const assertPlanOptions = ({ plan, planFiles = [] }: SynchroImportOptions): void => {
  if (plan === undefined || planFiles.length === 0) return;
  throw new OperatorError(
    '--plan cannot be used with several files; omit --plan, or specify one file',
  );
};

/** Detects a UTDF file by its content. Throws `OperatorError` if the file cannot be read. */
export const isUtdfFile = (file: string): Promise<boolean> =>
  withImportErrors(
    file,
    [],
    async () => !(await isStreetMap(file)) && isUtdf(await readFirstChunk(file)),
  );

/** Creates the error for a multi-file import that includes a file that is not in UTDF format. */
export const notUtdfError = (file: string): OperatorError =>
  new OperatorError(
    `only Synchro UTDF files can be imported together, and ${file} is not a UTDF file; ` +
      'specify one input file, and set the output file with -o',
  );

const defaultPlanId = (file: string): string =>
  basename(file)
    .replace(/\.csv(\.gz)?$/i, '')
    .trim() || 'plan';

const readTimingPlans = async (file: string): Promise<TimingPlan[]> => {
  if (!(await isUtdfFile(file))) throw notUtdfError(file);
  return withImportErrors(file, [SynchroError], async () => {
    const tables = readTables(await readUtdfText(file));
    if (listingAllDefects(tables, () => readControllers(tables)).length === 0)
      throw new SynchroError('the file has no signal controllers');
    return listTimingPlans(tables, defaultPlanId(file));
  });
};
