/**
 * Makes a district of a file, by what is in it: a SUMO network or scenario, a map of OpenStreetMap,
 * or Synchro’s UTDF.
 */
import { basename } from 'node:path';
import { SumoError } from '../../integrations/sumo/error.ts';
import { networkText } from '../../integrations/sumo/files.ts';
import {
  type ImportOptions,
  importNetwork,
} from '../../integrations/sumo/import/import-network.ts';
import { isStreetMap, networkOfStreetMap } from '../../integrations/sumo/import/street-map.ts';
import { asOperatorError } from '../../integrations/sumo/operator-errors.ts';
import { isConfiguration, readScenario } from '../../integrations/sumo/scenario.ts';
import { NetworkError, readSumoNetwork } from '../../integrations/sumo/sumo-network.ts';
import { controllersOf } from '../../integrations/synchro/controllers.ts';
import { importSynchro, type SynchroOptions } from '../../integrations/synchro/import-synchro.ts';
import { isUtdf, readTables, SynchroError } from '../../integrations/synchro/tables.ts';
import { type TimingPlan, timingPlansOf } from '../../integrations/synchro/timing-plans.ts';
import { utdfText } from '../../integrations/synchro/utdf-text.ts';
import { CITY_INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { unreadable } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Import } from '../../runtime/import/imported-district.ts';

interface Wanted extends ImportOptions {
  /** The timing plan of a UTDF file. */
  readonly plan: string | undefined;
  /** UTDF files with further plans for the same streets. */
  readonly planFiles: readonly string[];
  readonly reach: string | undefined;
}

/** Throws `OperatorError` when nothing can be imported. */
export const importFile = async (
  file: string,
  { reach, plan, planFiles, ...wanted }: Wanted,
): Promise<Import> => {
  const ofCity = { ...wanted, isNumbered: true, lightsMax: CITY_INTERSECTIONS_MAX };
  if (plan !== undefined && planFiles.length > 0) {
    throw new OperatorError('--plan takes one plan alone: leave it out, or name one file');
  }
  try {
    const beginning = await beginningOf(file);
    if (isUtdf(beginning)) {
      const more = { ownId: planIdOf(file), plans: [] as TimingPlan[] };
      for (const other of planFiles) more.plans.push(...(await plansIn(other)));
      return await importTiming(file, { ...wanted, more, ...(plan !== undefined && { plan }) });
    }
    if (planFiles.length > 0) throw noPlanFile(file);
    if (plan !== undefined) {
      throw new OperatorError(`--plan is for Synchro’s files, and ${file} is none; leave it out`);
    }
    if (isStreetMap(beginning)) return importNetwork(await networkOfStreetMap(file), ofCity);
    if (await isConfiguration(file)) {
      const { roads } = await asOperatorError(() =>
        readScenario(file, { reach, isForPrograms: true }),
      );
      return importNetwork(roads, ofCity);
    }
    return importNetwork(await readSumoNetwork(networkText(file)), ofCity);
  } catch (error) {
    throw withFile(file, error);
  }
};

const withFile = (file: string, error: unknown): unknown => {
  if ([NetworkError, SumoError, SynchroError].some((kind) => error instanceof kind)) {
    return new OperatorError(`${file}: ${(error as Error).message}; nothing was imported`);
  }
  return (error as NodeJS.ErrnoException).code === undefined ? error : unreadable(file, error);
};

const noPlanFile = (file: string) =>
  new OperatorError(
    `only Synchro’s files can be imported together, and ${file} is none; name one file, and the output with -o`,
  );

const planIdOf = (file: string): string =>
  basename(file)
    .replace(/\.csv(\.gz)?$/i, '')
    .trim() || 'plan';

const plansIn = async (file: string): Promise<TimingPlan[]> => {
  try {
    if (!isUtdf(await beginningOf(file))) throw noPlanFile(file);
    const tables = readTables(await utdfText(file));
    if (controllersOf(tables).length === 0) throw new SynchroError('it has no signals');
    return timingPlansOf(tables, planIdOf(file));
  } catch (error) {
    throw withFile(file, error);
  }
};

const beginningOf = async (file: string): Promise<string> => {
  for await (const piece of networkText(file)) return piece;
  return '';
};

const importTiming = async (
  file: string,
  wanted: ImportOptions & SynchroOptions,
): Promise<Import> => {
  const { amberS, redClearanceS, minGreenS, asFiled, ...options } = wanted;
  if ([amberS, redClearanceS, minGreenS, asFiled].some((one) => one !== undefined)) {
    throw new OperatorError(
      `${file} has ambers, clearances and minimum greens of its own: leave out --amber, --red-clearance, --min-green and --as-filed`,
    );
  }
  return importSynchro(await utdfText(file), options);
};
