/**
 * Converts a UTDF file, Synchro's format for street networks and signal timing, into a district.
 * Each controller becomes one intersection with the file's phases, amber and red clearance times,
 * cycle length and offset.
 */
import { CITY_INTERSECTIONS_MAX, type Timetable } from '../../protocol/district/district.ts';
import { checkTimetable } from '../../protocol/district/timetable.ts';
import {
  buildImportedDistrict,
  type DistrictNameOptions,
  type ImportedDistrict,
  type Warning,
} from '../../runtime/import/imported-district.ts';
import { type Controller, type Movement, readControllers, wrapToCycle } from './controllers.ts';
import { findGreenConflicts } from './green-conflicts.ts';
import { buildSignalGroups, computeConflicts } from './signal-groups.ts';
import { buildStaging } from './stages.ts';
import { findLinks, type ImportedController, unitsOf } from './streets.ts';
import { readTables, SynchroError, type Tables } from './tables.ts';
import { buildDistrictPlans, listTimingPlans, type TimingPlan } from './timing-plans.ts';

export interface UtdfOptions extends DistrictNameOptions {
  /**
   * If set, only this timing plan is imported. By default, the first plan is imported, together
   * with the parts of the other plans that are compatible with it.
   */
  readonly plan?: string;
  /**
   * Additional timing plans for the same network, read from other files. If the main file’s plan
   * has no id, it is given the id `ownId`.
   */
  readonly more?: { readonly ownId: string; readonly plans: readonly TimingPlan[] };
}

/**
 * Converts UTDF text into a district. Throws `SynchroError` if the file is incomplete or has no
 * signal controllers.
 */
export const importUtdf = (
  text: string,
  { plan, more, ...named }: UtdfOptions,
): ImportedDistrict => {
  const tables = readTables(text, plan);
  const controllers = readControllers(tables);
  if (controllers.length === 0) throw new SynchroError('the file has no signal controllers');
  if (controllers.length > CITY_INTERSECTIONS_MAX) {
    throw new SynchroError(
      `the file has ${controllers.length} controllers, but a city can have at most ${CITY_INTERSECTIONS_MAX}; ` +
        'export a part of the network',
    );
  }
  const warnings = warnAboutOtherPlans(tables, plan !== undefined);
  const importedControllers: ImportedController[] = [];
  const intersections = controllers.flatMap((controller) => {
    const { id, nodes } = controller;
    const lamps = buildSignalGroups(controller);
    if (lamps.length === 0) {
      warnings.push({
        place: id,
        message: 'skipped because none of its phases serves vehicles or pedestrians',
      });
      return [];
    }
    const conflicts = findGreenConflicts(controller);
    for (const { movements, isResolvedByYield } of conflicts) {
      const [one, other] = movements.map(formatMovement);
      const outcome = isResolvedByYield
        ? 'turning traffic yields on a circular green'
        : 'the controller is skipped';
      warnings.push({
        place: id,
        message: `${one} and ${other} conflict but are green at the same time: ${outcome}`,
      });
    }
    if (conflicts.some(({ isResolvedByYield }) => !isResolvedByYield)) return [];
    importedControllers.push({ id, nodes, lamps });
    const converted = buildIntersection(controller, lamps);
    warnings.push(...converted.warnings);
    const position = computeCentroid(tables, nodes);
    return [{ id, node: `n${importedControllers.length}`, position, ...converted.description }];
  });
  const links = findLinks(tables, importedControllers);
  const district = buildImportedDistrict(named, { intersections, links });
  if (plan !== undefined) return { district, warnings };
  const plans = [...listTimingPlans(tables, more?.ownId ?? ''), ...(more?.plans ?? [])];
  if (plans.length < 2) return { district, warnings };
  const convertedPlans = buildDistrictPlans(plans, intersections);
  warnings.push(...convertedPlans.warnings);
  return { district: { ...district, plans: [...convertedPlans.plans] }, warnings };
};

/**
 * Returns a warning that the file contains further timing plans. Those plans may be imported only
 * in part, because all plans of a district share the same stages and amber times, whereas each
 * Synchro plan defines its own.
 */
const warnAboutOtherPlans = ({ plans, plan }: Tables, isPlanSelected: boolean): Warning[] => {
  const others = plans.filter((id) => id !== plan);
  if (plan === undefined || others.length === 0) return [];
  const message = isPlanSelected
    ? `imported; the file also contains ${others.join(', ')}`
    : `imported, along with the compatible parts of ${others.join(', ')} (use --plan ID to import only one plan)`;
  return [{ place: `timing plan ${plan}`, message }];
};

/** Formats a movement as in the UTDF column headers, such as `NBT`. */
const formatMovement = ({ heading, turn }: Movement): string =>
  `${heading}${turn === 's' ? 't' : turn}`.toUpperCase();

const buildIntersection = (controller: Controller, lamps: ImportedController['lamps']) => {
  const { stages, adaptiveStages, program, startS } = buildStaging(controller, lamps);
  const groups = lamps.map(({ group }) => group);
  const relations = computeConflicts(lamps, controller.phases);
  const warnings: Warning[] = [];
  const warn = (message: string) => warnings.push({ place: controller.id, message });
  const { timetable, ...steps } = program;
  const unserved = (kind: string) =>
    groups
      .flatMap((one) => (one.kind === kind && !timetable?.greens[one.id] ? one.id : []))
      .join(', ');
  const [vehicles, crossings] = [unserved('vehicle'), unserved('pedestrian')];
  const problem = vehicles
    ? `the splits are too short for the minimum green of ${vehicles}`
    : timetable && checkTimetable({ groups, ...relations }, timetable)[0]?.message;
  if (problem)
    warn(
      `the timing cannot be reproduced exactly (${problem}); only the stage sequence is imported`,
    );
  else if (crossings) {
    warn(
      `the splits are too short for Walk and DontWalk of ${crossings}, ` +
        'which will stay red under fixed-time control',
    );
  }
  const skipped = timetable && !problem ? findSkippedPhases(timetable, controller, lamps) : [];
  if (skipped.length > 0) {
    warn(
      `the splits are too short for the minimum green of ${skipped.join(', ')}, ` +
        'which will be skipped under fixed-time control',
    );
  }
  // Shift the offset, because the imported program begins at its first stage, which may start later
  // than the controller’s cycle.
  const offsetS = wrapToCycle(program.offsetS + startS, controller.cycleS);
  return {
    description: {
      groups,
      ...relations,
      stages,
      ...(adaptiveStages.length > 0 && { adaptiveStages }),
      programs: [problem ? { ...steps, offsetS } : program],
    },
    warnings,
  };
};

/**
 * Lists the protected vehicle phases that are missing from the imported program. A phase counts as
 * missing if its signal group is not green at the start of the phase.
 */
const findSkippedPhases = (
  { greens, cycleS }: Timetable,
  { phases }: Controller,
  lamps: ImportedController['lamps'],
) =>
  lamps.flatMap(({ group: { id, kind }, protectedBy }) =>
    phases
      .filter(({ number }) => kind === 'vehicle' && protectedBy.includes(number))
      .filter(
        ({ startS }) =>
          !greens[id]?.some(
            ({ fromS, untilS }) => wrapToCycle(startS - fromS, cycleS) < untilS - fromS,
          ),
      )
      .map(({ number }) => `${id} in phase ${number}`),
  );

/** Returns the centroid of a controller's nodes, in metres. */
const computeCentroid = (tables: Tables, nodes: readonly string[]): [number, number] => {
  const { lengthM } = unitsOf(tables);
  const mean = (axis: 'x' | 'y') => {
    const values = nodes.map((node) => tables.number(tables.nodes.get(node)?.get(axis)) ?? 0);
    const sum = values.reduce((total, value) => total + value, 0);
    return Math.round((100 * sum * lengthM) / nodes.length) / 100;
  };
  return [mean('x'), mean('y')];
};
