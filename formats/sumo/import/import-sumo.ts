/** Imports a SUMO network, a SUMO scenario or an OpenStreetMap file, detected by its content. */
import {
  CITY_INTERSECTIONS_MAX,
  DRIVING_SIDES,
  type DrivingSide,
} from '../../../protocol/district/district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { assertInRange, assertOneOf } from '../../../runtime/option-checks.ts';
import {
  defaultDistrictName,
  type ImportResult,
  validateImport,
  withImportErrors,
} from '../../import/import-result.ts';
import { isStreetMap } from '../../import/map-format.ts';
import type { SideDecision } from '../driving-side.ts';
import { SumoError } from '../io/error.ts';
import { FileScope } from '../io/file-scope.ts';
import { NetworkError, type SumoNetwork } from '../network/sumo-network.ts';
import { asOperatorError } from '../operator-errors.ts';
import { isConfiguration, readNetworkFile, readScenario } from '../scenario.ts';
import { importNetwork } from './import-network.ts';
import { applySide, convertStreetMap } from './street-map.ts';

/** Options of {@link importSumo}. */
export interface SumoImportOptions {
  /** The name of the district. Default: the file name without its extension. */
  readonly name?: string | undefined;
  /** The amber time for vehicles, from 0.1 to 600 s. Default: the value in the network. */
  readonly amberS?: number | undefined;
  /** The red clearance time, from 0 to 60 s. Default: the value in the network. */
  readonly redClearanceS?: number | undefined;
  /** The minimum green time, from 0.1 to 600 s. Default: the value in the network, at most 5 s. */
  readonly minGreenS?: number | undefined;
  /**
   * Keeps the clearance times of the network's programs, even where pedestrians need longer to
   * cross. Default: false.
   */
  readonly keepClearanceTimes?: boolean | undefined;
  /**
   * Lets adaptive control give a protected green to movements that the programs only permit, as if
   * the street had arrows for them. Default: false.
   */
  readonly allowNewPhasing?: boolean | undefined;
  /**
   * Lets the geometry replace the conflicts and intergreens that the import only assumes between
   * the junctions of one traffic light. Each change is a warning. Default: false.
   */
  readonly trustGeometry?: boolean | undefined;
  /**
   * The side of the road on which the traffic of an OpenStreetMap file drives. Default: the map's
   * `driving_side` tags, or else the right, with a warning. Other files do not accept this option.
   */
  readonly drivingSide?: DrivingSide | undefined;
  /** The directory that all files of a scenario must be in. Default: the scenario's directory. */
  readonly rootDirectory?: string | undefined;
  /** Called repeatedly with the current activity, such as `converting traffic light 12 of 400`. */
  readonly onProgress?: ((activity: string) => void) | undefined;
}

/** The valid ranges of the signal time options of an import, in seconds. */
export const IMPORT_RANGES = {
  amberS: { min: 0.1, max: 600 },
  redClearanceS: { min: 0, max: 60 },
  minGreenS: { min: 0.1, max: 600 },
} as const;

/**
 * Converts the traffic lights of a SUMO network into a district, as `greenwave import` does.
 * SUMO must be installed only for OpenStreetMap files, which its `netconvert` converts first.
 *
 * @param file - The path of a network (`.net.xml`), a scenario (`.sumocfg`) or a map (`.osm`).
 * @param options - The district name, and signal times that override the network's.
 * @returns The content of a district file, and warnings about what was changed or omitted.
 * @throws `OperatorError` if an option is invalid, the file cannot be read, or it does not yield a
 * valid district.
 * @example
 * ```ts
 * import { importSumo } from 'greenwave/sumo';
 *
 * const { district, warnings } = await importSumo('town.net.xml', { amberS: 3 });
 * ```
 */
export const importSumo = async (
  file: string,
  options: SumoImportOptions = {},
): Promise<ImportResult> => {
  const { name = defaultDistrictName(file), amberS, redClearanceS, minGreenS } = options;
  assertInRange('amberS', amberS, IMPORT_RANGES.amberS);
  assertInRange('redClearanceS', redClearanceS, IMPORT_RANGES.redClearanceS);
  assertInRange('minGreenS', minGreenS, IMPORT_RANGES.minGreenS);
  if (options.drivingSide !== undefined)
    assertOneOf('drivingSide', options.drivingSide, DRIVING_SIDES);
  const imported = await withImportErrors(file, [NetworkError, SumoError], async () => {
    const { network, decision } = await readNetwork(file, options);
    const converted = importNetwork(network, {
      name,
      isNumbered: true,
      onProgress: options.onProgress,
      lightsMax: CITY_INTERSECTIONS_MAX,
      ...(amberS !== undefined && { amberS }),
      ...(redClearanceS !== undefined && { redClearanceS }),
      ...(minGreenS !== undefined && { minGreenS }),
      ...(options.keepClearanceTimes && { keepsExistingTimes: true }),
      ...(options.allowNewPhasing && { allowsNewPhasing: true }),
      ...(options.trustGeometry && { trustsGeometry: true }),
    });
    return decision ? applySide(converted, decision) : converted;
  });
  return validateImport(file, imported);
};

const readNetwork = async (
  file: string,
  { rootDirectory: reach, drivingSide }: SumoImportOptions,
): Promise<{ network: SumoNetwork; decision?: SideDecision }> => {
  if (await isStreetMap(file)) return convertStreetMap(file, drivingSide);
  if (drivingSide !== undefined) {
    throw new OperatorError(
      `--driving-side applies only to OpenStreetMap files, and ${file} is not one; remove the ` +
        'option (a SUMO network gets its side from netconvert --lefthand)',
    );
  }
  if (!(await isConfiguration(file)))
    return { network: await readNetworkFile(file, new FileScope(file, reach), { isRun: false }) };
  const scenario = await asOperatorError(() => readScenario(file, { reach, isForPrograms: true }));
  return { network: scenario.roads };
};
