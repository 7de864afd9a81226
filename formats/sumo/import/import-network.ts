/**
 * Converts a SUMO network to a district: one intersection per traffic light, with signal groups,
 * conflicts, stages and programs, plus the links between intersections. The conversion is a pure
 * function, so commands, tests and the web UI get the same district from the same network.
 *
 * Coordination starts from the programs, so the district has a plan only for actuated coordination,
 * which a program of a district cannot state.
 */
import type { ReportActivity } from '../../../protocol/activity.ts';
import {
  type Group,
  INTERSECTIONS_MAX,
  intersectionSchema,
} from '../../../protocol/district/district.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import {
  buildImportedDistrict,
  type DistrictNameOptions,
  type ImportedDistrict,
  type Warning,
} from '../../import/imported-district.ts';
import { NetworkError, type SumoNetwork } from '../network/sumo-network.ts';
import { findLogNumbers } from '../programs/log-numbers.ts';
import { mergePrograms } from '../programs/signal-programs.ts';
import { withoutOnCallCrossings } from '../programs/uncalled-crossings.ts';
import { findCloseLights } from './close-lights.ts';
import { type ConvertedLight, indexLanes } from './convert-light.ts';
import { buildExistingPlan } from './existing-plan.ts';
import { toUniqueIds } from './ids.ts';
import { indexPredecessors } from './internal-links.ts';
import { findIntersectionLinks, type ImportedLight } from './intersection-links.ts';
import { findReasonToKeep, type KeptProgram } from './kept-programs.ts';
import { extractLights } from './lights.ts';
import { checkCoordinateUnits } from './network-in-degrees.ts';
import { addOnCallCrossings } from './on-call-crossings.ts';
import { convertWithoutPlaceholders, describeLongPhases } from './placeholder-durations.ts';
import type { Coordination } from './ring-controller.ts';
import { createRoadSearch } from './road-search.ts';
import { assignSignalNumbers } from './signal-numbers.ts';
import type { TimingOverrides } from './signal-times.ts';
import { applyGeometry } from './trusted-geometry.ts';
import { recallUndetectedLanes } from './undetected-lanes.ts';

export interface ImportOptions extends TimingOverrides, DistrictNameOptions {
  /**
   * If true, intersections and signal groups are numbered as in the SUMO network (see
   * `signal-numbers.ts`). The numbers appear only in files, and do not affect signal control.
   */
  readonly isNumbered?: boolean;
  /** Maximum number of traffic lights in the network. Default: the limit for one district. */
  readonly lightsMax?: number;
  /** True if control does not depend on loops or cameras, so that short lanes need no recall. */
  readonly skipsRecall?: boolean;
  /** True if adaptive control knows every vehicle, so that lights may be closer to each other. */
  readonly tracksVehicles?: boolean;
  /** If true, the geometry replaces assumptions between the junctions of one traffic light. */
  readonly trustsGeometry?: boolean;
  readonly onProgress?: ReportActivity | undefined;
}

export interface ImportedNetwork extends ImportedDistrict {
  /** The lights that sensors should not control, by the id of their intersection. */
  readonly keptPrograms: ReadonlyMap<string, KeptProgram>;
}

const intersectionValidator = schemaCheck(intersectionSchema);

/**
 * Converts a network to a district. Throws `NetworkError` if it has no usable traffic light, or too
 * many.
 */
export const importNetwork = (network: SumoNetwork, options: ImportOptions): ImportedNetwork => {
  const existingPrograms = mergePrograms(network.programs);
  const programs = network.programs.map(withoutOnCallCrossings);
  const { lights, warnings } = extractLights({ ...network, programs });
  if (lights.length === 0) throw new NetworkError(formatNoLightError(warnings));
  warnings.unshift(...checkCoordinateUnits(network));
  const { lightsMax = INTERSECTIONS_MAX } = options;
  if (lights.length > lightsMax) {
    const unit = lightsMax === INTERSECTIONS_MAX ? 'district' : 'city';
    throw new NetworkError(
      `the network has ${lights.length} traffic lights, but a ${unit} may have at most ${lightsMax}; ` +
        'crop it with netconvert --keep-edges.in-boundary',
    );
  }
  const ids = toUniqueIds(lights.map(({ id }) => id));
  const skipped: Warning[] = [];
  const importedLights: ImportedLight[] = [];
  const coordinations = new Map<string, Coordination>();
  const roads = {
    edges: network.edges,
    lanes: indexLanes(network),
    predecessors: indexPredecessors(network),
  };
  const search = createRoadSearch(network);
  const closeLights = findCloseLights(lights, search, options);
  const keptPrograms = new Map<string, KeptProgram>();
  const relaxations: Warning[] = [];
  const intersections = lights.flatMap((light, k) => {
    options.onProgress?.(`converting traffic light ${k + 1} of ${lights.length}`);
    const id = ids[k] ?? light.id;
    if (id !== light.id) warnings.push({ place: light.id, message: `is renamed to ${id}` });
    const converted = convertWithoutPlaceholders(light, roads, options);
    const { groups } = converted;
    const { description: withoutCalls, changes } = options.trustsGeometry
      ? applyGeometry(converted, search, options)
      : { ...converted, changes: [] };
    const imported = converted.phases[0]?.program;
    const { description, messages } = addOnCallCrossings(
      withoutCalls,
      existingPrograms.find((one) => one.light === light.id && one.id === imported?.id),
    );
    const numbers = options.isNumbered ? assignSignalNumbers(light, groups) : [];
    const { device } = options.isNumbered ? findLogNumbers(light.programs) : {};
    const intersection = {
      id,
      ...(device !== undefined && { number: device }),
      node: `n${k + 1}`,
      ...description,
      groups: description.groups.map((group, g) => withGroupNumber(group, numbers[g])),
    };
    const excess = findExceededLimit(description);
    if (excess !== undefined) {
      skipped.push({
        place: light.id,
        message: `${describeLongPhases(converted) ?? excess}; SUMO keeps control of this traffic light`,
      });
      return [];
    }
    importedLights.push({ id, light: light.id, groups: converted.groups });
    if (converted.coordination) coordinations.set(id, converted.coordination);
    const reason = findReasonToKeep({ ...converted, description }, closeLights.get(light.id));
    // A run prints only the first warnings.
    if (reason !== undefined) {
      keptPrograms.set(id, { light: light.id, reason });
      warnings.unshift({ place: light.id, message: `${reason}; ${describeUse(description)}` });
    }
    warnings.unshift(...converted.crossingWarnings);
    warnings.push(
      ...converted.warnings,
      ...messages.map((message) => ({ place: light.id, message })),
    );
    relaxations.push(
      ...changes.map((change) => ({ place: light.id, message: `--trust-geometry: ${change}` })),
    );
    return [intersection];
  });
  if (intersections.length === 0) throw new NetworkError(formatNoLightError(skipped));
  warnings.push(...skipped);
  if (options.trustsGeometry && relaxations.length === 0) warnings.unshift(NOTHING_RELAXED);
  const links = findIntersectionLinks(importedLights, network);
  const recalled = options.skipsRecall
    ? { intersections, warnings: [] }
    : recallUndetectedLanes(intersections, network);
  const district = buildImportedDistrict(options, { intersections: recalled.intersections, links });
  const { plan, warnings: unplanned } = buildExistingPlan(intersections, coordinations);
  return {
    district: { ...district, ...(plan && { plans: [plan] }) },
    warnings: [...warnings, ...unplanned, ...recalled.warnings, ...relaxations],
    keptPrograms,
  };
};

/** A run replaces this warning for the lights that it leaves to SUMO. */
const describeUse = ({ control }: ConvertedLight['description']): string =>
  `Greenwave ${control === 'fixed' ? 'runs it on fixed times' : 'controls it all the same'}, ` +
  'whereas a study may leave it to SUMO';

const NOTHING_RELAXED: Warning = {
  place: 'network',
  message:
    'has no assumption that --trust-geometry can replace, so the option changes nothing ' +
    '(see docs/study/joined-junctions.md)',
};

/** SUMO has no limits, such as on the length of a cycle, whereas a district file does. */
export const findExceededLimit = (
  description: ConvertedLight['description'],
): string | undefined => {
  const intersection = { id: 'x1', node: 'n1', ...description };
  if (intersectionValidator.isValid(intersection)) return undefined;
  const error = intersectionValidator
    .errors(intersection)
    .find(({ keyword }) => keyword.startsWith('max'));
  return (
    error && `exceeds a limit of district files (${error.instancePath.slice(1)} ${error.message})`
  );
};

const withGroupNumber = ({ id, kind, ...rest }: Group, number: number | undefined) => ({
  id,
  kind,
  ...(number !== undefined && { number }),
  ...rest,
});

const formatNoLightError = ([first, ...others]: readonly Warning[]): string => {
  if (!first) return 'no traffic light controls a movement';
  const noun = others.length === 1 ? 'warning' : 'warnings';
  const more = others.length > 0 ? ` (and ${others.length} more ${noun})` : '';
  return `no traffic light can be imported: ${first.place} ${first.message}${more}`;
};
